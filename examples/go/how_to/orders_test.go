package howto

import (
	"context"
	"testing"

	"postrider"
	"postrider/postridertest"
)

func TestAPaidOrderIsAnnouncedAndGetsAnInvoice(t *testing.T) {
	tx := begin(t)
	_, err := tx.Exec("CREATE TABLE orders AS SELECT '17' AS id, 'placed' AS status; CREATE TABLE invoices (order_id)")
	check(t, err)
	var worker postrider.Worker
	handleInvoices(&worker)

	postridertest.RequireEvents(t, client, tx, []string{"order.paid", "write_invoice"}, func() {
		check(t, pay(ctx, tx, "17"))
	})
	postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{})

	var status string
	check(t, tx.QueryRow("SELECT status FROM orders JOIN invoices ON order_id = id").Scan(&status))
	if status != "paid" {
		t.Fatalf("the order is %s", status)
	}
}

func TestAnEventStartsEachOfItsSubscribers(t *testing.T) {
	tx := begin(t)
	var worker postrider.Worker
	runs := map[string]int{}
	count := func(_ context.Context, event *postrider.Attempt) error {
		runs[event.Type]++
		return nil
	}
	subscribeToOrders(&worker, count, count)
	for _, kind := range []string{"order.placed", "order.paid"} {
		_, err := client.Emit(ctx, tx, postrider.NewEvent{Type: kind, Payload: 17})
		check(t, err)
	}
	postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{})
	expect(t, "map[order.paid:1 order.placed:2]", runs)
}
