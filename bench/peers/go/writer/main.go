// Writers commit a business transaction with one event or one job, through a client or with plain SQL.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"

	"postrider"
	"postrider/postriderpgx"

	. "peers/tally"
)

const plainInsert = `INSERT INTO outbox (aggregate_type, aggregate_id, type, payload) VALUES ('order', $1, 'order.paid', $2)`

var (
	ctx       = context.Background()
	db        = flag.String("db", "", "")
	useClient = flag.Bool("client", false, "write through the client, and not into the poller's table")
	jobs      = flag.String("jobs", "", "write jobs of postrider, river or graphile")
	copies    = flag.Int("copies", 1, "River's jobs in each transaction")
	count     = flag.Int("writers", 8, "")
	theirs    = Must(river.NewClient(riverpgxv5.New(nil), &river.Config{}))
	seconds   = flag.Float64("seconds", 4, "")
	rate      = flag.Float64("rate", 0, "commits a second of all writers; 0: as many as they can")
	pad       = strings.Repeat("x", 246)
)

type args struct {
	A   int    `json:"a"`
	N   int64  `json:"n"`
	Pad string `json:"pad"`
}

func (args) Kind() string { return "noop" }

// awaitTurn spreads the commits evenly at the given rate. It returns false once the time is up.
func awaitTurn(start time.Time, turns *atomic.Int64) bool {
	if *rate > 0 {
		due := min(float64(turns.Add(1))/(*rate), *seconds)
		time.Sleep(time.Until(start.Add(time.Duration(due * float64(time.Second)))))
	}
	return time.Since(start).Seconds() < *seconds
}

func write(conn *pgx.Conn, start time.Time, turns, written *atomic.Int64) {
	client := postrider.NewClient(postriderpgx.New(conn))
	for awaitTurn(start, turns) {
		account := rand.Intn(10000)
		id := strconv.Itoa(account)
		job := args{account, written.Add(1), pad}
		payload := fmt.Sprintf(`{"a": %d, "n": %d, "t": %d, "pad": "%s"}`, account, job.N, time.Now().UnixMilli(), pad)
		tx := Must(conn.Begin(ctx))
		Must(tx.Exec(ctx, `UPDATE accounts SET balance = balance + 1 WHERE id = $1`, account))
		Must(tx.Exec(ctx, `INSERT INTO journal (account, amount) VALUES ($1, 1)`, account))
		switch {
		case *jobs == "postrider":
			Must(client.Enqueue(ctx, tx, postrider.NewJob{Name: "noop", Queue: "bench", Payload: job}))
		case *jobs == "river" && *copies > 1:
			Must(theirs.InsertManyTx(ctx, tx, slices.Repeat([]river.InsertManyParams{{Args: job}}, *copies)))
		case *jobs == "river":
			Must(theirs.InsertTx(ctx, tx, job, nil))
		case *jobs == "graphile":
			Must(tx.Exec(ctx, `SELECT (graphile_worker.add_job('noop', $1)).id`, job))
		case *useClient:
			Must(client.Emit(ctx, tx, postrider.NewEvent{Type: "order.paid", Payload: []byte(payload),
				ContentType: "application/json", Aggregate: postrider.Aggregate{Type: "order", ID: id}}))
		default:
			Must(tx.Exec(ctx, plainInsert, id, payload))
		}
		Check(tx.Commit(ctx))
	}
}

func main() {
	flag.Parse()
	var conns []*pgx.Conn
	for range *count {
		conns = append(conns, Must(pgx.Connect(ctx, *db)))
	}
	var turns, written atomic.Int64
	var writers sync.WaitGroup
	start := time.Now()
	for _, conn := range conns {
		writers.Go(func() { write(conn, start, &turns, &written) })
	}
	writers.Wait()
	Print([]float64{float64(written.Load()), float64(written.Load()) / time.Since(start).Seconds()})
}
