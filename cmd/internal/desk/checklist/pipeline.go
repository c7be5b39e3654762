package checklist

import (
	"fmt"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
)

// From these bounds on, a stage has fallen behind.
const (
	mostQueuedFlushes = 1
	mostSpoolSeconds  = 60
	mostLag           = 1000 // messages of the log
	mostSlicesBehind  = 3
)

// checkPipeline follows the contacts from the collector to the analysis.
func (l *list) checkPipeline() {
	if l.LogNotice != "" {
		l.fault("log", entry{title: "Check the contact log", text: sentence(l.LogNotice)})
	}
	if c := l.Collector; c != nil && c.Notice != "" {
		l.fault("collector", entry{title: "Check the collector", text: sentence(c.Notice)})
	}
	if l.Detector != nil {
		l.checkDetector()
	}
	// The first stage that stalls holds up all later ones.
	topic, text := l.stallOfLog()
	if text == "" {
		topic, text = l.stallOfAnalysis()
	}
	switch {
	case l.has(diskTopic) && topic == "log":
	case text != "":
		l.fault(topic, entry{title: "Restore the processing of flows", text: text, page: "health"})
	case l.Collector != nil && l.Collector.SocketErr != nil: // it has its entry
	case l.NotReady != nil:
		l.fault("service", entry{title: "FlowHound is not ready", text: sentence(l.NotReady.Error()), page: "health"})
	}
}

func (l *list) stallOfLog() (topic, text string) {
	c, spool := l.Collector, l.Spool
	switch {
	case c == nil:
	case c.LogFailing > 0:
		return "log", "The contact log has taken no writes for " + span(c.LogFailing) + ". Check its disk, or the node that keeps it."
	case c.QueuedFlushes > mostQueuedFlushes:
		return "log", finding.Plural(c.QueuedContacts, "contact") + " wait for the contact log. Use a faster disk, or increase collector.flush."
	case spool == nil:
	case !spool.RemoteUp:
		return "log", "The detector's contact log is unreachable: " + spool.Reason + ". Contacts wait on this node's disk."
	case spool.LagSeconds > mostSpoolSeconds:
		return "log", "Forwarding to the detector is " + span(spool.LagSeconds) + " behind. Check the network path."
	}
	return "", ""
}

func (l *list) stallOfAnalysis() (topic, text string) {
	d := l.Detector
	if d == nil || d.Epoch == nil || l.NotReady != nil { // the last has its own reason
		return "", ""
	}
	var took float64
	for _, seconds := range d.Epoch.Seconds {
		took += seconds
	}
	const remedy = " Add CPU cores or a detector."
	age := l.Now.Sub(d.Epoch.End).Seconds()
	// After a downtime, the newest analysis is old until a slice ends.
	hasJustStarted := l.Collector != nil && l.Now.Sub(l.Collector.Started).Seconds() < mostSlicesBehind*d.SliceSeconds
	switch {
	case took > d.SliceSeconds:
		return "analysis", "The analysis is falling behind: it took " + span(took) + ", and runs every " + span(d.SliceSeconds) + "." + remedy
	case d.Lag > mostLag:
		return "graph", fmt.Sprintf("The graph is %d messages behind the contact log.", d.Lag) + remedy
	case age > mostSlicesBehind*d.SliceSeconds+60 && !hasJustStarted:
		return "analysis", "The newest analysis covers the traffic up to " + span(age) + " ago. Check the collectors and their clocks."
	}
	return "", ""
}

func (l *list) checkDetector() {
	d := l.Detector
	switch {
	case d.Notice == "":
	case d.WindowLimited:
		l.fault("window", entry{title: "Make room in the graph", text: sentence(d.Notice), page: "health"})
	default:
		l.fault("analysis", entry{title: "Check the detector", text: sentence(d.Notice), page: "health"})
	}
	var away []string
	for _, c := range d.Collectors {
		isOwn := l.Collector != nil && c.Name == l.Collector.Name
		if c.LeftOut && !c.WrongClock && !isOwn { // the notice has the wrong clocks
			away = append(away, c.Name)
		}
	}
	if len(away) > 0 {
		l.fault("nodes", entry{title: "Restore the collector " + some(away), text: "It sends no current data. Run flowhound status on its node.", page: "health"})
	}
	if l.Collector == nil && len(d.Collectors) == 0 {
		l.setup("nodes", entry{title: "Add a collector", text: "No collector has written to the contact log.", command: "flowhound invite --help"})
	}
	for _, m := range d.Members {
		if !m.Missed.IsZero() {
			l.fault("nodes", entry{title: "Restore the detector " + m.Name, text: sentence(m.Why), page: "health"})
		}
	}
}

// span says a number of seconds as people do.
func span(seconds float64) string {
	switch d := time.Duration(seconds * float64(time.Second)); {
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", seconds)
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	default:
		return fmt.Sprintf("%.0f h", d.Hours())
	}
}
