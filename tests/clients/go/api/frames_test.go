package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"postrider"
)

func TestEveryCharacterOfAJobReachesItsHandler(t *testing.T) {
	db, worker, got := open(t), quietWorker(), make(chan *postrider.Attempt, 10)
	awkward := "é😀\\u0041"
	for code := rune(1); code < 128; code++ {
		awkward += string(code)
	}
	awkward += `\"\`
	worker.Job("echo", func(_ context.Context, job *postrider.Attempt) error {
		if job.Number == 1 {
			if err := job.Update(postrider.Update{Checkpoint: awkward}); err != nil {
				return err
			}
			return context.DeadlineExceeded
		}
		got <- job
		return nil
	})
	db.work(worker)

	headers := map[string]string{`a"\`: awkward, "empty": "", "long": strings.Repeat("x", 600), "payload": "null"}
	for _, payload := range []string{"", awkward, strings.Repeat(awkward, 1000)} {
		id := db.commit(postrider.NewJob{Name: "echo", Payload: payload, Headers: headers,
			RetryDelays: []time.Duration{time.Millisecond}})
		job, decoded := receive(t, got), "unset"
		is(t, json.Unmarshal(job.Body, &decoded), nil)
		equal(t, []any{job.JobID, decoded, job.Headers, job.Checkpoint, job.IsLast}, []any{id, payload, headers, awkward, true})
	}
}

// The count doubles if the program writes a field that makes the client fall back on encoding/json.
func TestAnEmptyJobNeedsFewAllocations(t *testing.T) {
	const count, limit = 500, 17
	db, worker, counted := open(t), quietWorker(), make(chan uint64, 2)
	jobs := postrider.Define[string]("empty").NewMany(make([]string, 2*count))
	is(t, db.client.InTransaction(ctx, func(tx *sql.Tx) error {
		_, err := db.client.EnqueueMany(ctx, tx, jobs)
		return err
	}), nil)
	var started atomic.Int64
	worker.Concurrency = 20
	worker.Job("empty", func(context.Context, *postrider.Attempt) error {
		if started.Add(1)%count == 0 {
			var memory runtime.MemStats
			runtime.ReadMemStats(&memory)
			counted <- memory.Mallocs
		}
		return nil
	})
	db.work(worker)
	before := receive(t, counted)
	each := (receive(t, counted) - before) / count
	if t.Logf("A job has needed %d allocations.", each); each > limit {
		t.Errorf("The limit is %d.", limit)
	}
}
