# Lets Request Tracker 5 put the mails of one FlowHound thread into one ticket.
# Copy this file to RT_SiteConfig.d, and restart RT. It must be loaded after
# any file that sets @MailPlugins.
#
# RT joins mails only by its own ticket number, which FlowHound never learns.
# So the first mail to arrive leaves its sender and the tag of its subject,
# such as [FlowHound 8f0c6f0e5b1d], on its ticket as an attribute.

package RT::Interface::Email::FlowHound;

use strict;
use warnings;
no warnings 'redefine';    # RT may load its configuration twice
use List::Util qw(any first);

# Only the first plugin with a HandleCorrespond is called, so this one leads.
my @site_plugins = grep { $_ ne __PACKAGE__ } RT->Config->Get('MailPlugins');
RT->Config->Set( MailPlugins => __PACKAGE__, @site_plugins );
$INC{'RT/Interface/Email/FlowHound.pm'} = __FILE__;

sub DOES {
    my ( $class, $role ) = @_;
    return $role eq 'RT::Interface::Email::Role';
}

# RT calls this for each mail. FlowHound reads no autoreplies.
sub BeforeDecode {
    my %args = @_;
    return unless thread_of( $args{Message} );
    $args{Message}->head->replace( 'Auto-Submitted', 'auto-generated' );
}

# RT calls this for each mail of rt-mailgate --action correspond, once it has
# identified the sender and checked the right CreateTicket.
sub HandleCorrespond {
    my %args = @_;
    return next_handler(%args) if $args{TicketId};
    return next_handler(%args) unless thread_of( $args{Message} );

    # Mails arrive in parallel. RT's workers take turns by the sender's row.
    $RT::Handle->BeginTransaction;
    my ($is_locked) = $args{CurrentUser}->UserObj->LockForUpdate;
    retry_later() unless $is_locked;
    record(%args);
    retry_later() unless $RT::Handle->Commit;
}

# Adds a mail to its thread's ticket, or opens one. Drops a duplicate.
sub record {
    my %args = @_;
    my ( $mail, $sender, $ticket ) = @args{qw(Message CurrentUser Ticket)};

    # Another sender cannot join, and two outputs to two queues get a ticket each.
    my $attribute = join '-', 'FlowHound', $sender->id, $args{Queue}->id, thread_of($mail);

    my @tickets = tickets_with($attribute);
    return if any { has_mail( $_->id, $mail ) } @tickets;

    my $existing = first { accepts_reply( $_, $sender ) } @tickets;
    $ticket->Load( $existing->id ) if $existing;
    next_handler( %args, TicketId => $ticket->id );

    # RT's own handler does not report a reply that it could not store.
    retry_later() unless has_mail( $ticket->id, $mail );
    return if $existing;

    my ($is_marked) = load_ticket( $ticket->id )->AddAttribute( Name => $attribute );
    retry_later() unless $is_marked;
}

# Returns the ID in the subject's tag, or nothing if the mail is not FlowHound's.
sub thread_of {
    my ($mail) = @_;
    return unless $mail->head->get('X-FlowHound-Incident');
    return unless message_id($mail);
    my $subject = $mail->head->get('Subject') // '';
    my ($thread) = $subject =~ /\[FlowHound\s+([0-9a-f]{12})\]/;
    return $thread;
}

sub message_id {
    my ($mail) = @_;
    my $header = $mail->head->get('Message-ID') // '';
    my ($id) = $header =~ /<(.+?)>/;
    return $id;
}

# Returns the tickets that have an attribute, newest first.
sub tickets_with {
    my ($name) = @_;
    my $attributes = RT::Attributes->new( RT->SystemUser );
    $attributes->Limit( FIELD => 'Name', VALUE => $name, CASESENSITIVE => 1 );
    $attributes->OrderBy( FIELD => 'id', ORDER => 'DESC' );
    return map { load_ticket( $_->ObjectId ) } @{ $attributes->ItemsArrayRef };
}

# Returns a ticket, or the one that it was merged into. The system user reads
# it, so that the sender needs no right to see tickets.
sub load_ticket {
    my ($id) = @_;
    my $ticket = RT::Ticket->new( RT->SystemUser );
    $ticket->Load($id);
    return $ticket;
}

sub has_mail {
    my ( $id, $mail ) = @_;
    my $mails = load_ticket($id)->Attachments;
    $mails->Limit( FIELD => 'MessageId', VALUE => message_id($mail) );
    return $mails->Count > 0;
}

# Nobody would see a reply to a deleted ticket, or to one that has moved to a
# queue in which the sender may not reply. The thread then gets a new ticket.
sub accepts_reply {
    my ( $ticket, $sender ) = @_;
    return 0 if $ticket->Status eq 'deleted';
    return $sender->HasRight( Right => 'ReplyToTicket', Object => $ticket );
}

# Passes a mail to the site's own handler, or else to RT's.
sub next_handler {
    my ( undef, $next ) = RT::Interface::Email::Plugins( Method => 'HandleCorrespond' );
    return $next->(@_);
}

# Leaves the mail in the mail server's queue. Does not return.
sub retry_later {
    $RT::Handle->ForceRollback;
    RT::Interface::Email::TMPFAIL('could not store a mail from FlowHound');
}

1;
