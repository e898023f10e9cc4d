// Package postridertest runs handlers and jobs in a test, without the postrider program, and has
// assertions about the events and jobs that a transaction writes.
package postridertest

import (
	"context"
	"fmt"

	"postrider"
)

// T is the part of testing.TB that this package uses.
type T interface {
	Helper()
	Fatalf(format string, args ...any)
}

// RequireEvents fails the test unless body writes events of exactly these types in tx, in this
// order, and returns them. A job counts as an event whose type is the job's name. The events are
// read from the database, so those that plain SQL or a trigger has written are included.
func RequireEvents[Tx any](t T, client *postrider.Client[Tx], tx Tx, types []string, body func()) []postrider.Event {
	t.Helper()
	events, err := client.Record(context.Background(), tx, body)
	if err != nil {
		t.Fatalf("cannot read the events: %v", err)
	}
	var written []string
	for _, event := range events {
		written = append(written, event.Type)
	}
	if want, got := fmt.Sprintf("%q", types), fmt.Sprintf("%q", written); want != got {
		t.Fatalf("expected the events %s, but the transaction wrote %s", want, got)
	}
	return events
}
