package howto

import (
	"context"
	"database/sql"

	"postrider"
)

// [pay]
func pay(ctx context.Context, tx *sql.Tx, id string) error {
	if _, err := tx.ExecContext(ctx, "UPDATE orders SET status = 'paid' WHERE id = ?", id); err != nil {
		return err
	}
	order := postrider.Aggregate{Type: "order", ID: id}
	if _, err := client.Emit(ctx, tx, postrider.NewEvent{Type: "order.paid", Payload: id, Aggregate: order}); err != nil {
		return err
	}
	_, err := client.Enqueue(ctx, tx, WriteInvoice.New(id))
	return err
}

// [pay]

// [handler]
var WriteInvoice = postrider.Define[string]("write_invoice")

func handleInvoices(worker *postrider.Worker) {
	WriteInvoice.Handle(worker, postrider.Inbox(client,
		func(ctx context.Context, tx *sql.Tx, job *postrider.Job[string]) error {
			_, err := tx.ExecContext(ctx, "INSERT INTO invoices VALUES (?)", job.Payload)
			return err
		}))
}

// [handler]

func subscribeToOrders(worker *postrider.Worker, confirm, reindex postrider.Handler) {
	// [subscribers]
	worker.Subscriber("confirm", postrider.Subscription{On: []string{"order.placed"}}, confirm)

	worker.Subscriber("reindex", postrider.Subscription{
		On: []string{"order.*"}, Unordered: true, Options: postrider.JobOptions{Queue: "search"}}, reindex)
	// [subscribers]
}
