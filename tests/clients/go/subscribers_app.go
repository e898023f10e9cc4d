package main

import (
	"context"
	"database/sql"
	"os"
	"strings"
	"time"

	"postrider"
)

type placedOrder struct {
	Name string `json:"name"`
}

// serveSubscribers is the application of subscribers_test.py, which describes it.
func serveSubscribers(ctx context.Context, mode string) error {
	driver, err := openStore(os.Getenv("APP_URL"))
	if err != nil {
		return err
	}
	client, worker := postrider.NewClient(driver), &postrider.Worker{ManualSubscribe: os.Getenv("APP_MANUAL") != ""}
	if os.Getenv("APP_DISCARD") != "" {
		worker.Unrouted = postrider.DiscardUnrouted
	}
	emit := func(ctx context.Context, tx *sql.Tx, eventType, text string) error {
		_, err := client.Emit(ctx, tx, postrider.NewEvent{Type: eventType, Payload: text})
		return err
	}
	postrider.DefineEvent[placedOrder]("order.placed").Subscriber(worker, "invoice", postrider.Subscription{},
		postrider.Inbox(client, func(ctx context.Context, tx *sql.Tx, job *postrider.Job[placedOrder]) error {
			return emit(ctx, tx, "invoice.written", job.Payload.Name)
		}))
	name, audit := "audit", postrider.Subscription{On: []string{"order.*", "invoice.written"}, FromBeginning: true,
		Options: postrider.JobOptions{Queue: "audits", RetryDelays: []time.Duration{50 * time.Millisecond}}}
	if os.Getenv("APP_NEXT") != "" {
		name, audit.RenamedFrom = "journal", "audit"
		worker.Retire("mail")
	} else {
		postrider.Define[placedOrder]("mail", postrider.JobOptions{MaxAttempts: 1}).Subscriber(worker,
			postrider.Subscription{On: []string{"order.placed"}, Unordered: true},
			func(context.Context, *postrider.Job[placedOrder]) error { return postrider.Retry("down", "", 0) })
	}
	worker.Subscriber(name, audit, client.Inbox(func(ctx context.Context, tx *sql.Tx, job *postrider.Attempt) error {
		if job.Type == "order.placed" && job.Number == 1 {
			return postrider.Retry("later", "", 0)
		}
		return emit(ctx, tx, "noted", job.Type+" "+job.Aggregate.ID+" "+job.Headers["by"])
	}))
	nothing := func(context.Context, *postrider.Attempt) error { return nil }
	worker.Subscriber("Cart:sum", postrider.Subscription{On: []string{"cart.changed"},
		Options: postrider.JobOptions{UniqueKey: "{header:by}/{aggregate_id}"}}, nothing)
	worker.Job("order.export", nothing)
	if release := os.Getenv("APP_HANG"); release != "" {
		worker.Subscriber("crm", postrider.Subscription{On: []string{"lead.*"}, Unordered: true},
			client.Inbox(func(_ context.Context, _ *sql.Tx, job *postrider.Attempt) error {
				if err := os.WriteFile(release+"."+job.ID, nil, 0o600); err != nil {
					return err
				}
				for _, err := os.Stat(release); err != nil; _, err = os.Stat(release) {
					time.Sleep(50 * time.Millisecond)
				}
				return nil
			}))
	}
	for _, name := range strings.Fields(os.Getenv("APP_RETIRED")) {
		worker.Retire(name)
	}
	if ledger := os.Getenv("APP_LEDGER"); ledger != "" {
		worker.Subscriber("ledger", postrider.Subscription{On: []string{"account.*"},
			Options: postrider.JobOptions{MaxAttempts: 1}, OnFailed: postrider.HaltAfterFailure},
			func(_ context.Context, job *postrider.Attempt) error {
				if job.Type == "account.opened" && ledger == "down" {
					return postrider.Retry("down", "", 0)
				}
				return nil
			})
	}
	switch mode {
	case "run_jobs":
		_, err := client.RunCommittedJobs(ctx, worker, postrider.RunOptions{Advance: time.Minute})
		return err
	case "migrate":
		return client.Migrate(ctx, "")
	case "write":
		for _, eventType := range []string{"order.placed", "order.paid"} {
			if err := client.InTransaction(ctx, func(tx *sql.Tx) error {
				_, err := client.Emit(ctx, tx, postrider.NewEvent{Type: eventType, Payload: placedOrder{"main"},
					Aggregate: postrider.Aggregate{Type: "order", ID: "7"}, Headers: map[string]string{"by": "main"}})
				return err
			}); err != nil {
				return err
			}
		}
		return nil
	case "subscribe":
		return worker.Subscribe(ctx)
	}
	return worker.Work(ctx)
}
