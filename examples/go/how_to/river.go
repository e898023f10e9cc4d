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

func insert(ctx context.Context, tx *sql.Tx) (jobID string, err error) {
	return client.Enqueue(ctx, tx, Sort.New(SortArgs{Strings: []string{"whale", "tiger", "bear"}}))
}
