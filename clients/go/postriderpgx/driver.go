// Package postriderpgx connects a postrider.Client to pgx.
package postriderpgx

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/jackc/pgx/v5"

	"postrider"
	"postrider/internal/merging"
)

// Beginner is implemented by *pgxpool.Pool.
type Beginner interface {
	Begin(ctx context.Context) (pgx.Tx, error)
}

// New returns the driver. Only Client.Inbox and Client.SagaStep use the pool.
func New(pool Beginner) postrider.Driver[pgx.Tx] {
	merges := canMerge(pool)
	inTransaction := func(ctx context.Context, body func(pgx.Tx) error) error {
		if request := merging.For(ctx, body); request != nil && merges {
			request.Err = mergingPool{pool, request}.run(ctx, body)
			return request.Err
		}
		return pgx.BeginFunc(ctx, pool, body)
	}
	return postrider.Driver[pgx.Tx]{Dialect: postrider.Postgres, Query: query, InTransaction: inTransaction,
		PoolSize: func() int { return poolSize(pool) }, DeferCommits: deferCommits}
}

// poolSize uses reflection, because importing pgxpool would add its dependencies to every program.
func poolSize(pool Beginner) int {
	if _, isSingle := pool.(*pgx.Conn); isSingle {
		return 1
	}
	if stat := reflect.ValueOf(pool).MethodByName("Stat"); stat.IsValid() && stat.Type().NumIn() == 0 {
		for _, result := range stat.Call(nil) {
			if limited, ok := result.Interface().(interface{ MaxConns() int32 }); ok {
				return int(limited.MaxConns())
			}
		}
	}
	return 0
}

func query(ctx context.Context, tx pgx.Tx, statement string, args ...any) ([][]string, error) {
	if tx == nil {
		return nil, postrider.ErrNoTransaction
	}
	return textsOf(tx.Query(ctx, statement, args...))
}

func textsOf(rows pgx.Rows, err error) ([][]string, error) {
	if errors.Is(err, pgx.ErrTxClosed) {
		return nil, postrider.ErrNoTransaction
	} else if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) ([]string, error) {
		values, err := row.Values()
		texts := make([]string, len(values))
		for i, value := range values {
			if bytes, ok := value.([]byte); ok {
				texts[i] = string(bytes)
			} else if value != nil {
				texts[i] = fmt.Sprint(value)
			}
		}
		return texts, err
	})
}
