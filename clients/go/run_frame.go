package postrider

import (
	"bufio"
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
)

// sharedBytes is how much of a frame is copied once for all strings in it. The bound keeps an ID that
// a handler stores from holding on to a large payload.
const sharedBytes = 512

// readLine returns a line that is valid until the next read.
func readLine(reader *bufio.Reader) ([]byte, error) {
	line, err := reader.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return line, err
	}
	line = append([]byte(nil), line...)
	rest, err := reader.ReadBytes('\n')
	return append(line, rest...), err
}

// decodeFrame returns a frame that does not refer to the line. For a run frame, encoding/json would cost
// several times as much as the rest of a short job, so it only gets what runScanner does not know.
func decodeFrame(line []byte) (*frame, error) {
	decoded := new(frame)
	if scanner := newRunScanner(line); scanner.run(decoded) {
		return decoded, nil
	}
	*decoded = frame{}
	return decoded, json.Unmarshal(line, decoded)
}

// runScanner reads a run frame as Postrider writes it: in valid UTF-8, and without blanks.
type runScanner struct {
	line      []byte
	shared    string // a copy of the start of line
	at        int
	hasFailed bool
}

func newRunScanner(line []byte) runScanner {
	if len(line) > sharedBytes {
		return runScanner{line: line, shared: string(line[:sharedBytes])}
	}
	return runScanner{line: line, shared: string(line)}
}

func (s *runScanner) run(run *frame) bool {
	for more := s.firstField(); more; more = s.nextField() {
		switch string(s.name()) {
		case "type":
			run.Type = s.text()
		case "id":
			run.ID = s.number()
		case "job":
			run.Job = s.text()
		case "queue":
			run.Queue = s.text()
		case "delivery_id":
			run.DeliveryID = s.text()
		case "dispatch_id":
			s.text()
		case "attempt":
			run.Attempt = int(s.number())
		case "last_attempt":
			run.LastAttempt = s.boolean()
		case "timeout_ms":
			run.TimeoutMs = s.number()
		case "checkpoint":
			run.Checkpoint = s.text()
		case "keep_errors":
			keeps := s.boolean()
			run.KeepErrors = &keeps
		case "place":
			run.Place = s.number()
		case "share":
			run.Share = s.boolean()
		case "receipt":
			fields := s.texts()
			run.Receipt = &frameReceipt{fields["consumer"], fields["source"], fields["message_id"], fields["content_hash"]}
		case "job_receipt":
			fields := s.texts()
			run.JobReceipt = &frameReceipt{fields["consumer"], fields["source"], fields["message_id"], ""}
		case "store":
			fields := s.texts()
			run.Store = Store{Name: fields["name"], Schema: fields["schema"], Prefix: fields["prefix"]}
		case "event":
			s.event(run)
		default:
			return false
		}
	}
	return !s.hasFailed && s.skip('\n')
}

func (s *runScanner) event(run *frame) {
	event := &run.Event
	for more := s.firstField(); more; more = s.nextField() {
		switch string(s.name()) {
		case "id":
			event.ID = s.text()
		case "seq":
			s.text()
		case "aggregate_type":
			event.AggregateType = s.text()
		case "aggregate_id":
			event.AggregateID = s.text()
		case "type":
			event.Type = s.text()
		case "content_type":
			event.ContentType = s.text()
		case "headers":
			event.Headers = s.texts()
		case "topic":
			event.Topic = s.text()
		case "properties":
			event.Properties = s.texts()
		case "created_at":
			event.CreatedAt = s.text()
		case "payload": // It is the last field. The handler gets these bytes without another copy.
			s.expect('"')
			event.PayloadBase64 = s.unescape(make([]byte, 0, len(s.line)-s.at))
		default:
			s.hasFailed = true
		}
	}
}

func (s *runScanner) skip(expected byte) bool {
	if s.at < len(s.line) && s.line[s.at] == expected {
		s.at++
		return true
	}
	return false
}

func (s *runScanner) skipWord(word string) bool {
	if end := s.at + len(word); end <= len(s.line) && string(s.line[s.at:end]) == word {
		s.at = end
		return true
	}
	return false
}

func (s *runScanner) expect(expected byte) {
	if !s.skip(expected) {
		s.hasFailed = true
	}
}

func (s *runScanner) firstField() bool {
	s.expect('{')
	return !s.skip('}')
}

func (s *runScanner) nextField() bool {
	if s.skip(',') {
		return !s.hasFailed
	}
	s.expect('}')
	return false
}

// untilQuote returns what precedes the next quote, which may be an escaped one. It does not advance.
func (s *runScanner) untilQuote() []byte {
	rest := s.line[s.at:]
	if before, _, ok := bytes.Cut(rest, []byte{'"'}); ok {
		return before
	}
	s.hasFailed = true
	return nil
}

// name leaves escapes as they are, so a name that has one is unknown.
func (s *runScanner) name() []byte {
	s.expect('"')
	name := s.untilQuote()
	s.at += len(name)
	s.expect('"')
	s.expect(':')
	return name
}

func (s *runScanner) boolean() bool {
	if s.skipWord("false") {
		return false
	}
	s.hasFailed = s.hasFailed || !s.skipWord("true")
	return true
}

func (s *runScanner) number() (number int64) {
	const maxDigits = 18 // More could overflow.
	start := s.at
	for ; s.at < len(s.line) && s.line[s.at]-'0' <= 9; s.at++ {
		number = 10*number + int64(s.line[s.at]-'0')
	}
	s.hasFailed = s.hasFailed || s.at == start || s.at-start > maxDigits
	return number
}

// text reads null as the empty string.
func (s *runScanner) text() string {
	if !s.skip('"') {
		s.hasFailed = s.hasFailed || !s.skipWord("null")
		return ""
	}
	start, plain := s.at, s.untilQuote()
	if s.hasFailed || bytes.IndexByte(plain, '\\') >= 0 {
		return string(s.unescape(nil))
	}
	if s.at += len(plain) + 1; s.at <= len(s.shared) {
		return s.shared[start : s.at-1]
	}
	return string(plain)
}

func (s *runScanner) texts() map[string]string {
	texts := map[string]string{}
	for more := s.firstField(); more; more = s.nextField() {
		name := s.text()
		s.expect(':')
		texts[name] = s.text()
	}
	return texts
}

// unescape appends the rest of a string. It keeps the position of the next quote, so that a string with
// many escapes is still searched only once.
func (s *runScanner) unescape(out []byte) []byte {
	for quote := -1; !s.hasFailed; {
		if quote < s.at {
			quote = s.at + len(s.untilQuote())
		}
		plain := s.line[s.at:quote]
		length := bytes.IndexByte(plain, '\\')
		if length < 0 {
			s.at = quote
			s.expect('"')
			return append(out, plain...)
		}
		s.at += length + 1
		out = append(append(out, plain[:length]...), s.escaped())
	}
	return nil
}

// escaped reads what follows a backslash. Postrider escapes only characters of ASCII.
func (s *runScanner) escaped() byte {
	if s.skip('"') {
		return '"'
	} else if kind := strings.IndexByte(`\/bfnrt`, s.line[s.at]); kind >= 0 {
		s.at++
		return "\\/\b\f\n\r\t"[kind]
	} else if s.skipWord("u00") && s.at+2 <= len(s.line) {
		s.at += 2
		if code, err := strconv.ParseUint(string(s.line[s.at-2:s.at]), 16, 7); err == nil {
			return byte(code)
		}
	}
	s.hasFailed = true
	return 0
}
