package postridertest

import (
	"context"
	"crypto/rand"
	"fmt"

	"postrider"
)

// SagaOptions has the signals, the replies of participants and the failure for RunSaga.
type SagaOptions = postrider.SagaRunOptions

// Failure is a failure to inject into a step. Without a Kind it is a refusal.
type Failure = postrider.SagaFailure

// RunSaga starts a saga in the test's own transaction, and moves time on from one timer to the next
// until the saga ends or is stuck. It fails the test if the function has a bug. Client.RunSaga has the
// rules.
func RunSaga[Tx any](t T, client *postrider.Client[Tx], tx Tx, worker *postrider.Worker, saga postrider.NewSaga,
	options ...SagaOptions) postrider.SagaRun {
	t.Helper()
	run, err := client.RunSaga(context.Background(), tx, worker, saga, optional(t, options))
	if err != nil {
		t.Fatalf("%v", err)
	}
	return run
}

// FailEachStep runs a saga without a failure, and then once for each failure that its steps can have.
// Each run has a new key, from which newSaga makes the saga, and is followed by check. After the pivot,
// a step gets one error and no refusal.
func FailEachStep[Tx any](t T, client *postrider.Client[Tx], tx Tx, worker *postrider.Worker,
	newSaga func(key string) postrider.NewSaga, check func(run postrider.SagaRun), options ...SagaOptions) {
	t.Helper()
	chosen := optional(t, options)
	if chosen.Fail != (Failure{}) {
		t.Fatalf("FailEachStep chooses the failures itself, so leave Fail empty")
	}
	runWith := func(failure Failure) postrider.SagaRun {
		t.Helper()
		var random [6]byte
		if _, err := rand.Read(random[:]); err != nil {
			t.Fatalf("cannot make a key: %v", err)
		}
		key := fmt.Sprintf("test-%x", random)
		saga := newSaga(key)
		if chosen.Fail = failure; saga.Key != key {
			t.Fatalf("the saga must have the key that FailEachStep gives it")
		}
		run := RunSaga(t, client, tx, worker, saga, chosen)
		check(run)
		return run
	}
	for _, failure := range runWith(Failure{}).PossibleFailures {
		runWith(failure)
	}
}

// HistoryOptions changes which sagas CheckHistories looks at, and which queues it takes to be served.
type HistoryOptions = postrider.HistoryOptions

// CheckHistories fails the test if the worker's code no longer fits a saga that can run again. It runs no step
// and writes nothing, so tx can be a read-only transaction on a production database.
func CheckHistories[Tx any](t T, client *postrider.Client[Tx], tx Tx, worker *postrider.Worker, options ...HistoryOptions) {
	t.Helper()
	found, err := client.CheckHistories(context.Background(), tx, worker, optional(t, options))
	if err != nil {
		t.Fatalf("cannot replay the sagas: %v", err)
	} else if len(found) > 0 {
		t.Fatalf("the code would stop %d of the stored sagas; the first is %+v", len(found), found[0])
	}
}
