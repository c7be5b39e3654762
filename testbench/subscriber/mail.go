package subscriber

import "math"

// message returns an SMTP connection that delivers so many bytes.
func message(bytes int64) shape { return session(bytes, 700, 7, 1) }

// officeMail sends 400 messages to 130 servers, most of them to 15. All answer. The median message has
// 63 kB. The office receives its mail elsewhere.
func officeMail(d *day) {
	servers := d.own()
	for i := range 400 {
		server := servers.host(i)
		if i >= 130 {
			server = d.among(servers, 15)
		}
		bytes := 3000 + math.Exp(11+1.4*d.rng.NormFloat64())
		d.during(1).once(message(int64(bytes)), d.to(server, 25))
	}
}

// mailBehindFilter returns a mail server that sends messages of 75 kB to some servers, and receives all
// its mail through the two gateways of a spam filter.
func mailBehindFilter(sent, servers, received int) func(*day) {
	return func(d *day) {
		recipients, gateways := d.own(), d.own()
		d.times(sent, message(75_000), func() socket { return d.to(d.among(recipients, servers), 25) })
		d.times(received, message(75_000).reversed(), func() socket { return d.from(d.among(gateways, 2), 25) })
	}
}

// mailRetries is a mail server that sends to 120 servers and receives from 8. Five more refuse it, and
// it retries them every 10 minutes.
func mailRetries(d *day) {
	senders := d.own()
	d.times(120, message(77_000), func() socket { return d.to(d.anybody(), 25) })
	d.times(80, message(28_000).reversed(), func() socket { return d.from(d.among(senders, 8), 25) })
	attempt := ignored(3)
	attempt.tookMS = 1000
	attempt.in.data = packets{3, rstBytes, rst | ack}
	for range 5 {
		server := d.anybody()
		d.every(10*minute, attempt, func() socket { return d.to(server, 25) })
	}
}

// slowSpam delivers one message of 3.5 kB to each of 600 servers.
func slowSpam(d *day) {
	d.times(600, message(3500), func() socket { return d.to(d.anybody(), 25) })
}

// spamWithInbox delivers one message of 10 kB to each of 4,000 servers. Its address also has a mail
// server, which receives 5 messages.
func spamWithInbox(d *day) {
	d.times(4000, message(10_000), func() socket { return d.to(d.anybody(), 25) })
	d.times(5, message(125_000).reversed(), func() socket { return d.from(d.anybody(), 25) })
}

// spamBehindCGNAT delivers 3,000 messages of 10 kB to 250 servers. The others who share its address
// open 30,000 web connections a day.
func spamBehindCGNAT(d *day) {
	servers := d.own()
	d.times(3000, message(10_000), func() socket { return d.to(d.among(servers, 250), 25) })
	d.repeat(30_000*daily, session(5000, 60_000, 8, 1), func() socket { return d.to(d.popular(webServers, 10_000_000), 443) })
}
