package postrider

import (
	"context"
	"fmt"
	"sync"
	"time"

	"postrider/internal/merging"
)

// defaultMaxTransactions applies to a pool without a limit, which would otherwise open a connection
// for each running handler.
const defaultMaxTransactions = 10

func (c *Client[Tx]) maxTransactions() int {
	size := 0
	if c.driver.PoolSize != nil {
		size = c.driver.PoolSize()
	}
	switch {
	case c.MaxTransactions > 0:
		return c.MaxTransactions
	case c.driver.Dialect == SQLite || size == 1:
		return 1
	case size > 1:
		return size - 1
	}
	return defaultMaxTransactions
}

// takeSlot waits until a transaction may begin. The attempt's timeout counts from its first one.
func (c *Client[Tx]) takeSlot(ctx context.Context, attempt *Attempt) error {
	c.slots.once.Do(func() { c.slots.free = c.maxTransactions() })
	wait := c.slots.ask(attempt)
	if wait == nil {
		return nil
	}
	session, isInWorker := attempt.session.(*session)
	if !isInWorker || attempt.hasTransacted.Load() {
		return c.awaitSlotInJob(ctx, attempt, wait)
	}
	recall := session.setWaiting(attempt, true)
	select {
	case <-wait.ready:
		attempt.context.restart()
		session.setWaiting(attempt, false)
		return nil
	case <-recall:
		c.slots.leave(wait)
		return errNotStarted
	case <-ctx.Done():
		c.slots.leave(wait)
		session.setWaiting(attempt, false)
		return ctx.Err()
	}
}

// awaitSlotInJob extends the attempt's timeout by the wait, except on SQLite, where the running
// transaction keeps Postrider from storing that.
func (c *Client[Tx]) awaitSlotInJob(ctx context.Context, attempt *Attempt, wait *slotWait) error {
	timeout, since := defaultTimeout, time.Now()
	if attempt.run != nil {
		timeout = time.Duration(attempt.run.TimeoutMs) * time.Millisecond
	}
	extend := func() {
		if c.driver.Dialect != SQLite || attempt.JobID == "" {
			_ = attempt.Update(Update{Extend: timeout}) // A cancellation also ends ctx.
		}
	}
	ticker := time.NewTicker(timeout/3 + 100*time.Millisecond)
	defer ticker.Stop()
	for {
		select {
		case <-wait.ready:
			if time.Since(since) > timeout/20 {
				extend()
			}
			return nil
		case <-ticker.C:
			extend()
		case <-ctx.Done():
			c.slots.leave(wait)
			return ctx.Err()
		}
	}
}

// transactor calls body in a transaction, and commits if it returns nil.
type transactor[Tx any] func(ctx context.Context, body func(Tx) error) error

func (c *Client[Tx]) releasingSlot(attempt *Attempt, begin transactor[Tx]) transactor[Tx] {
	return func(ctx context.Context, body func(Tx) error) error {
		defer c.slots.give(attempt.slotOwner())
		return begin(ctx, body)
	}
}

// testTxKey stores the open transaction of a test in the context of the handlers that it runs.
type testTxKey struct{}

// beginner returns the driver's InTransaction, or a function that joins a test's transaction.
func (c *Client[Tx]) beginner(ctx context.Context) (begin transactor[Tx], isJoined bool) {
	given := ctx.Value(testTxKey{})
	if given == nil {
		return c.driver.InTransaction, false
	}
	return func(ctx context.Context, body func(Tx) error) error {
		tx, fits := given.(Tx)
		if !fits {
			return invalid(fmt.Sprintf("the test's transaction is a %T, which the handler's client cannot use", given))
		}
		sql := c.statements(ctx, tx)
		sql.atomically(func() { sql.fail(body(tx)) })
		return sql.err
	}, true
}

// InTransaction calls body in a new transaction of the driver, and commits if it returns nil. In a
// handler that postridertest runs in a test's transaction, it uses a savepoint of that one instead.
func (c *Client[Tx]) InTransaction(ctx context.Context, body func(tx Tx) error) error {
	c, err := c.connected(ctx)
	if err != nil {
		return err
	}
	begin, _ := c.beginner(ctx)
	return begin(ctx, body)
}

// inTransaction runs the body of Inbox, of SagaStep or of a saga's turn in a new transaction.
func (c *Client[Tx]) inTransaction(ctx context.Context, attempt *Attempt, body func(Tx) error) error {
	begin, isJoined := c.beginner(ctx)
	if !isJoined {
		if err := c.takeSlot(ctx, attempt); err != nil {
			return err
		}
		begin = c.releasingSlot(attempt, begin)
	}
	attempt.hasTransacted.Store(true)
	held := &heldProgress{holdsAll: c.driver.Dialect == SQLite && attempt.JobID != "", stopped: ctx.Err}
	err := func() error {
		defer attempt.held.Store(attempt.held.Swap(held))
		// An application's own driver may swallow the body's error or panic, after a rollback.
		failure := ErrTransactionEnded
		checked := func(tx Tx) error {
			failure = ErrTransactionEnded
			if failure = body(tx); failure == nil {
				failure = ctx.Err() // The handler may have returned in the middle of its work.
			}
			return failure
		}
		merging.Bind(ctx, checked)
		if err := begin(ctx, checked); err != nil {
			return err
		}
		return failure
	}()
	if update := held.take(); err == nil && update != (Update{}) {
		_ = attempt.Update(update) // The work is committed, whatever becomes of its progress.
	}
	return err
}

// deferringCommits calls a handler with a transaction whose Commit waits for ours, if the driver
// has one.
func (c *Client[Tx]) deferringCommits(tx Tx, handler func(Tx) error) error {
	if c.driver.DeferCommits == nil {
		return handler(tx)
	}
	return c.driver.DeferCommits(tx, handler)
}

// heldProgress keeps the updates that have to wait for the commit of a handler's transaction. A
// checkpoint waits, so that it cannot outlive a rollback of the work that it describes. On SQLite
// every update of a job waits, because the transaction holds the lock that is needed to store it.
type heldProgress struct {
	holdsAll bool
	stopped  func() error

	mutex  sync.Mutex
	update Update
}

// keep removes from update what has to wait, and returns true if nothing is left to send.
func (h *heldProgress) keep(update *Update) bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	move(&update.Checkpoint, &h.update.Checkpoint)
	if h.holdsAll {
		move(&update.Percent, &h.update.Percent)
		move(&update.Note, &h.update.Note)
		move(&update.Extend, &h.update.Extend)
	}
	return h.holdsAll
}

func (h *heldProgress) take() Update {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return h.update
}

func move[T comparable](from, to *T) {
	var zero T
	if *from != zero {
		*to, *from = *from, zero
	}
}
