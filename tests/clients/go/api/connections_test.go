package api

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"postrider"
	"postrider/postridertest"
)

func TestAStoreCanBeTheConnectionStringOfADriver(t *testing.T) {
	folder := t.TempDir()
	program, seen := filepath.Join(folder, "program"), filepath.Join(folder, "seen")
	is(t, os.WriteFile(program, []byte(`printf %s "$POSTRIDER_STORE" >`+seen), 0o600), nil)
	t.Setenv("POSTRIDER", "sh "+program)
	client := postrider.NewClient(postrider.SQL(nil, postrider.Postgres))
	for given, want := range map[string]string{
		`host=db user = app password='a \'b\' @' TimeZone=UTC`: "postgresql:///?TimeZone=UTC&host=db&password=a%20%27b%27%20%40&user=app",
		"app:p@ss/:@tcp(db:3307)/shop?timeout=5s&tls=true":     "mysql://app:p%40ss%2F%3A@db:3307/shop?tls=true",
		"app@unix(/run/my.sock)/shop":                          "mysql://app@localhost/shop?socket=%2Frun%2Fmy.sock",
		"app@/shop":                                            "mysql://app@127.0.0.1/shop",
		"file:data/app.db?_busy_timeout=5":                     "sqlite:data/app.db",
		"/var/app.db":                                          "sqlite:/var/app.db",
		"postgres://app:${PASSWORD}@db/shop":                   "postgres://app:${PASSWORD}@db/shop",
	} {
		is(t, client.Migrate(ctx, given), nil)
		got, _ := os.ReadFile(seen)
		equal(t, string(got), want)
	}
	err := client.Migrate(ctx, "password='"+secret)
	is(t, err, postrider.ErrInvalid)
	equal(t, strings.Contains(err.Error(), secret), false)
}

func TestTheProgramConnectsWithTheConnectionStringOfADriver(t *testing.T) {
	db := open(t)
	store, _ := url.Parse(os.Getenv("ACTOR_STORE"))
	is(t, db.client.Migrate(ctx, map[postrider.Dialect]string{
		postrider.Postgres: fmt.Sprintf("host=%s port=%s user=%s password='a b' dbname=%s sslmode=disable TimeZone=Asia/Tokyo",
			store.Hostname(), store.Port(), store.User, store.Path[1:]),
		postrider.MySQL:  fmt.Sprintf("%s@tcp(%s)%s?charset=utf8mb4&parseTime=True&loc=Local", store.User, store.Host, store.Path),
		postrider.SQLite: "file:" + store.Path + "?_busy_timeout=5",
	}[db.dialect]), nil)
}

func TestADelayThatHasPassedMeansNow(t *testing.T) {
	db := open(t)
	tx, worker, late := db.begin(), quietWorker(), postrider.NewJob{Name: "a", Delay: -time.Hour}
	worker.Job("a", returning(nil))
	db.enqueue(tx, late)
	_, err := db.client.EnqueueMany(ctx, tx, []postrider.NewJob{late})
	is(t, err, nil)
	equal(t, len(postridertest.RunJobs(t, db.client, tx, worker)), 2)
}

func TestACommitThatFailsCompletesNothingAndADuplicateSaysThatItsResultIsLost(t *testing.T) {
	db := open(t)
	if db.dialect != postrider.Postgres {
		t.Skip("it needs a deferred constraint")
	}
	worker := quietWorker()
	worker.Job("a", db.client.Inbox(func(_ context.Context, tx *sql.Tx, job *postrider.Attempt) error {
		_, err := tx.Exec(fmt.Sprintf("CREATE TEMP TABLE twice (n int UNIQUE DEFERRABLE INITIALLY DEFERRED) ON COMMIT DROP;"+
			" INSERT INTO twice VALUES (1), (%d)", job.Number))
		is(t, err, nil)
		return job.SetResult(7)
	}))
	for i, want := range []string{"retry exception ", "done  7", "done result_not_json "} {
		run := postridertest.Call(t, worker, postrider.NewJob{Name: "a"}, postridertest.Attempt{Number: i + 1, JobID: "1"})
		equal(t, fmt.Sprintf("%s %s %s", run.Outcome, run.Code, []byte(run.Result)), want)
	}
}

func TestATenantsSearchPathCannotSendWorkWhereNoWorkerLooks(t *testing.T) {
	db := open(t)
	if db.dialect != postrider.Postgres {
		t.Skip("it has no search path")
	}
	client := func(schema string) *postrider.Client[*sql.Tx] {
		client := postrider.NewClient(postrider.SQL(db.DB, db.dialect))
		client.Schema, client.Prefix = schema, "t_"
		return client
	}
	job, event, plain := postrider.NewJob{Name: "a"}, postrider.NewEvent{Type: "a"}, client("")
	asTenant := func(write func(*sql.Tx) (any, error)) error {
		return plain.InTransaction(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec("SET LOCAL search_path = acme, public")
			is(t, err, nil)
			_, err = write(tx)
			return err
		})
	}
	writes := []func(*sql.Tx) (any, error){
		func(tx *sql.Tx) (any, error) { return plain.Enqueue(ctx, tx, job) },
		func(tx *sql.Tx) (any, error) { return plain.EnqueueMany(ctx, tx, []postrider.NewJob{job}) },
		func(tx *sql.Tx) (any, error) { return plain.Emit(ctx, tx, event) },
		func(tx *sql.Tx) (any, error) { return plain.EmitMany(ctx, tx, []postrider.NewEvent{event}) },
		func(tx *sql.Tx) (any, error) {
			return plain.StartSaga(ctx, tx, postrider.DefineSaga[int, int]("a").New("1", 1))
		},
		func(tx *sql.Tx) (any, error) {
			return nil, plain.SetSchedule(ctx, tx, postrider.Schedule{Cron: "@daily", Job: job})
		},
	}
	db.exec("CREATE SCHEMA acme")
	postridertest.CreateTables(t, client("public"))
	for _, write := range writes {
		is(t, asTenant(write), nil)
	}
	postridertest.CreateTables(t, client("acme"))
	for i, write := range writes {
		equal(t, []any{i, strings.Contains(fmt.Sprint(asTenant(write)), "set Client.Schema")}, []any{i, true})
	}
	is(t, asTenant(func(tx *sql.Tx) (any, error) { return client("public").Enqueue(ctx, tx, job) }), nil)
	equal(t, column(t, db, "SELECT count(*) FROM public.t_outbox_deliveries"), []string{"4"})
}
