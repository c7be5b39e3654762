package finding

// strayOneIn bounds the bulk links that may differ from the rest of a group's: some owners of proxies share files.
const strayOneIn = 10

// uploadToOneService reports whether the bulk links of a group are uploads from clients to one service, as those of
// proxies, backups and cameras are. File sharers also download, and their peers choose their own ports.
func uploadToOneService(pairs []Pair, s Service) bool {
	if s.Swarm() { // a seeder only uploads, and its peers may keep the default port
		return false
	}
	bulk, uploads, strays := 0, 0, 0
	for _, p := range pairs {
		if p.bulk() != AnswerYes {
			continue
		}
		bulk++
		switch leans := p.transfer(p.Caller).leans(); {
		case p.Service != s, leans == AnswerNo:
			strays++
		case leans == AnswerYes:
			uploads++
		}
	}
	return 2*uploads > bulk && strayOneIn*strays <= bulk
}
