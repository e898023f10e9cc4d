package api

import (
	"context"
	"database/sql"
	"testing"

	"postrider"
	"postrider/postridertest"
)

type Order struct{ ID, Total string }

// [events]
var OrderPlaced = postrider.DefineEvent("order.placed", postrider.EventOptions[Order]{
	Aggregate: func(order Order) postrider.Aggregate { return postrider.Aggregate{Type: "order", ID: order.ID} },
})

func place(ctx context.Context, client *postrider.Client[*sql.Tx], tx *sql.Tx) (string, error) {
	return client.Emit(ctx, tx, OrderPlaced.New(Order{ID: "7", Total: "25.00"}))
}

func subscribeToOrders(worker *postrider.Worker, reserve func(Order) error) {
	OrderPlaced.Subscriber(worker, "reserve", postrider.Subscription{},
		func(ctx context.Context, job *postrider.Job[Order]) error { return reserve(job.Payload) })
}

// [events]

func handleOrders(worker *postrider.Worker, reserve func(Order) error) {
	OrderPlaced.Handle(worker, func(ctx context.Context, message *postrider.Message[Order]) error {
		return reserve(message.Payload)
	})
}

func TestTheSubscriberOfTheGuideGetsTheTypedEvent(t *testing.T) {
	db, worker := open(t), quietWorker()
	tx := db.begin()
	_, err := place(ctx, db.client, tx)
	is(t, err, nil)
	var got []Order
	subscribeToOrders(worker, func(order Order) error {
		got = append(got, order)
		return nil
	})
	postridertest.RunJobs(t, db.client, tx, worker)
	equal(t, got, []Order{{"7", "25.00"}})
}

func TestAHandlerGetsThePayloadOfAnEventsDefinition(t *testing.T) {
	db, worker := open(t), quietWorker()
	tx := db.begin()
	events := postridertest.RequireEvents(t, db.client, tx, []string{"order.placed"}, func() {
		_, err := place(ctx, db.client, tx)
		is(t, err, nil)
	})
	var got []Order
	handleOrders(worker, func(order Order) error {
		got = append(got, order)
		return nil
	})
	is(t, postridertest.CallMessage(t, worker, postrider.NewEvent{Type: events[0].Type, Payload: events[0].Body}).Err, nil)
	run := postridertest.CallMessage(t, worker, postrider.NewEvent{Type: events[0].Type, Payload: map[string]int{"ID": 7}})
	equal(t, []any{run.Outcome, run.Code}, []any{postrider.OutcomeFail, "invalid_payload"})

	once, event := quietWorker(), OrderPlaced.New(Order{ID: "8"})
	OrderPlaced.Handle(once, postrider.MessageInbox(db.client, func(_ context.Context, _ *sql.Tx, m *postrider.Message[Order]) error {
		got = append(got, m.Payload)
		return nil
	}))
	event.ID = events[0].ID
	for round := 0; round < 2; round++ {
		is(t, postridertest.CallMessage(t, once, event, postridertest.Attempt{Tx: tx}).Err, nil)
	}
	equal(t, got, []Order{{"7", "25.00"}, {ID: "8"}})
}
