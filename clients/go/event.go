// Package postrider writes events and jobs in your own transactions, and runs handlers for the
// postrider program. Ordering, retries and dead letters stay in that program.
package postrider

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"sort"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const jsonType = "application/json"

// Aggregate is the entity that an event belongs to. Its events are delivered in order.
// The zero value means that the event has none.
type Aggregate struct {
	Type, ID string
}

// Event is an event as a consumer sees it.
type Event struct {
	ID          string
	Type        string
	Aggregate   Aggregate
	ContentType string
	Headers     map[string]string
	Body        []byte
}

// Decode parses the body as JSON. An interface gets an integer beyond 2^53 as a json.Number.
func (e *Event) Decode(payload any) error {
	return decodeLoosely(e.Body, payload)
}

// contentHash is the hash that docs/reference/sql-contracts.md defines.
func (e *Event) contentHash(withHeaders bool) []byte {
	hash := sha256.New()
	add := func(parts ...string) {
		for _, part := range parts {
			fmt.Fprintf(hash, "%d:%s", len(part), part)
		}
	}
	add(e.Type)
	if e.Aggregate == (Aggregate{}) {
		fmt.Fprint(hash, "-")
	} else {
		add(e.Aggregate.Type, e.Aggregate.ID)
	}
	var names []string
	if withHeaders {
		for name := range e.Headers {
			names = append(names, name)
		}
		sort.Strings(names)
	}
	add(e.ContentType, strconv.Itoa(len(names)))
	for _, name := range names {
		add(name, e.Headers[name])
	}
	add(string(e.Body))
	return hash.Sum(nil)
}

// lastIDTime is the time in the newest ID, in units of 1/4096 ms.
var lastIDTime atomic.Uint64

// newID returns a UUIDv7 that is greater than all earlier ones of this process, so that jobs sort in
// the order of writing.
func newID() string {
	var id [16]byte
	if _, err := rand.Read(id[8:]); err != nil {
		panic(err)
	}
	now := uint64(time.Now().UnixNano())
	stamp := now/1e6<<12 | now%1e6*4096/1e6
	for {
		last := lastIDTime.Load()
		if stamp <= last {
			stamp = last + 1
		}
		if lastIDTime.CompareAndSwap(last, stamp) {
			break
		}
	}
	binary.BigEndian.PutUint64(id[:8], stamp>>12<<16|0x7000|stamp&0xfff)
	id[8] = id[8]&0x3f | 0x80
	digits := hex.EncodeToString(id[:])
	return digits[:8] + "-" + digits[8:12] + "-" + digits[12:16] + "-" + digits[16:20] + "-" + digits[20:]
}

const causeHeader = "postrider-cause"

// inheritedCause returns the aggregate that the running handler's jobs and sagas inherit, so that
// `postrider erase` finds them. It is empty if there is none.
func inheritedCause(ctx context.Context) string {
	event := causeOf(ctx)
	if event == nil {
		return ""
	} else if event.Aggregate != (Aggregate{}) {
		return event.Aggregate.Type + "/" + event.Aggregate.ID
	}
	return event.Headers[causeHeader]
}

// withCause returns the headers of a job with its cause added, unless they have one.
func withCause(headers map[string]string, cause string) map[string]string {
	if cause == "" || headers[causeHeader] != "" {
		return headers
	}
	return withEntry(headers, causeHeader, cause)
}

// causeOf returns the event of the running handler. Whatever the handler writes inherits the trace
// context of that event.
func causeOf(ctx context.Context) *Event {
	if attempt := AttemptFrom(ctx); attempt != nil {
		return &attempt.Event
	}
	return nil
}

// Verifier is implemented by Webhook of the Standard Webhooks library.
type Verifier interface {
	Verify(body []byte, headers http.Header) error
}

// VerifyWebhook returns the event in a request of an HTTP route, or the verifier's error.
func VerifyWebhook(verifier Verifier, header http.Header, body []byte) (*Event, error) {
	if err := verifier.Verify(body, header); err != nil {
		return nil, err
	}
	headers := make(map[string]string, len(header))
	for name := range header {
		value := header.Get(name)
		name = strings.ToLower(name)
		if plain, err := url.PathUnescape(value); err == nil && name != "baggage" && name != "tracestate" {
			value = plain
		}
		headers[name] = value
	}
	return &Event{
		ID:          header.Get("webhook-id"),
		Type:        headers["postrider-type"],
		Aggregate:   Aggregate{headers["postrider-aggregate-type"], headers["postrider-aggregate-id"]},
		ContentType: headers["content-type"],
		Headers:     headers,
		Body:        body,
	}, nil
}
