// This program writes an order and its event in one transaction. Run `postrider migrate` first.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"strconv"

	"github.com/jackc/pgx/v5"
)

func placeOrder(ctx context.Context, tx pgx.Tx, customer string) error {
	var id int
	err := tx.QueryRow(ctx, "INSERT INTO orders (customer) VALUES ($1) RETURNING id", customer).Scan(&id)
	if err != nil {
		return err
	}
	payload, err := json.Marshal(map[string]any{"order": id, "customer": customer})
	if err != nil {
		return err
	}
	// The column payload is text, so pass a string. Binary data belongs in payload_bytes.
	_, err = tx.Exec(ctx, `INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
		VALUES ('order', $1, 'order.placed', $2)`, strconv.Itoa(id), string(payload))
	return err
}

func main() {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, "CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, customer text NOT NULL)")
	if err == nil {
		err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return placeOrder(ctx, tx, "Ada") })
	}
	if err != nil {
		log.Fatal(err)
	}
}
