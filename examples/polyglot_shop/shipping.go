// The shipping service. It runs under `postrider receive --stdio`, and is the saga's last step.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/mattn/go-sqlite3"
	"postrider"
)

func ship(ctx context.Context, tx *sql.Tx, command *postrider.Attempt) (any, error) {
	var order struct{ Order, Country string }
	if err := command.Decode(&order); err != nil {
		return nil, err
	}
	if order.Country == "AQ" {
		return nil, postrider.Refuse("no_carrier") // The saga then refunds the payment.
	}
	_, err := tx.ExecContext(ctx, "INSERT INTO shipments (order_id, country) VALUES (?, ?)", order.Order, order.Country)
	return map[string]string{"carrier": "post"}, err
}

func main() {
	db, err := sql.Open("sqlite3", "shipping.db?_txlock=immediate&_sync=FULL&_busy_timeout=60000")
	if err != nil {
		log.Fatal(err)
	}
	client := postrider.NewClient(postrider.SQL(db, postrider.SQLite))
	worker := postrider.Worker{Store: "sqlite:shipping.db"}
	worker.Message("shipping.ship", client.SagaStep(postrider.Action, ship))
	if err := worker.Receive(context.Background(), os.Getenv("BROKER"), "shipping", "shipping"); err != nil {
		log.Fatal(err)
	}
}
