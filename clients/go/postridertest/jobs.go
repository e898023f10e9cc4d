package postridertest

import (
	"context"

	"postrider"
)

// Attempt describes the attempt that Call makes up.
type Attempt = postrider.CallOptions

// Call runs the handler of a job once, with a made-up attempt and without a database. The payload goes
// through JSON and validation, and the handler through the worker's middleware. Call fails the test if
// the job is invalid or has no handler. The handler's error is in the result.
func Call(t T, worker *postrider.Worker, job postrider.NewJob, attempt ...Attempt) postrider.JobRun {
	t.Helper()
	run, err := worker.Call(context.Background(), job, optional(t, attempt))
	if err != nil {
		t.Fatalf("cannot call the handler: %v", err)
	}
	return run
}

// CallMessage is Call for the handler of a received message.
func CallMessage(t T, worker *postrider.Worker, event postrider.NewEvent, attempt ...Attempt) postrider.JobRun {
	t.Helper()
	run, err := worker.CallMessage(context.Background(), event, optional(t, attempt))
	if err != nil {
		t.Fatalf("cannot call the handler: %v", err)
	}
	return run
}

// Options changes what RunJobs and RunCommittedJobs do. For example, Advance moves time on.
type Options = postrider.RunOptions

// RunJobs runs the due jobs in the test's own transaction until none is due, and returns their attempts
// in order. It fails the test if a job has no handler. Client.RunJobs has the rules.
func RunJobs[Tx any](t T, client *postrider.Client[Tx], tx Tx, worker *postrider.Worker, options ...Options) []postrider.JobRun {
	t.Helper()
	runs, err := client.RunJobs(context.Background(), tx, worker, optional(t, options))
	if err != nil {
		t.Fatalf("%v", err)
	}
	return runs
}

// RunCommittedJobs is like RunJobs for a test that commits, so that handlers can use any connection.
func RunCommittedJobs[Tx any](t T, client *postrider.Client[Tx], worker *postrider.Worker, options ...Options) []postrider.JobRun {
	t.Helper()
	runs, err := client.RunCommittedJobs(context.Background(), worker, optional(t, options))
	if err != nil {
		t.Fatalf("%v", err)
	}
	return runs
}

func optional[Options any](t T, given []Options) (options Options) {
	t.Helper()
	if len(given) > 1 {
		t.Fatalf("give at most one %T", options)
	} else if len(given) == 1 {
		options = given[0]
	}
	return options
}
