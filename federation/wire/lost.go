package wire

// LostKey is the key of a placeholder, which has no payload. It takes the sequence of a
// message that the log has lost at its end, so that no other message gets it.
const LostKey = "lost"
