package howto

import (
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
