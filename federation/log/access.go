package log

import (
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
)

// access says what a machine may do with a log that listens, nil for everything. A role
// that is not in it cannot connect.
var access = map[identity.Role]func(name string) *server.Permissions{
	identity.Detector:  func(string) *server.Permissions { return nil },
	identity.Collector: collectorAccess,
}

// collectorAccess is what a forwarder needs: it appends batches, and commits, seeds, rules, reports and
// tenures of its own name, and looks all but batches up. It cannot append a Close, greet,
// read contacts, or make, change and delete streams. That does not hold against a thief
// of the key who knows NATS well: a server sends its answer to any subject that a
// request names, that of a Close too.
func collectorAccess(name string) *server.Permissions {
	return &server.Permissions{
		Publish: &server.SubjectPermission{Allow: []string{
			subjectPrefix + "contacts.*",
			subjectPrefix + wire.CommitKey(name),
			subjectPrefix + wire.SeedsKey(name),
			subjectPrefix + wire.RulesKey(name),
			subjectPrefix + wire.TenuresKey(name),
			subjectPrefix + wire.ReportsKey(name),
			subjectPrefix + wire.ReportChangesKey(name),
			"$JS.API.STREAM.INFO.*",
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.AnyCommitKey,
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.SeedsKey("*"),
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.RulesKey("*"),
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.TenuresKey("*"),
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.ReportsKey("*"),
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.ReportChangesKey("*"),
			"$JS.API.CONSUMER.CREATE." + streamName + ".*." + subjectPrefix + wire.CloseKey,
			"$JS.API.CONSUMER.MSG.NEXT." + streamName + ".*",
		}},
		Subscribe: &server.SubjectPermission{Allow: []string{inbox(identity.ID{Role: identity.Collector, Name: name}) + ".>"}},
	}
}

// inbox is the prefix of the subjects on which a machine hears answers, so that no
// collector can listen to another machine's.
func inbox(id identity.ID) string { return "_INBOX." + string(id.Role) + "." + id.Name }

// identify returns how this process comes to a log elsewhere. Without an identity it
// says nothing of itself: an operator's own servers may want none, or a password in
// the URL.
func (c Config) identify() []nats.Option {
	if c.Identity == nil {
		return nil
	}
	return []nats.Option{
		nats.CustomInboxPrefix(inbox(c.Identity.ID)),
		nats.Secure(c.Identity.TLS(isDetector)),
	}
}

// isDetector reports whether a machine may hold the log, alone or with others.
func isDetector(id identity.ID) bool { return id.Role == identity.Detector }

// admits reports whether a machine may connect.
func admits(id identity.ID) bool { return access[id.Role] != nil }

// guard gives machines that have connected their rights.
type guard struct{}

var _ server.Authentication = guard{}

// Check implements server.Authentication.
func (guard) Check(c server.ClientAuthentication) bool {
	state := c.GetTLSConnectionState()
	if state == nil { // in this process: all others speak TLS
		return true
	}
	id := identity.Of(*state)
	c.RegisterUser(&server.User{Username: id.String(), Permissions: access[id.Role](id.Name)})
	return true
}
