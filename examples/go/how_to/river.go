package howto

import (
	"context"
	"database/sql"
	"sort"

	"postrider"
)

type SortArgs struct {
	Strings []string `json:"strings"`
}

// The definition replaces the methods Kind and InsertOpts.
var Sort = postrider.Define[SortArgs]("sort", postrider.JobOptions{MaxAttempts: 25, Backoff: &postrider.Backoff{}})

// A function replaces the worker type and its method Work.
func sortStrings(ctx context.Context, job *postrider.Job[SortArgs]) error {
	sort.Strings(job.Payload.Strings)
	return job.SetResult(job.Payload.Strings)
}

func work(ctx context.Context, databaseURL string) error {
	worker := &postrider.Worker{Store: databaseURL, Concurrency: 100}
	Sort.Handle(worker, sortStrings)
	return worker.Work(ctx) // It returns when ctx has ended and the running jobs have finished.
}

var Charge = postrider.Define[int]("charge")

// [claim]
func charge(ctx context.Context, job *postrider.Job[int]) error {
	if err := deliver(ctx, "bank@example.org"); err != nil { // No transaction is open during this call.
		return err
	}
	return client.InTransaction(ctx, func(tx *sql.Tx) error {
		isNew, err := client.Claim(ctx, tx, &job.Event, job.Name, "queue:"+job.Queue)
		if err != nil || !isNew { // It is not new if an earlier attempt has committed.
			return err
		}
		_, err = tx.ExecContext(ctx, "INSERT INTO payments (order_id) VALUES (?)", job.Payload)
		return err
	})
}

// [claim]

func insert(ctx context.Context, tx *sql.Tx) (jobID string, err error) {
	return client.Enqueue(ctx, tx, Sort.New(SortArgs{Strings: []string{"whale", "tiger", "bear"}}))
}
