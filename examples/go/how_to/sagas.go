package howto

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"postrider"
)

// Purchase is the input of the saga in docs/sagas/write.md.
type Purchase struct {
	ID      string `json:"id"`
	Cents   int    `json:"cents"`
	Parcels int    `json:"parcels"`
}

// Bank is a service outside of the database. It ignores a repeated charge or refund with the same key.
type Bank interface {
	Charge(ctx context.Context, key string, purchase Purchase) (receipt string, err error)
	Refund(ctx context.Context, key string) error
}

var (
	bank Bank
	shop *postrider.Client[*sql.Tx]
)

// [saga]
var PlaceOrder = postrider.DefineSaga[Purchase, []string]("place_order", postrider.SagaOptions{Announce: true})

func handleSagas(worker *postrider.Worker) {
	postrider.HandleSaga(worker, shop, PlaceOrder, placeOrder)
	postrider.HandleSaga(worker, shop, PrintLabel, printLabel)
}

// The change, the event and the step commit together.
func reserveStock(ctx context.Context, tx *sql.Tx, order Purchase) (any, error) {
	return nil, moveStock(ctx, tx, order, -1, "stock.reserved")
}

func putBack(ctx context.Context, tx *sql.Tx, order Purchase, _ any) error {
	return moveStock(ctx, tx, order, +1, "stock.released")
}

func placeOrder(saga *postrider.Saga[*sql.Tx], order Purchase) ([]string, error) {
	if _, err := postrider.TransactionWith(saga, "stock", order, reserveStock, putBack); err != nil {
		return nil, err
	}
	receipt, err := postrider.StepWith(saga, "charge", order, bank.Charge,
		func(ctx context.Context, key string, _ Purchase, _ *string) error { return bank.Refund(ctx, key) },
		postrider.StepOptions{RetryDelays: []time.Duration{time.Second, 30 * time.Second, 10 * time.Minute}})
	if err != nil {
		return nil, err
	}
	book := postrider.Command{Type: "courier.book", Payload: order, Undo: "courier.cancel", Timeout: time.Hour}
	if err := saga.Call("courier", book); err != nil {
		return nil, err
	}
	if order.Cents > 100_000 {
		if isApproved, _, err := postrider.Wait[bool](saga, "approved", 48*time.Hour); err != nil {
			return nil, err
		} else if !isApproved {
			return nil, postrider.Refuse("not_approved") // This undoes the steps above, the last one first.
		}
	}

	if err := saga.Pivot(); err != nil { // From here on, nothing is undone.
		return nil, err
	}
	labels, err := postrider.Map(saga, "labels", PrintLabel, parcelsOf(order))
	if err != nil {
		return nil, err
	}
	return append(labels, receipt), saga.Sleep("cooling_off", 72*time.Hour)
}

// [saga]

func moveStock(ctx context.Context, tx *sql.Tx, order Purchase, sign int, eventType string) error {
	var left int
	err := tx.QueryRowContext(ctx, "UPDATE stock SET on_hand = on_hand + ? RETURNING on_hand", sign*order.Parcels).Scan(&left)
	if err != nil {
		return err
	} else if left < 0 {
		return postrider.Refuse("out_of_stock")
	}
	_, err = shop.Emit(ctx, tx, postrider.NewEvent{Type: eventType, Payload: order})
	return err
}

func parcelsOf(order Purchase) (parcels []string) {
	for number := 0; number < order.Parcels; number++ {
		parcels = append(parcels, fmt.Sprintf("%s-%d", order.ID, number))
	}
	return parcels
}

var PrintLabel = postrider.DefineSaga[string, string]("print_label")

func printLabel(saga *postrider.Saga[*sql.Tx], parcel string) (string, error) {
	return postrider.TransactionWith(saga, "print", parcel, func(ctx context.Context, tx *sql.Tx, parcel string) (string, error) {
		_, err := tx.ExecContext(ctx, "INSERT INTO labels VALUES (?)", parcel)
		return "label-" + parcel, err
	}, nil)
}

// [start]
func placePurchase(ctx context.Context, tx *sql.Tx, order Purchase) error { // The order and its saga commit together.
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING", order.ID); err != nil {
		return err
	}
	_, err := shop.StartSaga(ctx, tx, PlaceOrder.New(order.ID, order))
	return err
}

// [start]

func approve(ctx context.Context, tx *sql.Tx, orderID string) error {
	return shop.SignalSaga(ctx, tx, PlaceOrder.Ref(orderID), postrider.NewSignal{Name: "approved"})
}
