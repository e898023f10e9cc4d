package api

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"postrider"
)

// readTable reads a file of tests/clients/tables, which all clients share.
func readTable(t *testing.T, name string, table any) {
	t.Helper()
	text, err := os.ReadFile("../../tables/" + name)
	is(t, err, nil)
	is(t, json.Unmarshal(text, table), nil)
}

func TestRunJobsHasTheVerdictsOfTheWorker(t *testing.T) {
	var table struct {
		Rows []struct {
			Name string
			Job  struct {
				Attempts, Snoozes int
				RetryDelaysMs     json.RawMessage `json:"retry_delays_ms"`
				CancelRequested   bool            `json:"cancel_requested"`
			}
			End struct {
				Outcome, Code, Detail string
				DelayMs               time.Duration `json:"delay_ms"`
			}
			Verdict struct {
				Status            postrider.JobStatus
				Attempts, Snoozes int
				Code, Detail      string
				DueInMs           time.Duration `json:"due_in_ms"`
			}
		}
	}
	readTable(t, "verdicts.json", &table)
	equal(t, len(table.Rows) > 0, true)
	db := open(t)
	for _, row := range table.Rows {
		tx, worker, end, want := db.begin(), quietWorker(), row.End, row.Verdict
		id, delay := db.enqueue(tx, postrider.NewJob{Name: "a"}), end.DelayMs*time.Millisecond
		_, err := tx.Exec(fmt.Sprintf("UPDATE %soutbox_deliveries SET attempts = %d, snoozes = %d, retry_delays = '%s'",
			db.tables, row.Job.Attempts, row.Job.Snoozes, row.Job.RetryDelaysMs))
		is(t, err, nil)
		worker.Job("a", func(ctx context.Context, _ *postrider.Attempt) error {
			if row.Job.CancelRequested {
				_, err := db.client.CancelJob(ctx, tx, id)
				is(t, err, nil)
			}
			return map[string]error{"retry": postrider.Retry(end.Code, end.Detail, delay),
				"fail": postrider.Fail(end.Code, end.Detail), "snooze": postrider.Snooze(delay)}[end.Outcome]
		})
		began := time.Now().Add(-2 * time.Millisecond)
		_, err = db.client.RunJobs(ctx, tx, worker, postrider.RunOptions{MaxRuns: 1})
		is(t, err, nil)

		job, snoozes := db.job(tx, id), column(t, tx, "SELECT snoozes FROM "+db.tables+"outbox_deliveries")[0]
		endedAt := job.RunAt.Add(-want.DueInMs * time.Millisecond)
		isOnTime := job.IsFinished() || endedAt.After(began) && time.Until(endedAt) < 2*time.Millisecond
		equal(t, []any{row.Name, job.Status, job.Attempts, snoozes, job.ErrorCode, job.ErrorDetail, isOnTime},
			[]any{row.Name, want.Status, want.Attempts, fmt.Sprint(want.Snoozes), want.Code, want.Detail, true})
		is(t, tx.Rollback(), nil)
	}
}
