package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"net/url"
	"os"
	"strings"

	"actor/stores"
	"postrider"
)

func openStore(address string) (none postrider.Driver[*sql.Tx], err error) {
	parsed, err := url.Parse(address)
	if err != nil {
		return none, err
	}
	db, dialect, err := stores.Open(parsed)
	if err != nil {
		return none, err
	}
	db.SetMaxOpenConns(5)
	return postrider.SQL(db, dialect), nil
}

// serveStores is the application of stores_test.py, which describes it.
func serveStores(ctx context.Context) error {
	var urls map[string]string
	if err := json.Unmarshal([]byte(os.Getenv("APP_URLS")), &urls); err != nil {
		return err
	}
	client := postrider.NewClientPerStore(func(store postrider.Store) (postrider.Driver[*sql.Tx], error) {
		return openStore(urls[store.Name])
	})
	if urls["*"] != "" {
		driver, err := openStore(urls["*"])
		if err != nil {
			return err
		}
		client = postrider.NewClient(driver)
	}
	client.Prefix = os.Getenv("APP_PREFIX")
	note := func(ctx context.Context, tx *sql.Tx, step, order string) error {
		_, err := client.Emit(ctx, tx, postrider.NewEvent{Type: "done." + step,
			Payload: order + " in " + postrider.StoreFrom(ctx).Name})
		return err
	}
	orderOf := func(job *postrider.Attempt) string { return strings.Trim(string(job.Body), `"`) }
	worker, orders := &postrider.Worker{Concurrency: 20}, postrider.DefineSaga[string, bool]("order")
	worker.Job("book", client.Inbox(func(ctx context.Context, tx *sql.Tx, job *postrider.Attempt) error {
		order := orderOf(job)
		if _, err := client.Enqueue(ctx, tx, postrider.NewJob{Name: "mail", Payload: order}); err != nil {
			return err
		} else if _, err := client.StartSaga(ctx, tx, orders.New(strings.Split(order, "/")[1], order)); err != nil {
			return err
		}
		return note(postrider.WithStore(context.Background(), job.Store), tx, "book", order)
	}))
	worker.Job("mail", func(ctx context.Context, job *postrider.Attempt) error {
		return client.InTransaction(ctx, func(tx *sql.Tx) error { return note(ctx, tx, "mail", orderOf(job)) })
	})
	worker.Job("charge", client.SagaStep(postrider.Action,
		func(ctx context.Context, tx *sql.Tx, command *postrider.Attempt) (any, error) {
			return nil, note(ctx, tx, "charge", orderOf(command))
		}))
	postrider.HandleSaga(worker, client, orders, func(saga *postrider.Saga[*sql.Tx], order string) (bool, error) {
		if err := saga.Call("charge", postrider.Command{Type: "charge", Payload: order}); err != nil {
			return false, err
		}
		ship := func(ctx context.Context, tx *sql.Tx) error { return note(ctx, tx, "ship", order) }
		return true, saga.Transaction("ship", ship, nil)
	})
	return worker.Work(ctx)
}
