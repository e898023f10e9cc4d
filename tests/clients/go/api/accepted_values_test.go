package api

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"testing"

	"postrider"
	"postrider/postridertest"
)

// The values here are ones that the client of 0.2.0 accepted. That client passes this file too,
// which therefore uses nothing from the other files.

type (
	loadedRow struct {
		ID       int
		isLoaded bool
	}
	lockedRow struct {
		sync.Mutex
		ID int
	}
	namedRow struct {
		ID   int
		Name string
	}
	joinedRow struct {
		loadedRow
		namedRow
	}
	describedRow loadedRow
	lowerCase    string
)

func (d describedRow) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string]any{"ID": d.ID, "loaded": d.isLoaded})
}

func (l *lowerCase) UnmarshalText(text []byte) error {
	*l = lowerCase(strings.ToLower(string(text)))
	return nil
}

// requireArrival compares the payload that a handler gets, and the same value as its result.
func requireArrival[P any](t *testing.T, sent P, want string) {
	t.Run(want, func(t *testing.T) {
		worker, job := &postrider.Worker{}, postrider.Define[P]("a")
		job.Handle(worker, func(_ context.Context, job *postrider.Job[P]) error { return job.SetResult([]P{job.Payload, sent}) })
		if run := postridertest.Call(t, worker, job.New(sent)); string(run.Result) != want {
			t.Fatalf("got %s and the error %v", run.Result, run.Err)
		}
	})
}

func TestAValueArrivesAsItsDeclaredTypeReadsItsJSONForm(t *testing.T) {
	locked := &lockedRow{ID: 2}
	locked.Lock()
	defer locked.Unlock()
	requireArrival(t, loadedRow{1, true}, `[{"ID":1},{"ID":1}]`)
	requireArrival(t, locked, `[{"ID":2},{"ID":2}]`)
	requireArrival(t, map[int]any{3: &loadedRow{3, true}}, `[{"3":{"ID":3}},{"3":{"ID":3}}]`)
	requireArrival[any](t, joinedRow{loadedRow{4, true}, namedRow{4, "a"}}, `[{"Name":"a"},{"Name":"a"}]`)
	requireArrival(t, describedRow{5, true}, `[{"ID":5,"loaded":false},{"ID":5,"loaded":true}]`)
	requireArrival(t, lowerCase("Ada"), `["ada","Ada"]`)
}
