// The hand-written poller: lock a batch, send it without waiting between messages, mark it, commit.
package main

import (
	"context"
	"flag"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	. "peers/tally"
)

type event struct {
	ID                       int64
	Aggregate, Type, Payload []byte
}

var ctx = context.Background()

func main() {
	db, to, topic := flag.String("db", "", ""), flag.String("to", "", ""), flag.String("topic", "", "")
	batch, sleep := flag.Int("batch", 1000, ""), flag.Duration("sleep", 100*time.Millisecond, "")
	remove := flag.Bool("delete", false, "DELETE ... RETURNING instead of SELECT and UPDATE")
	flag.Parse()
	send := sender(*to, *topic)
	conn := Must(pgx.Connect(ctx, *db+"?default_query_exec_mode=cache_describe"))
	take := `SELECT id, aggregate_id, type, payload FROM outbox WHERE sent_at IS NULL ORDER BY id LIMIT $1 FOR UPDATE SKIP LOCKED`
	if *remove {
		take = `WITH gone AS (DELETE FROM outbox WHERE id = ANY (ARRAY(SELECT id FROM outbox ORDER BY id LIMIT $1 FOR UPDATE SKIP LOCKED))
			RETURNING id, aggregate_id, type, payload) SELECT * FROM gone ORDER BY id`
	}
	for {
		tx := Must(conn.Begin(ctx))
		var events []event
		var ids []int64
		var e event
		Must(pgx.ForEachRow(Must(tx.Query(ctx, take, *batch)), []any{&e.ID, &e.Aggregate, &e.Type, &e.Payload}, func() error {
			events, ids = append(events, e), append(ids, e.ID)
			return nil
		}))
		if len(events) > 0 {
			send(events)
			if !*remove {
				Must(tx.Exec(ctx, `UPDATE outbox SET sent_at = now() WHERE id = ANY ($1)`, ids))
			}
		}
		Check(tx.Commit(ctx))
		if len(events) < *batch {
			time.Sleep(*sleep)
		}
	}
}

func sender(to, topic string) func([]event) {
	// Idempotent and acks=all by default.
	client := Must(kgo.NewClient(kgo.SeedBrokers(strings.TrimPrefix(to, "kafka://")), kgo.DefaultProduceTopic(topic),
		kgo.ProducerBatchCompression(kgo.NoCompression())))
	return func(events []event) {
		for _, e := range events {
			headers := []kgo.RecordHeader{{Key: "id", Value: strconv.AppendInt(nil, e.ID, 10)}, {Key: "type", Value: e.Type}}
			client.Produce(ctx, &kgo.Record{Key: e.Aggregate, Value: e.Payload, Headers: headers}, func(_ *kgo.Record, err error) { Check(err) })
		}
		Check(client.Flush(ctx))
	}
}
