// The measuring side: makes topics, waits for counts, reads back what arrived, and writes a trickle.
// Events with a negative n are warm-up and are not counted by read.
package main

import (
	"context"
	"flag"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	. "peers/tally"
)

var (
	ctx     = context.Background()
	do      = flag.String("do", "", "create, delete, wait, read or trickle")
	to      = flag.String("to", "", "kafka://...")
	topic   = flag.String("topic", "", "")
	count   = flag.Int64("count", 0, "")
	seconds = flag.Float64("seconds", 10, "timeout")
	from    = flag.Int64("from", 0, "read: a window, in ms of the epoch")
	until   = flag.Int64("until", 0, "")
	db      = flag.String("db", "", "")
	insert  = flag.String("sql", "", "trickle: an INSERT with n as $1")
	rate    = flag.Float64("rate", 200, "")
)

type kafka struct{ *kadm.Client }

func connect(options ...kgo.Opt) *kgo.Client {
	return Must(kgo.NewClient(append(options, kgo.SeedBrokers(strings.TrimPrefix(*to, "kafka://")), kgo.MetadataMinAge(20*time.Millisecond))...))
}

func (k kafka) create() {
	Must(k.CreateTopic(ctx, 6, 1, map[string]*string{"message.timestamp.type": kadm.StringPtr("LogAppendTime")}, *topic))
	for range 200 {
		if ends, err := k.ListEndOffsets(ctx, *topic); err == nil && ends.Error() == nil && len(ends[*topic]) == 6 {
			return
		}
		time.Sleep(25 * time.Millisecond)
	}
}

func (k kafka) remove() { Must(k.DeleteTopic(ctx, *topic)) }

func (k kafka) length() (sum int64) {
	Must(k.ListEndOffsets(ctx, *topic)).Each(func(o kadm.ListedOffset) { sum += max(o.Offset, 0) })
	return sum
}

func (k kafka) each(visit func([]byte, int64)) {
	client := connect(kgo.ConsumeTopics(*topic), kgo.FetchMaxWait(50*time.Millisecond), kgo.FetchMaxPartitionBytes(4<<20))
	timeout, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for left := k.length(); left > 0; {
		fetches := client.PollFetches(timeout)
		Check(fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { left--; visit(r.Value, r.Timestamp.UnixMilli()) })
	}
}

func quantile(values []int64, q float64) int64 {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[int(q*float64(len(values)-1))]
}

func read(d kafka) {
	var stored, ages []int64
	var reordered, inWindow, size int
	seen, latest := map[int64]bool{}, map[int64]int64{}
	d.each(func(body []byte, ms int64) {
		a, n := Number(body, `"a":`), Number(body, `"n":`)
		if n < 0 {
			return
		}
		if n < latest[a] {
			reordered++
		}
		if ms >= *from && ms < *until {
			inWindow++
		}
		seen[n], latest[a], size = true, n, size+len(body)
		stored, ages = append(stored, ms), append(ages, ms-Number(body, `"t":`))
	})
	Print(map[string]any{"count": len(stored), "distinct": len(seen), "reordered": reordered, "in_window": inWindow,
		"bytes": size / max(len(stored), 1), "first": quantile(stored, 0), "middle": quantile(stored, .5), "last": quantile(stored, 1),
		"age_p50": quantile(ages, .5), "age_p99": quantile(ages, .99)})
}

// trickle prints when each COMMIT was sent and, with a broker, when a consumer had each event.
func trickle() {
	arrived := make(chan [][2]int64)
	if *to != "" {
		client := connect(kgo.ConsumeTopics(*topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		timeout, cancel := context.WithTimeout(ctx, time.Duration((float64(*count) / *rate + *seconds)*float64(time.Second)))
		defer cancel()
		go func() {
			var seen [][2]int64
			for int64(len(seen)) < *count && timeout.Err() == nil {
				fetches := client.PollFetches(timeout)
				now := Now()
				fetches.EachRecord(func(r *kgo.Record) { seen = append(seen, [2]int64{Number(r.Value, `"n":`), now}) })
			}
			arrived <- seen
		}()
		time.Sleep(400 * time.Millisecond)
	}
	conn := Must(pgx.Connect(ctx, *db))
	var commits []int64
	Trickle(*rate, int(*count), func(n int64) {
		tx := Must(conn.Begin(ctx))
		Must(tx.Exec(ctx, *insert, n))
		commits = append(commits, Now())
		Check(tx.Commit(ctx))
	})
	Print(commits)
	if *to != "" {
		Print(<-arrived)
	}
}

func main() {
	flag.Parse()
	if *do == "trickle" {
		trickle()
		return
	}
	d := kafka{kadm.NewClient(connect())}
	switch *do {
	case "create":
		d.create()
	case "delete":
		d.remove()
	case "read":
		read(d)
	case "wait":
		for start := time.Now(); d.length() < *count && time.Since(start).Seconds() < *seconds; {
			time.Sleep(100 * time.Millisecond)
		}
		Print(d.length())
	}
}
