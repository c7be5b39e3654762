package subscriber

// ansible is a playbook that starts 400 rsync connections to the subscriber's own server in 8 minutes.
// Its own SSH session is open all the time.
func ansible(d *day) {
	d = d.during(500)
	server := d.anybody()
	d.hold(session(490_000, 100_000, 450, 0), d.to(server, 22))
	d.part(10, 480).series(400, session(3900, 3700, 13, .6), func(int) socket { return d.to(server, 22) })
}

// guessSSH tries 600 passwords at one server, one every 3 seconds.
func guessSSH(d *day) {
	victim := d.anybody()
	d.during(1800).series(600, session(1140, 2130, 6, 2.5), func(int) socket { return d.to(victim, 22) })
}
