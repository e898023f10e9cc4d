package api

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

func (db *database) enqueue(tx *sql.Tx, job postrider.NewJob) string {
	db.t.Helper()
	id, err := db.client.Enqueue(ctx, tx, job)
	is(db.t, err, nil)
	return id
}

func (db *database) job(tx *sql.Tx, id string) *postrider.JobInfo {
	db.t.Helper()
	job, err := db.client.GetJob(ctx, tx, id)
	is(db.t, err, nil)
	return job
}

func TestBadInputWritesNothingAndLeavesTheTransactionUsable(t *testing.T) {
	db := open(t)
	tx, good := db.begin(), sendMail.New(mail{To: "a"})
	bad := []postrider.NewJob{sendMail.New(mail{}), postrider.Define[*mail]("a").New(nil), {}, {Name: "a b"},
		{Name: "a", Payload: func() {}}, {Name: "a", Replace: true}, {Name: "a", SerialLimit: 2},
		{Name: "a", Headers: map[string]string{"a": "\x00"}}, postrider.Definition[int]{}.New(1)}
	for _, options := range invalidOptions() {
		bad = append(bad, sendMail.New(mail{To: "a"}, options))
	}
	for _, job := range bad {
		_, err := db.client.Enqueue(ctx, tx, job)
		is(t, err, postrider.ErrInvalid)
		_, err = db.client.EnqueueMany(ctx, tx, []postrider.NewJob{good, job})
		is(t, err, postrider.ErrInvalid)
		equal(t, strings.HasSuffix(err.Error(), "(in the job at index 1)"), true)
		is(t, db.client.SetSchedule(ctx, tx, postrider.Schedule{Cron: "@daily", Job: job}), postrider.ErrInvalid)
	}
	_, err := db.client.EmitMany(ctx, tx, []postrider.NewEvent{{Type: "a"},
		{Type: "a", ContentType: "application/json", Payload: []byte{0}}})
	is(t, err, postrider.ErrInvalid)
	_, err = db.client.GetJob(ctx, tx, "17")
	is(t, err, postrider.ErrInvalid)
	db.enqueue(tx, good)
	equal(t, column(t, tx, "SELECT type FROM "+db.tables+"outbox_events"), []string{"mail:send"})
}

func TestAScheduleIsCheckedAsTheWorkerChecksIt(t *testing.T) {
	isAccepted := func(schedule postrider.Schedule) (accepted bool) {
		defer func() { accepted = recover() == nil }()
		schedule.Job.Name = "a"
		quietWorker().Schedule(schedule)
		return
	}
	for _, cron := range []string{"@Daily", "*/15 9-17 * JAN,jul FRI-SUN", "0 0 29 2 *", "0 0 30 2 MON", " 0\t0 1-31/2 * 7",
		"@midnight", "@annually", "0/10 * * * MON/2", "0 0 30 2/2 *"} {
		equal(t, []any{cron, isAccepted(postrider.Schedule{Cron: cron, TimeZone: "Asia/Tokyo"})}, []any{cron, true})
	}
	for _, cron := range []string{"", "@reboot", "* * * *", "0 * * * * *", "60 * * * *", "60/5 * * * *", "*/0 * * * *",
		"9-5 * * * *", "0 0 30 2 *", "0 0 L * *", "0 0 0 * *", "1,,2 * * * *", "0-sun * * * *", "0 0 * * 1-x"} {
		equal(t, []any{cron, isAccepted(postrider.Schedule{Cron: cron})}, []any{cron, false})
	}
	for _, zone := range []string{"Local", "Europe/Nowhere", "+02:00"} {
		equal(t, isAccepted(postrider.Schedule{Cron: "@daily", TimeZone: zone}), false)
	}
}

func TestTheJobsOfABatchKeepTheirOwnOptions(t *testing.T) {
	db := open(t)
	tx, at := db.begin(), time.Date(2100, 1, 2, 3, 4, 5, 6000, time.UTC)
	jobs := append(sendMail.NewMany([]mail{{To: "a"}, {To: "b"}}),
		postrider.NewJob{Name: "c", UniqueKey: "k"}, postrider.NewJob{Name: "c", UniqueKey: "k"},
		postrider.NewJob{Name: "d", At: at, Priority: 7, MaxAttempts: 1, Headers: map[string]string{"a": "b"}})
	enqueued, err := db.client.EnqueueMany(ctx, tx, jobs)
	is(t, err, nil)
	equal(t, enqueued[3], postrider.Enqueued{ID: enqueued[2].ID, Skipped: true})
	backoff := "[1000,2000,4000,8000,16000,32000,64000,128000,256000,512000,1024000,2048000" +
		strings.Repeat(",3600000", 18) + "]"
	byDefault := "[1000,5000,30000,120000,600000,1800000" + strings.Repeat(",3600000", 24) + "]"
	equal(t, column(t, tx, "SELECT retry_delays FROM "+db.tables+"outbox_deliveries ORDER BY event_seq"),
		[]string{backoff, backoff, byDefault, "[]"})
	second, last := db.job(tx, enqueued[1].ID), db.job(tx, enqueued[4].ID)
	equal(t, []any{second.Queue, string(second.Payload), second.RunAt.Sub(second.CreatedAt).Round(time.Minute)},
		[]any{"mail", `{"to":"b"}`, time.Minute})
	equal(t, []any{last.Queue, last.Priority, last.RunAt, last.FinishedAt.IsZero()}, []any{"default", 7, at, true})
}

func TestABatchRefusesAUniqueKeyThatAllOfItsJobsWouldShare(t *testing.T) {
	db := open(t)
	tx, jobs := db.begin(), sendMail.NewMany([]mail{{To: "a"}, {To: "b"}}, postrider.JobOptions{UniqueKey: "k"})
	_, err := db.client.EnqueueMany(ctx, tx, jobs)
	is(t, err, postrider.ErrInvalid)
	equal(t, column(t, tx, "SELECT count(*) FROM "+db.tables+"outbox_events"), []string{"0"})
}

func TestABatchThatFailsHalfwayLeavesNothing(t *testing.T) {
	db := open(t)
	if db.dialect == postrider.Postgres {
		t.Skip("there a batch is one statement")
	}
	tx, events := db.begin(), make([]postrider.NewEvent, 1200)
	for i := range events {
		events[i] = postrider.NewEvent{Type: "a", Payload: []byte{0, 255}}
	}
	ids, err := db.client.EmitMany(ctx, tx, events[:1])
	is(t, err, nil)
	events[1100].ID = ids[0]
	_, err = db.client.EmitMany(ctx, tx, events)
	equal(t, err != nil, true)
	equal(t, column(t, tx, "SELECT payload_bytes FROM "+db.tables+"outbox_events"), []string{"\x00\xff"})
}

func TestAReplacementThatFailsHalfwayKeepsTheEarlierJob(t *testing.T) {
	db := open(t)
	if db.dialect == postrider.Postgres {
		t.Skip("there it is one statement")
	}
	tx, driver := db.begin(), postrider.SQL(db.DB, db.dialect)
	job := postrider.NewJob{Name: "a", UniqueKey: "k", Replace: true}
	earlier, exec := db.enqueue(tx, job), driver.Exec
	driver.Exec = func(ctx context.Context, tx *sql.Tx, statement string, args ...any) (int64, error) {
		if strings.HasPrefix(statement, "INSERT") && strings.Contains(statement, "outbox_deliveries") {
			return 0, errBoom
		}
		return exec(ctx, tx, statement, args...)
	}
	_, err := named(postrider.NewClient(driver)).Enqueue(ctx, tx, job)
	is(t, err, errBoom)
	equal(t, db.job(tx, earlier).Status, postrider.JobPending)
	equal(t, column(t, tx, "SELECT id FROM "+db.tables+"outbox_events"), []string{earlier})
}

type step struct {
	Name       string
	FailsUntil int
	Snoozes    bool
}

var stepJob = postrider.Define[step]("step", postrider.JobOptions{RetryDelays: []time.Duration{time.Hour, 2 * time.Hour}})

func (db *database) stepWorker(log *[]string) *postrider.Worker {
	worker := quietWorker()
	stepJob.Handle(worker, func(ctx context.Context, job *postrider.Job[step]) error {
		*log = append(*log, fmt.Sprint(job.Payload.Name, job.Number, job.Checkpoint))
		if job.Payload.Snoozes && job.Checkpoint == "" {
			is(db.t, job.Update(postrider.Update{Checkpoint: "+"}), nil)
			return postrider.Snooze(30 * time.Minute)
		}
		return postrider.Inbox(db.client, func(ctx context.Context, tx *sql.Tx, job *postrider.Job[step]) error {
			if _, err := tx.ExecContext(ctx, "INSERT INTO effects (name) VALUES ('"+job.Payload.Name+"')"); err != nil {
				return err
			} else if job.Number < job.Payload.FailsUntil {
				_, err := tx.ExecContext(ctx, "SELECT * FROM missing")
				return err
			}
			return job.SetResult(job.Payload.Name)
		})(ctx, job)
	})
	return worker
}

func TestRunJobsKeepsTheWorkersRulesWithAndWithoutATransaction(t *testing.T) {
	for _, commits := range []bool{false, true} {
		t.Run(fmt.Sprint("commits=", commits), func(t *testing.T) {
			var log []string
			db := open(t)
			tx, worker, serial := db.begin(), db.stepWorker(&log), postrider.JobOptions{SerialKey: "k"}
			enqueued, err := db.client.EnqueueMany(ctx, tx, []postrider.NewJob{
				stepJob.New(step{Name: "a", FailsUntil: 3}, serial), stepJob.New(step{Name: "b"}, serial),
				stepJob.New(step{Name: "c", FailsUntil: 9}), stepJob.New(step{Name: "d", Snoozes: true}, postrider.JobOptions{Priority: -1}),
				stepJob.New(step{Name: "f"}, postrider.JobOptions{Delay: 4 * time.Hour})})
			is(t, err, nil)
			if commits {
				is(t, tx.Commit(), nil)
			}
			advance := func(by time.Duration) string {
				if log = nil; commits {
					postridertest.RunCommittedJobs(t, db.client, worker, postridertest.Options{Advance: by})
				} else {
					postridertest.RunJobs(t, db.client, tx, worker, postridertest.Options{Advance: by})
				}
				return strings.Join(log, " ")
			}
			equal(t, advance(0), "d1 a1 c1")
			equal(t, advance(20*time.Minute), "")
			equal(t, advance(2*time.Hour+50*time.Minute), "d1+ a2 c2 a3 b1 c3")
			if commits {
				tx = db.begin()
			}
			var states []string
			for _, each := range enqueued {
				job := db.job(tx, each.ID)
				states = append(states, fmt.Sprintf("%s %d %s%s", job.Status, job.Attempts, job.ErrorCode, []byte(job.Result)))
			}
			equal(t, states, []string{`completed 2 "a"`, `completed 0 "b"`, "failed 3 exception", `completed 0 "d"`, "pending 0 "})
			equal(t, column(t, tx, "SELECT name FROM effects ORDER BY id"), []string{"d", "a", "b"})
			is(t, tx.Rollback(), nil)
			equal(t, len(column(t, db, "SELECT name FROM effects")), map[bool]int{true: 3}[commits])
		})
	}
}

func TestRunJobsReportsAMissingHandlerAnErrorAndALoop(t *testing.T) {
	db := open(t)
	tx, worker := db.begin(), quietWorker()
	worker.Job("broken", returning(errBoom))
	worker.Job("loop", func(ctx context.Context, job *postrider.Attempt) error {
		_, err := db.client.Enqueue(ctx, tx, postrider.NewJob{Name: job.Name, Queue: job.Queue})
		return err
	})
	for name, said := range map[string]string{"misspelt": "no handler for the job misspelt", "broken": "boom", "loop": "after 5 attempts"} {
		db.enqueue(tx, postrider.NewJob{Name: name, Queue: name})
		_, err := db.client.RunJobs(ctx, tx, worker, postrider.RunOptions{Queues: []string{name}, StopOnError: true, MaxRuns: 5})
		equal(t, []any{name, strings.Contains(fmt.Sprint(err), said)}, []any{name, true})
	}
}

// transcript keeps what a helper reports to its test.
type transcript struct{ strings.Builder }

func (*transcript) Helper()                             {}
func (s *transcript) Logf(format string, args ...any)   { fmt.Fprintf(s, format, args...) }
func (s *transcript) Fatalf(format string, args ...any) { s.Logf(format, args...) }

func TestAWorkerServesTheQueueOfItsDefinitionOnTheTablesOfCreateTables(t *testing.T) {
	db := open(t)
	db.client.Schema, db.client.Prefix = "", "fresh_"
	var said transcript
	postridertest.CreateTables(&said, db.client)
	equal(t, strings.Contains(said.String(), "Applying step 007"), true)
	if db.dialect == postrider.MySQL { // This is what an interruption before the record of each step leaves.
		db.exec("DELETE FROM fresh_postrider_schema")
	}
	postridertest.CreateTables(t, db.client)
	db.exec("INSERT INTO fresh_postrider_schema (number, name) " +
		"VALUES (997, 'a >=0.4.0'), (998, 'b >=9.10.0'), (999, 'c >=9.9.0')")
	postridertest.CreateTables(&said, db.client)
	equal(t, strings.Contains(said.String(), "needs at least Postrider 9.10.0"), true)
	db.exec("DELETE FROM fresh_postrider_schema WHERE number > 997")
	postridertest.CreateTables(t, db.client)
	worker := quietWorker()
	wrap := postrider.Define[string]("a:b", postrider.JobOptions{Queue: "named_only_here"})
	wrap.Handle(worker, func(_ context.Context, job *postrider.Job[string]) error { return job.SetResult([]string{job.Payload}) })
	db.work(worker)
	var result []string
	is(t, db.waitForEnd(db.commit(wrap.New("<é>"))).DecodeResult(&result), nil)
	equal(t, result, []string{"<é>"})
}
