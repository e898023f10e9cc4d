package howto

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

// ledger has the charges by their idempotency keys.
type ledger map[string]Purchase

func (l ledger) Charge(_ context.Context, key string, purchase Purchase) (string, error) {
	l[key] = purchase
	return "receipt-" + purchase.ID, nil
}

func (l ledger) Refund(_ context.Context, key string) error {
	delete(l, key)
	return nil
}

func paid(orderID string) (cents int) {
	for _, purchase := range bank.(ledger) {
		if purchase.ID == orderID {
			cents += purchase.Cents
		}
	}
	return cents
}

func onHand(t *testing.T, tx *sql.Tx) (count int) {
	check(t, tx.QueryRow("SELECT on_hand FROM stock").Scan(&count))
	return count
}

func openShop(t *testing.T) (*sql.Tx, *postrider.Worker) {
	tx, worker := begin(t), &postrider.Worker{}
	shop, bank = client, ledger{}
	handleSagas(worker)
	_, err := tx.Exec("CREATE TABLE stock AS SELECT 100 AS on_hand; CREATE TABLE labels (parcel text);" +
		" CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)")
	check(t, err)
	return tx, worker
}

// [run]
func TestALargeOrderIsUndoneWithoutApproval(t *testing.T) {
	tx, worker := openShop(t)
	run := postridertest.RunSaga(t, shop, tx, worker, PlaceOrder.New("1", Purchase{ID: "1", Cents: 150_000, Parcels: 2}))
	expect(t, "compensated not_approved [courier charge stock]", run.State, run.FailureCode, run.Undone)
}

// [run]

func TestNoFailureLosesStockOrMoney(t *testing.T) {
	tx, worker := openShop(t)
	stock := onHand(t, tx)
	postridertest.FailEachStep(t, shop, tx, worker, func(key string) postrider.NewSaga {
		return PlaceOrder.New(key, Purchase{ID: key, Cents: 2500, Parcels: 2})
	}, func(run postrider.SagaRun) {
		cents := 0
		if run.State == postrider.SagaCompleted {
			stock, cents = stock-2, 2500
		}
		if !run.IsFinished() || onHand(t, tx) != stock || paid(run.Key) != cents {
			t.Errorf("%v has left the saga %s, with %d cents paid", run.Failure, run.State, paid(run.Key))
		}
	})
}

func TestAnApprovedOrderCompletes(t *testing.T) {
	tx, worker := openShop(t)
	order := Purchase{ID: "1", Cents: 150_000, Parcels: 2}
	check(t, placePurchase(ctx, tx, order))
	run := postridertest.RunSaga(t, shop, tx, worker, PlaceOrder.New("1", order), postridertest.SagaOptions{Advance: time.Hour})
	expect(t, "waiting approved", run.State, run.WaitingFor)
	postridertest.CheckHistories(t, shop, tx, worker)
	check(t, approve(ctx, tx, "1"))
	run = postridertest.RunSaga(t, shop, tx, worker, PlaceOrder.New("1", order))
	expect(t, `completed ["label-1-0","label-1-1","receipt-1"] 98`, run.State, string(run.Result), onHand(t, tx))
}
