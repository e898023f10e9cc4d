package main

import (
	"context"
	"database/sql"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"gorm.io/gorm"

	"postrider"
)

func poolSize() int {
	if size, err := strconv.Atoi(os.Getenv("ACTOR_POOL_SIZE")); err == nil {
		return size
	}
	return 10
}

func (a actor[Tx]) exec(ctx context.Context, tx Tx, statement string) (err error) {
	if a.driver.Exec != nil {
		_, err = a.driver.Exec(ctx, tx, statement)
	} else {
		_, err = a.driver.Query(ctx, tx, statement)
	}
	return err
}

// beside writes while another goroutine uses the transaction.
func (a actor[Tx]) beside(ctx context.Context, tx Tx, r request) error {
	others := make(chan error)
	go func() {
		var err error
		for i := 0; i < r.Queries && err == nil; i++ {
			err = a.exec(ctx, tx, "INSERT INTO effects (name) VALUES ('a')")
		}
		others <- err
	}()
	write := r
	write.Op = r.Write
	_, err := a.perform(ctx, tx, write)
	if other := <-others; other != nil {
		return other
	}
	return err
}

// takeSteps runs the steps that transactions_test.py describes.
func (a actor[Tx]) takeSteps(ctx context.Context, tx Tx, attempt *postrider.Attempt, given order) error {
	for _, step := range given.Steps {
		step, isOnce := strings.CutPrefix(step, "once ")
		if isOnce && attempt.Number > 1 {
			continue
		}
		if err := a.takeStep(ctx, tx, attempt, given.Name, step); err != nil {
			return err
		}
	}
	return nil
}

func (a actor[Tx]) takeStep(ctx context.Context, tx Tx, attempt *postrider.Attempt, name, step string) error {
	verb, text, _ := strings.Cut(step, " ")
	switch verb {
	case "write":
		return a.exec(ctx, tx, "INSERT INTO effects (name) VALUES ('"+name+text+"')")
	case "resume":
		if attempt.Checkpoint == "" {
			return nil
		}
		return a.takeStep(ctx, tx, attempt, name, "write from "+attempt.Checkpoint)
	case "commit", "rollback":
		return end(ctx, tx, verb == "commit")
	case "sql":
		return a.exec(ctx, tx, text)
	case "pool":
		if text == "" {
			text = "SELECT 1"
		}
		return a.driver.InTransaction(ctx, func(other Tx) error { return a.exec(ctx, other, text) })
	case "checkpoint":
		return attempt.Update(postrider.Update{Checkpoint: "saved"})
	case "progress":
		return attempt.Update(postrider.Update{Percent: 50})
	case "retry":
		return postrider.Retry("again", "", 10*time.Millisecond)
	}
	return postrider.Refuse("sold_out")
}

func end(ctx context.Context, tx any, commit bool) error {
	plain, isPlain := tx.(*sql.Tx)
	orm, isGorm := tx.(*gorm.DB)
	switch {
	case isGorm && commit:
		return orm.Commit().Error
	case isGorm:
		return orm.Rollback().Error
	case isPlain && commit:
		return plain.Commit()
	case isPlain:
		return plain.Rollback()
	case commit:
		return tx.(pgx.Tx).Commit(ctx)
	}
	return tx.(pgx.Tx).Rollback(ctx)
}
