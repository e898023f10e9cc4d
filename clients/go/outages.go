package postrider

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// outageWatch tells a handler's own failure from the loss of its transaction's database, which uses no attempt.
type outageWatch struct {
	hasCalledHandler bool
}

// inWatchedTransaction runs the body of Inbox or SagaStep in a new transaction.
func (c *Client[Tx]) inWatchedTransaction(ctx context.Context, attempt *Attempt, body func(Tx, *outageWatch) error) error {
	var watch outageWatch
	var failure error
	hasBegun, isLost := false, false
	err := c.inTransaction(ctx, attempt, func(tx Tx) error {
		hasBegun = true
		failure = body(tx, &watch)
		isLost = mayBeOutage(ctx, failure) && c.driver.Dialect != SQLite && !followsTimeout(failure) &&
			(!watch.hasCalledHandler && isOutage(failure) || c.hasLostConnection(ctx, tx))
		return failure
	})
	if failure == nil && mayBeOutage(ctx, err) { // Connecting, BEGIN or COMMIT has failed.
		isLost = !hasBegun && !errors.Is(err, ErrTransactionEnded) || isOutage(err) || isNetworkError(err)
	}
	if !isLost {
		return err
	}
	return databaseFailed(firstError(failure, err))
}

func databaseFailed(cause error) error {
	return &databaseFailure{&outcome{kind: "snooze", code: "database_failed", delay: time.Second}, cause}
}

// mayBeOutage is false for an outcome that was chosen, and in a test's transaction.
func mayBeOutage(ctx context.Context, err error) bool {
	var chosen *outcome
	return err != nil && ctx.Err() == nil && ctx.Value(testTxKey{}) == nil && !errors.As(err, &chosen) && !errors.Is(err, ErrInvalid)
}

// followsTimeout finds a timeout of the handler's own, at which a driver closes its connection.
func followsTimeout(err error) bool {
	text := fmt.Sprint(err)
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) ||
		strings.Contains(text, context.DeadlineExceeded.Error()) || strings.Contains(text, context.Canceled.Error())
}

// hasLostConnection asks the transaction's own connection, because the handler's error may be that of another.
func (c *Client[Tx]) hasLostConnection(ctx context.Context, tx Tx) bool {
	_, err := c.driver.Query(ctx, tx, "SELECT 1")
	return isOutage(err) || isNetworkError(err)
}

// databaseFailure is an outcome that also wraps the driver's error.
type databaseFailure struct {
	outcome *outcome
	cause   error
}

func (e *databaseFailure) Error() string {
	return fmt.Sprintf("postrider: the transaction has lost its database, so no attempt is used: %v", e.cause)
}

func (e *databaseFailure) As(target any) bool { return errors.As(e.outcome, target) }

func (e *databaseFailure) Unwrap() error { return e.cause }
