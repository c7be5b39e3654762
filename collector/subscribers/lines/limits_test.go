package lines

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

var written = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// show returns each row as holder, address, ports, and its times: from, (seen) and until.
func show(rows []subscribers.Row) string {
	stamp := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return strings.TrimPrefix(t.UTC().Format("2006-01-02T15:04"), "2026-12-17T")
	}
	var texts []string
	for _, r := range rows {
		text := cmp.Or(r.Name, r.Inside.String()) + " " + strings.TrimSuffix(r.Prefix.String(), "/32")
		if r.IsBlock() {
			text += strings.TrimSuffix(fmt.Sprintf(":%d-%d/%d", r.FirstPort, r.LastPort, r.Proto), "/0")
		}
		if !r.From.IsZero() || !r.Until.IsZero() {
			text += fmt.Sprintf(" %s(%s)%s", stamp(r.From), stamp(r.Seen), stamp(r.Until))
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, "; ")
}

// wantTable checks the rows of a file, and a part of its fault, which is "" for none.
func wantTable(t *testing.T, file, want, wantFault string) {
	t.Helper()
	rows, err := ReadTable(strings.NewReader(file), written)
	_, isFaults := errors.AsType[*subscribers.Faults](err)
	hasRightFault := err == nil && wantFault == "" || isFaults && wantFault != "" && strings.Contains(err.Error(), wantFault)
	if got := show(rows); got != want || !hasRightFault {
		t.Errorf("%q:\ngot  %s and %v\nwant %s and %q", file, got, err, want, wantFault)
	}
	wantNoQuote(t, err)
}

func TestPortBlocks(t *testing.T) {
	const want = "100.64.0.1 203.0.113.1:1024-2047"
	for _, file := range []string{
		"inside,public,ports\n100.64.0.1,203.0.113.1,1024-2047\n",
		"Internal IP;External IP;Port range\n100.64.0.1;203.0.113.1;1024 - 2047\n",
		"public_ip,port_start,port_end,private_ip\n203.0.113.1,1024,2047,100.64.0.1\n",
		"ip,nat_ip,first port,block size\n100.64.0.1,203.0.113.1,1024,1024\n",
		"cgnat_ip,ip,portMin,portMax\n100.64.0.1,203.0.113.1,1024,2047\n",
		"src-address,to-addresses,to-ports,protocol\n100.64.0.1,203.0.113.1,1024-2047,\n100.64.0.1,203.0.113.1,,icmp\n",
		"inside,public,ports,state\n100.64.0.1,203.0.113.1,[1024-2047],active\n100.64.0.2,203.0.113.1,1024-2047,released\n",
		"inside,public,ports,disabled\n100.64.0.1,203.0.113.1,1024-2047,false\n100.64.0.2,203.0.113.1,2048-3071,true\n",
		"inside,public,ports,active\n100.64.0.1,203.0.113.1,1024-2047,1\n100.64.0.2,203.0.113.1,2048-3071,0\n",
	} {
		wantTable(t, file, want, "")
	}
	wantTable(t, "name,ip,ports,proto\nalice,203.0.113.1,1024-2047,UDP\n", "alice 203.0.113.1:1024-2047/17", "")
	wantTable(t, "name,ip,public ip,ports\nalice,100.64.0.1,203.0.113.1,1024-2047\n", "alice 100.64.0.1; "+want, "")
	wantTable(t, "inside,public\n100.64.0.1,203.0.113.1\n", "100.64.0.1 203.0.113.1:0-65535", "")
	wantTable(t, "inside,public,ports\n", "", "")
	wantTable(t, "holder,ip,lease time\n", "", "")
	wantTable(t, "name,inside,public,ports\nbakery,,192.0.2.8/29,\nbob,100.64.0.2,,\nalice,100.64.1.0/30,203.0.113.1,1024-2047\n",
		"bob 100.64.0.2; alice 100.64.1.0/30; bakery 192.0.2.8/29; alice 203.0.113.1:1024-2047", "")

	const good = "inside,public,ports\n100.64.0.1,203.0.113.1,1024-2047\n"
	for bad, fault := range map[string]string{
		"100.64.0.2,203.0.113.2,3071-2048":     "want a range",
		"100.64.0.2,203.0.113.2,2048-70000":    "want a range",
		"100.64.0.2,203.0.113.2,2048":          "want a range",
		"100.64.0.2,203.0.113.0/28,2048-3071":  "want one public IPv4 address",
		"100.64.0.2,,2048-3071":                "want one public IPv4 address",
		"100.64.0.0/28,203.0.113.2,2048-3071":  "want one inside address",
		",203.0.113.2,2048-3071":               "no name",
		"100.64.0.300,203.0.113.2,2048-3071":   "want an address",
		"100.64.0.2,2001:db8::1,2048-3071":     "want one public IPv4 address",
		"100.64.0.2,203.0.113.2,2048-3071,xyz": "4 columns",
	} {
		wantTable(t, good+bad+"\n", want, "line 3: "+fault)
	}
}

func TestCutRow(t *testing.T) {
	const file, first = "public,ports,name\n203.0.113.1,1024-2047,user1\n203.0.113.1,2048-3071,", "user1 203.0.113.1:1024-2047"
	wantTable(t, file+"user1", first, "line 3: the row may be cut")
	wantTable(t, file+"user1\n", first+"; user1 203.0.113.1:2048-3071", "")
	wantTable(t, file+"user12", first+"; user12 203.0.113.1:2048-3071", "")
	const session = "name,ip,start,end\nalice,198.51.100.1,2026-12-17T06:00Z"
	wantTable(t, session, "", "line 2: the row may be cut")
	wantTable(t, session+",", "alice 198.51.100.1 06:00(12:00)", "")
}

func TestOneInsideAddressInTwoVRFs(t *testing.T) {
	wantTable(t, "name,inside,public,ports\nalice,100.64.0.1,203.0.113.1,1024-2047\nbob,100.64.0.1,203.0.113.2,1024-2047\n",
		"alice 203.0.113.1:1024-2047; bob 203.0.113.2:1024-2047", "the prefixes overlap")
}

func TestSharedPortsStayContested(t *testing.T) {
	wantTable(t, "inside,public\n100.64.0.1,203.0.113.1\n100.64.0.2,203.0.113.1\n100.64.0.3,203.0.113.1\n",
		"100.64.0.1 203.0.113.1:0-65535; 100.64.0.2 203.0.113.1:0-65535", "lines 2 and 3: the ports overlap")
}

func TestSessions(t *testing.T) {
	const want = "alice 198.51.100.1 06:00(09:30)09:30; bob 198.51.100.1 10:00(12:00)"
	for _, file := range []string{
		"name,public,start,end\nalice,198.51.100.1,2026-12-17T06:00:00Z,2026-12-17T09:30:00Z\nbob,198.51.100.1,2026-12-17T10:00:00Z,\n",
		"login,ip,start (Europe/Berlin),end (Europe/Berlin),status\nalice,198.51.100.1,17.12.2026 07:00,17.12.2026 10:30,closed\n" +
			"bob,198.51.100.1,17.12.2026 11:00,0000-00-00 00:00:00,online\n",
		"acctsessionid\tusername\tacctstarttime\tacctstoptime\tacctsessiontime\tframedipaddress\tnasportid\n" +
			"1\talice\t2026-12-17 07:00:00+01\t2026-12-17 10:30:00+01\t12600\t198.51.100.1\t15728\n" +
			"2\tbob\t2026-12-17 11:00:00+01\t\\N\t0\t198.51.100.1\t15729\n",
		"name,ip,created_at,disconnected_at\nalice,198.51.100.1,1797487200,1797499800\nbob,198.51.100.1,1797501600,NULL\n",
		"name,ip,assigned_from_utc,assigned_to\nalice,198.51.100.1,2026-12-17 06:00,2026-12-17 09:30Z\nbob,198.51.100.1,2026-12-17 10:00,\n",
	} {
		wantTable(t, file, want, "")
	}
	const header = "name,ip,start,end\n"
	const alice, aliceRow = "alice 198.51.100.1 06:00(12:00)", header + "alice,198.51.100.1,2026-12-17T06:00Z,\n"
	wantTable(t, aliceRow+"bob,198.51.100.2,2026-12-17 06:00,\n", alice, "line 3: the times of the sessions have no zone")
	wantTable(t, aliceRow+"bob,198.51.100.2,,2026-12-17T06:00Z\n", alice, "line 3: a session wants a start")
	wantTable(t, aliceRow+"bob,198.51.100.2,2026-12-17T06:00Z,2026-12-17T05:00Z\n", alice, "line 3: the end is before")
	wantTable(t, aliceRow+"bob,198.51.100.2,2026-12-17T06:00Z,noon\n", alice, "line 3: want a date")
	wantTable(t, aliceRow+"bob,198.51.100.2,2062-12-17T06:00Z,\n", alice, "line 3: the session starts after")
	wantTable(t, aliceRow+"bob,198.51.100.2,2026-12-17T13:00Z,\n", "", "the zone of all times is wrong")
	wantTable(t, header+"alice,198.51.100.1,2026-12-17T06:00Z,2026-12-17T18:00Z\n", "alice 198.51.100.1 06:00(12:00)18:00", "")
	wantTable(t, "name,ip,expires\nalice,198.51.100.1,46373\n", "", "line 2: want a date")
	wantTable(t, header+"alice,198.51.100.1,46373.25,46373.5\n", "", "line 2: want a date")
	wantTable(t, "username,acctstarttime,framedipaddress\nalice,2026-03-05,203.0.113.1\n", "", "line 2: a session wants a start")
}

func TestLostEnd(t *testing.T) {
	const header = "name,ip,start,end,last seen,nas\n"
	wantTable(t, header+"alice,198.51.100.1,2026-12-17T06:00Z,,,a\nbob,198.51.100.1,2026-12-17T09:00Z,,2026-12-17T11:00Z,b\n",
		"alice 198.51.100.1 06:00(06:00)09:00; bob 198.51.100.1 09:00(11:00)", "")
	// Both go on: by an update, or on two routers.
	wantTable(t, header+"alice,198.51.100.1,2026-12-17T06:00Z,,2026-12-17T11:00Z,a\nbob,198.51.100.1,2026-12-17T09:00Z,,,a\n",
		"alice 198.51.100.1 06:00(11:00); bob 198.51.100.1 09:00(12:00)", "")
	wantTable(t, header+"alice,100.64.0.1,2026-12-17T06:00Z,,,a\nbob,100.64.0.1,2026-12-17T09:00Z,,,b\n",
		"alice 100.64.0.1 06:00(12:00); bob 100.64.0.1 09:00(12:00)", "")
}

func TestEndThatAScriptWrote(t *testing.T) {
	const row = "username,ip,acctstarttime (UTC),acctupdatetime,acctstoptime (UTC),acctsessiontime,acctterminatecause\n" +
		"alice,198.51.100.1,2026-12-17 01:00,2026-12-17 02:00,2026-12-17 09:00,"
	for cells, end := range map[string]string{"28800,User-Request": "09:00", "0,": "09:00", "28800,Stale-Session": "02:00", "7200,": "03:00"} {
		wantTable(t, row+cells+"\n", "alice 198.51.100.1 01:00("+end+")"+end, "")
	}
}

// However most rows say that they have no end, the others keep theirs.
func TestFewEnds(t *testing.T) {
	for never, until := range map[string]string{"indefinite": "", "1970-01-01 00:00:00": "", "9999-12-31T23:59:59Z": " ()9999-12-31T23:59"} {
		file := "name,ip,valid_to\n" + strings.Repeat("alice,198.51.100.1,"+never+"\n", 200) + "bob,198.51.100.2,2026-12-17T06:00Z\n"
		rows, err := ReadTable(strings.NewReader(file), written)
		want := "alice 198.51.100.1" + until + "; bob 198.51.100.2 ()06:00"
		if got := show(rows); !strings.HasSuffix(got, want) || err != nil {
			t.Errorf("%s: got %.200s and %v, want %s", never, got, err, want)
		}
	}
}

func TestLostEndInAnotherFile(t *testing.T) {
	read := func(row string) []subscribers.Row {
		rows, _ := ReadTable(strings.NewReader("name,ip,start,end\n"+row), written)
		return rows
	}
	rows, err := JoinTables(read("alice,198.51.100.1,2026-12-17T06:00Z,"), read("bob,198.51.100.1,2026-12-17T09:00Z,2026-12-17T10:00Z"))
	if got, want := show(rows), "alice 198.51.100.1 06:00(06:00)09:00; bob 198.51.100.1 09:00(10:00)10:00"; got != want || err != nil {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func TestOldCopyProvesNothingNew(t *testing.T) {
	for hour, want := range map[int]string{8: "08:29", 11: "12:00"} {
		file := "name,ip,start\n"
		for i := range 30 {
			file += fmt.Sprintf("u%d,198.51.100.%d,2026-12-17T%02d:%02d:00Z\n", i, i, hour, i)
		}
		rows, err := ReadTable(strings.NewReader(file), written)
		if err != nil || rows[0].Seen.Format("15:04") != want {
			t.Errorf("rows of hour %d: got %s and %v, want them proven until %s", hour, show(rows[:1]), err, want)
		}
	}
}

// A contract counts for the time that it covers however its dates are read.
func TestContracts(t *testing.T) {
	const header = "name,ip,start_date,end_date\nalice,198.51.100.1,"
	for cells, want := range map[string]string{
		"2019-03-01,0000-00-00":       "2019-03-02T12:00()",
		"2019-03-01 14:20:00,":        "2019-03-02T02:20()",
		"03/04/2019,05/06/2027":       "2019-04-04T12:00()2027-05-05T10:00",
		",2026-12-01":                 "()2026-11-30T10:00",
		"2019-03-01T14:20Z,unlimited": "2019-03-01T14:20()",
	} {
		wantTable(t, header+cells+"\n", "alice 198.51.100.1 "+want, "")
	}
	wantTable(t, "name,ip,since (Europe/Berlin)\nalice,198.51.100.1,2019-03-01\n", "alice 198.51.100.1 2019-03-01T23:00()", "")
}

func TestOtherColumns(t *testing.T) {
	file := func(titles, first, second string) string {
		return "name,ip," + titles + "\nalice,198.51.100.1," + first + "\nbob,198.51.100.2," + second + "\n"
	}
	for _, ignored := range [][3]string{
		{"created_at,updated_at,last_online", "2019-03-01 10:00:00,2026-12-01 10:00:00,2026-12-17 10:00:00", "2020-01-01 10:00:00,,"},
		{"discount_end_date,paid_until,birthday", "2020-01-01,2026-11-30,2001-02-03", ",2027-01-31,"},
		{"angelegt,zahlung", "01.03.2019,01.12.2026", "02.04.2020,02.12.2026"},
		{"card_expires,current_period_end,ultima_atualizacao", "2026-08-31,2026-09-28T09:14:00Z,2026-12-16 10:00:00", ",,2026-12-16 11:00:00"},
		{"contract end,account status", "2025-05-01,Active", "2027-05-01,"},
		{"window", "1300-1700", "1400-1800"},
		{"port,ports,olt port", "3,1-4,1/2/13", "24,5-8,1/2/14"},
		{"port", "8291", "8291"},
		{"ssh port", "2222", "2223"},
		{"upload,download", "1024,2048", "1024,2048"},
		{"phone,vlan range,contract,term", "1712345678,2000-2099,2024-5678,2023-2025", "1812345678,2100-2199,2024-6001,2024-2026"},
		{"from,to", "web,billing", "shop,billing"},
		{"nat_ip", "203.0.113.1", "203.0.113.2"},
		{"plan", "Start", "Free"},
		{"slot,quota", "1,2048", "1,1024"},
		{"start,active", "auto,0", "manual,1"},
	} {
		wantTable(t, file(ignored[0], ignored[1], ignored[2]), "alice 198.51.100.1; bob 198.51.100.2", "")
	}
	for _, refused := range [][3]string{
		{"alku,loppu", "2026-12-15,2026-12-16", "2026-12-15,"},
		{"timestamp", "2026-12-16 10:00:00", "2026-12-16 11:00:00"},
		{"contract end", "2025-12-01", "2026-12-01"},
		{"during", `"[""2026-12-16 01:00+00"",""2026-12-16 05:00+00"")"`, `"[""2026-12-16 05:00+00"",)"`},
		{"duration,start", "3600,2026-12-16T10:00Z", "60,2026-12-16T10:00Z"},
		{"did block", "4400-4499", "4500-4599"},
		{"bloco", "1024-3038", "3039-5053"},
		{"a,b", "1024,2047", "2048,4095"},
		{"port", "40000", "51234"},
		{"port_start", "1024", "1024"},
		{"first port,last port", "1024.0,2047.0", `"2,048","3,071"`},
		{"start,end", "1024,2047", "2048,3071"},
		{"psid", "3", "4"},
		{"event,start", "ALLOC,2026-12-16T10:00Z", "PORT_BLOCK_RELEASE,2026-12-16T11:00Z"},
		{"step,ports", "8,1024-2047", "8,1025-2048"},
	} {
		text := file(refused[0], refused[1], refused[2])
		wantTable(t, text, "", "column 3 ")
		if _, err := ReadTable(strings.NewReader(text), written); !errors.Is(err, ErrLimits) {
			t.Errorf("%q: got %v, want ErrLimits", text, err)
		}
	}
	wantTable(t, file("gekündigt", "", "2026-11-30"), "alice 198.51.100.1", "column 3 has dates that have passed")
	wantTable(t, file("gueltig", "31.12.9999", "2026-11-30"), "alice 198.51.100.1", "column 3 has dates that have passed")
	wantTable(t, file("geboren", "1961-03-04", ""), "alice 198.51.100.1; bob 198.51.100.2", "")
	wantTable(t, file("gueltig", "2027-12-01", "2026-11-30"), "alice 198.51.100.1", "column 3 has dates that have passed")
	wantTable(t, "name,ip,saida,ports\nalice,100.64.0.1,203.0.113.1,1024-2047\n", "", `give these the title "public"`)
}

// Read has no way to tell a limit, so it leaves out the rows that one matters for.
func TestReadLeavesOutLimitedRows(t *testing.T) {
	wantFaults(t, "name,ip,ports,end\nalice,203.0.113.1,,\nbob,203.0.113.2,1024-2047,\ncarl,203.0.113.3,,2020-01-01\n", "[{203.0.113.1/32 alice}]", "")
}

// FuzzReadTable checks that each row is one that a table can take, and that no fault quotes the file.
func FuzzReadTable(f *testing.F) {
	f.Add("name,inside,public,ports,start,end\na,100.64.0.1,203.0.113.1,1024-2047,2026-12-17T06:00Z,\n,100.64.0.2,203.0.113.1,1024-2047,2026-12-17T07:00Z,1797499800\n")
	f.Add("ip;nat ip;first port;block size;proto\n100.64.0.1;203.0.113.1;1024;512;tcp\n100.64.0.2;203.0.113.1;;;icmp\n")
	f.Add("login\tip\tsince (Europe/Berlin)\tbis\tlast seen\na\t192.0.2.0/29\t03/04/2019\t25.10.2026 02:30\t\n")
	f.Add("inside,public\n100.64.0.1,203.0.113.1\n2001:db8::/56,203.0.113.1\n")
	f.Fuzz(func(t *testing.T, file string) {
		rows, err := ReadTable(strings.NewReader(file), written)
		wantNoQuote(t, err)
		for _, r := range rows {
			hasHolder := r.Inside.IsValid() && r.Name == "" && r.IsBlock() || !r.Inside.IsValid() && checkName(r.Name) == nil
			hasPlace := r.Prefix.IsValid() && (!r.IsBlock() || r.Prefix.IsSingleIP() && r.Prefix.Addr().Is4() && r.FirstPort <= r.LastPort)
			hasTimes := !r.IsSession() || !r.From.IsZero() && !r.Seen.Before(r.From)
			if !hasHolder || !hasPlace || !hasTimes {
				t.Fatalf("got %+v", r)
			}
		}
	})
}

// BenchmarkFixedTable reads a NAT's table with names, and puts it in force.
func BenchmarkFixedTable(b *testing.B) {
	for _, n := range []int{10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			file := []byte("name,inside,public,ports\n")
			for i := range n {
				first := 1024 + i%63*1024
				file = fmt.Appendf(file, "k%d@example.net,100.%d.%d.%d,198.18.%d.%d,%d-%d\n",
					i, 64+i>>16, byte(i>>8), byte(i), i/63>>8, byte(i/63), first, first+1023)
			}
			for b.Loop() {
				rows, err := ReadTable(strings.NewReader(string(file)), written)
				table := subscribers.New(pseudonym.Namer{}, 64)
				table.SetRows(rows, written, written)
				if err != nil || table.Size() != 2*n {
					b.Fatalf("got %d leases and %v", table.Size(), err)
				}
			}
			b.ReportMetric(float64(n*b.N)/b.Elapsed().Seconds(), "rows/s")
		})
	}
}
