package abuse

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"github.com/flowhound/flowhound/collector/internal/email"
	"github.com/flowhound/flowhound/internal/textfile"
)

// Of a mail, the attachments and the tables in its text are read. Its headers have the addresses of relays, and its
// prose those of victims: they only tell the zone.

var (
	errMail      = errors.New("a mail whose structure is damaged: open it in a mail program, and save its report as a file")
	errMailParts = fmt.Errorf("%w for the parts of a mail: save its report as a file", ErrLimit)
	errEncrypted = errors.New("an encrypted mail: decrypt it, and save its report as a file")
)

// message is a mail of a mailbox, with the mails that are attached to it.
type message struct {
	place       string
	texts       []text // in the order in which they were found
	attachments int
	isDiscarded bool
	doubt       error // why no report in it counts, nil for none
	isGarbled   bool  // see [email.Message]
	isStruck    bool  // see [email.Part]
}

// What mail counts against the limit, in bytes: each byte and each line that is searched, and the buffers of each part.
const (
	byteCost = 2
	lineCost = 128
	partCost = 4 << 10
)

// affords counts a mail or one of its texts against the limit, and reports whether that still holds.
func (u *unpacker) affords(text []byte) bool {
	u.bytesLeft -= int64(partCost + byteCost*len(text) + lineCost*bytes.Count(text, []byte("\n")))
	return u.bytesLeft >= 0
}

// openMails reads a message, or those of an mbox.
func (u *unpacker) openMails(p part, in io.Reader) error {
	u.isMail = true
	file, err := u.readNested(in)
	if err != nil {
		return err
	}
	number := 0
	for raw := range email.Split(file) {
		if !u.affords(raw) {
			return errUnpacked
		}
		mail, err := email.Decode(raw)
		if err != nil {
			return errMailParts
		}
		u.bytesLeft -= partCost * int64(len(mail.Parts))
		number++
		if p.message != nil {
			err = u.openAttachedMail(p, mail)
		} else {
			err = u.openMessage(p, mail, number)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// openMessage reads the nth mail of a mailbox.
func (u *unpacker) openMessage(p part, mail *email.Message, n int) error {
	if n > 1 {
		p.place = fmt.Sprintf("%s, message %d", p.place, n)
	}
	p.message = &message{place: p.place, isDiscarded: mail.IsDiscarded(), doubt: doubtOf(mail)}
	u.messages = append(u.messages, p.message)
	if p.message.isDiscarded {
		return nil
	}
	p.around = &remarks{outer: p.around}
	p.sender = outsideSender(mail)
	return u.openMail(p, mail)
}

// openAttachedMail reads a mail within another one. One that has only prose may explain the reports beside it.
func (u *unpacker) openAttachedMail(p part, mail *email.Message) error {
	outer, partsBefore := p.around, u.parts
	p.around = &remarks{outer: outer}
	p.sender = ""
	err := u.openMail(p, mail)
	for _, x := range p.around.lines {
		if u.parts == partsBefore && aboutZones.MatchString(x.text) {
			outer.note(x.text, true)
		}
	}
	return err
}

func (u *unpacker) openMail(p part, mail *email.Message) error {
	if isOwnMail(mail) {
		return nil
	}
	if mail.IsDamaged {
		u.failed(p, errMail)
	}
	p.message.isGarbled = p.message.isGarbled || mail.IsGarbled || mail.IsDamaged
	for _, caption := range mail.Captions {
		p.around.note(caption, true)
	}
	p.isDisputed = p.isDisputed || mail.IsReply()
	p.message.isStruck = p.message.isStruck || slices.ContainsFunc(mail.Parts, func(x email.Part) bool { return x.IsStruck })
	isFeedback := mail.HasPart("message/feedback-report")
	var texts []email.Part
	for i, x := range mail.Parts {
		// The first text may begin with the header of a mail that it complains of.
		isAttachedMail := i > 0 && email.IsMail(x.Content[:min(len(x.Content), peekSize)])
		if isSample := isAttachedMail && isFeedback; isSample { // its author is the spammer
			continue
		}
		if x.IsText && !isAttachedMail {
			texts = append(texts, x)
		} else if err := u.openAttachment(p, x); err != nil {
			return err
		}
	}
	p.isDisputed = p.isDisputed || mail.IsForward() // its text is quoted, but its attachments are as they came
	return u.openTexts(p, texts)
}

var pictureType = regexp.MustCompile(`^(?:image|audio|video)/`)

func (u *unpacker) openAttachment(p part, x email.Part) error {
	isPicture := pictureType.MatchString(x.Type) && !email.IsPacked(x.Content) && textfile.WhyNotText(x.Content) != nil
	if isRichText := bytes.HasPrefix(x.Content, []byte(`{\rtf`)); isPicture || isRichText { // which would pass for bad JSON
		return nil
	}
	p.message.attachments++
	p = p.within("attachment", p.message.attachments, x.Name)
	p.mayBeCut = x.MayBeCut
	switch {
	case slices.Contains([]string{"application/pgp-encrypted", "application/pkcs7-mime", "application/x-pkcs7-mime"}, x.Type):
		u.failed(p, errEncrypted)
	case x.IsBroken:
		p.message.isGarbled = true // it may be the README of the others
		u.failed(p, errDamaged)
	default:
		return u.open(p, bytes.NewReader(x.Content))
	}
	return nil
}
