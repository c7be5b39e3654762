package inbox

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A folder may be a mailbox, as a Maildir (cr.yp.to/proto/maildir.html, with the subfolders of Maildir++) or as files
// in the format mbox. Mail servers and mail programs keep deleted mail there, and files of their own.

// isMaildir reports whether a folder is one. A copy may lack a subfolder that was empty.
func isMaildir(path string) bool {
	count := 0
	for _, name := range []string{"cur", "new", "tmp"} {
		if info, err := os.Stat(filepath.Join(path, name)); err == nil && info.IsDir() {
			count++
		}
	}
	return count >= 2
}

// isMailFolder reports whether a name that begins with a dot is a folder of Maildir++, or may be one that cannot be
// opened. inMaildir says that it is in a Maildir.
func isMailFolder(path string, inMaildir bool) bool {
	_, err := os.Stat(filepath.Join(path, "cur"))
	if inMaildir && (err == nil || errors.Is(err, fs.ErrPermission)) {
		return true
	}
	return isMaildir(path)
}

var (
	// indexName matches the files of Dovecot, Cyrus and Thunderbird, and the locks of an mbox.
	indexName = regexp.MustCompile(`^(?:dovecot[.-].*|cyrus\.[a-z]+|subscriptions|.*\.(?:msf|lock|sieve|svbin)|(?:msgFilterRules|popstate)\.dat|(?:filter|junk)log\.html)$`)
	// maildirName matches what only a Maildir has beside its mails. tmp has the unfinished ones.
	maildirName = regexp.MustCompile(`^(?:(?:dovecot|courier|maildir).*|tmp|sieve|xapian-indexes|fts-flatcurve|bincimap-.*)$`)
)

func isOfMailServer(name string, inMaildir bool) bool {
	return indexName.MatchString(name) || inMaildir && maildirName.MatchString(name)
}

// discardFolders have mail that is deleted, junk, or the desk's own. A name that is not ASCII is also there in the
// modified UTF-7 of IMAP.
var discardFolders = strings.Split(spacers.Replace(strings.Join([]string{
	"trash,bin,deleted,deleted items,deleted messages,expunged,junk,junk e-mail,junk mail,spam,bulk mail,quarantine",
	"draft,drafts,templates,outbox,unsent messages,sent,sent items,sent mail,sent messages",
	"papierkorb,gelöschte elemente,gel&apy-schte elemente,gelöschte objekte,gel&apy-schte objekte,spamverdacht",
	"entwürfe,entw&apw-rfe,gesendet,gesendete elemente,gesendete objekte",
	"corbeille,éléments supprimés,&amk-l&aok-ments supprim&aok-s,indésirables,ind&aok-sirables,courrier indésirable,courrier ind&aok-sirable",
	"brouillons,envoyés,envoy&aok-s,éléments envoyés,&amk-l&aok-ments envoy&aok-s",
	"papelera,elementos eliminados,correo no deseado,borradores,enviados,elementos enviados,lixeira,rascunhos,itens enviados",
	"cestino,posta indesiderata,bozze,posta inviata,prullenbak,verwijderde items,ongewenste e-mail,concepten,verzonden,verzonden items,kosz",
}, ",")), ",")

// spacers are what names of folders have between their words.
var spacers = strings.NewReplacer(" ", "", "-", "", "_", "")

var (
	// hasLevels matches the names that have a whole path, with dots between its folders.
	hasLevels = regexp.MustCompile(`^(?:\.|inbox\.|\[)`)
	// folderSuffix is what Apple Mail and Thunderbird add to the name of a folder.
	folderSuffix = regexp.MustCompile(`\.(?:mbox|sbd)$`)
)

// isDiscardFolder reports whether a name is one of the [discardFolders], or below one as in .INBOX.Trash.2026.
func isDiscardFolder(name string) bool {
	name = folderSuffix.ReplaceAllString(spacers.Replace(strings.ToLower(name)), "")
	levels := []string{name}
	if hasLevels.MatchString(name) {
		levels = strings.Split(name, ".")
	}
	return slices.ContainsFunc(levels, func(level string) bool { return slices.Contains(discardFolders, level) })
}

// isInDiscardFolder reports whether the mail in a file is discarded. An mbox is a folder itself.
func isInDiscardFolder(name string) bool {
	return slices.ContainsFunc(strings.Split(name, string(filepath.Separator)), isDiscardFolder)
}

// isMbox reports whether a file is an mbox even while it is empty, by its name or by Thunderbird's index.
func isMbox(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	_, err := os.Stat(path + ".msf")
	return err == nil || name == "inbox" || name == "mbox" || filepath.Ext(name) == ".mbox"
}

// mailSuffix matches what a mail server adds to the name of a mail: fields such as its size, and then its flags.
var mailSuffix = regexp.MustCompile(`(?:,[A-Z]+=\w+)*(?:[:;!]2,([A-Za-z]*))?$`)

// discardFlags returns the flags of the mails in a Maildir that do not count: trashed, draft, and the letters that
// Dovecot has given to the keywords for junk.
func discardFlags(maildir string) string {
	flags := "TD"
	keywords, _ := os.ReadFile(filepath.Join(maildir, "dovecot-keywords")) // most have none
	for _, m := range junkKeyword.FindAllSubmatch(keywords, -1) {
		if n, _ := strconv.Atoi(string(m[1])); n <= 'z'-'a' {
			flags += string(rune('a' + n))
		}
	}
	return flags
}

var junkKeyword = regexp.MustCompile(`(?im)^(\d\d?) \$?(?:junk|spam|phishing)\r?$`)

// hasMails reports whether a folder is one of the two in which a Maildir has its mails.
func hasMails(folder string) bool {
	return filepath.Base(folder) == "cur" || filepath.Base(folder) == "new"
}

// hasFlag reports whether the name of a mail has one of some flags.
func hasFlag(name, flags string) bool {
	return strings.ContainsAny(mailSuffix.FindStringSubmatch(name)[1], flags)
}

// keyOf returns what stays of a file's path when a mail moves from new to cur, or changes its flags.
func keyOf(name string) string {
	folder := filepath.Dir(name)
	if !hasMails(folder) {
		return name
	}
	return filepath.Join(filepath.Dir(folder), "cur", mailSuffix.ReplaceAllString(filepath.Base(name), ""))
}
