# A Request Tracker that keeps everything in the folder of its configuration.
my $dir = $ENV{RT_SITE_CONFIG_DIR};
$RT::VarPath         = $dir;
$RT::MasonDataDir    = "$dir/mason";
$RT::MasonSessionDir = $dir;

Set( $rtname,            'rt.isp.example' );
Set( $Organization,      'isp.example' );
Set( $CorrespondAddress, 'abuse@isp.example' );
Set( $WebDomain,         '127.0.0.1' );
Set( $DatabaseType,      'SQLite' );
Set( $DatabaseName,      "$dir/database" );
Set( $LogToSyslog,       undef );
Set( $LogToSTDERR,       'warning' );
Set( %GnuPG, Enable => 0 );
Set( %SMIME, Enable => 0 );

# RT records its own mails, and sends none.
Set( $MailCommand, sub { 1 } );

# A site's own plugin, which must go on working.
Set( @MailPlugins, 'Action::Resolve' );

1;
