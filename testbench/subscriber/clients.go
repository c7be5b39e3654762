package subscriber

// randomVisits opens one web site 50 times, at random. All of the group use the same site.
func randomVisits(d *day) {
	for range 50 {
		page := session(int64(d.between(700, 5000)), int64(d.between(25_000, 250_000)), 4, 2)
		d.during(2).once(page, d.to(portals.host(0), 443))
	}
}

// retryLoop uses a server until its service stops. It then reconnects without delay, 200 times a second
// for 75 seconds, and is refused each time.
func retryLoop(d *day) {
	d = d.during(375)
	server := d.anybody()
	d.part(0, 290).hold(session(375_000, 60_000, 260, 0), d.to(server, 9000))
	d.part(300, 75).series(15_000, refused(), func(int) socket { return d.to(server, 9000) })
}

// cloudOutage has apps that use a cloud's 400 servers, once in 5 minutes. The cloud is unreachable for 20
// minutes, at the same moment for all of the group. The apps then try another server every 4 seconds.
func cloudOutage(d *day) {
	const start, length = 3 * hour, 20 * minute
	server := func() socket { return d.to(d.among(cloudServers, 400), 443) }
	request := session(1500, 6000, 3, 2)
	d.part(0, start).repeat(1.0/300, request, server)
	d.part(start, length).repeat(1.0/4, ignored(4), server)
	d.part(start+length, d.seconds()-start-length).repeat(1.0/300, request, server)
}

// brokerOutage is a device that holds a connection to its maker's MQTT broker. The broker is unreachable
// for 40 minutes, at the same moment for all of the group, and each device retries every 20 seconds.
func brokerOutage(d *day) {
	const start, length = 4 * hour, 40 * minute
	broker := func() socket { return d.to(brokers.host(0), 8883) }
	before, after := d.part(start-hour, hour), d.part(start+length, 30*minute)
	before.hold(session(6000, 8000, 15, 0), broker())
	d.part(start, length).every(20, ignored(4), broker)
	after.hold(session(4000, 6000, 8, 0), broker())
}
