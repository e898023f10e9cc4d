package howto

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	_ "github.com/mattn/go-sqlite3"

	"postrider"
	"postrider/postridertest"
)

var ctx = context.Background()

// [handler]
func TestAMailIsSent(t *testing.T) {
	run := postridertest.Call(t, &worker, SendMail.New(Mail{To: "ada@example.org"}))
	if run.Err != nil || string(run.Result) != `{"sent_to":"ada@example.org"}` {
		t.Fatalf("%+v", run)
	}
}

// [handler]

func TestABadAddressIsNotRetried(t *testing.T) {
	run := postridertest.Call(t, &worker, SendMail.New(Mail{To: "ada"}), postridertest.Attempt{Number: 2})
	if run.Outcome != postrider.OutcomeFail {
		t.Fatalf("%+v", run)
	}
}

// [run-jobs]
func begin(t *testing.T) *sql.Tx {
	db, err := sql.Open("sqlite3", filepath.Join(t.TempDir(), "test.db"))
	check(t, err)
	client = postrider.NewClient(postrider.SQL(db, postrider.SQLite))
	postridertest.CreateTables(t, client)
	tx, err := db.Begin()
	check(t, err)
	t.Cleanup(func() { tx.Rollback(); db.Close() })
	return tx
}

func TestAMailIsGivenUpAfterEightAttempts(t *testing.T) {
	tx := begin(t)
	id, err := client.Enqueue(ctx, tx, SendMail.New(Mail{To: "ada@down.example"}))
	check(t, err)

	runs := postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{Advance: time.Hour})
	job, err := client.GetJob(ctx, tx, id)
	check(t, err)
	if len(runs) != 8 || job.Status != postrider.JobFailed {
		t.Fatalf("the job is %s after %d attempts", job.Status, len(runs))
	}
}

// [run-jobs]

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expect(t *testing.T, want string, got ...any) {
	t.Helper()
	if text := fmt.Sprintln(got...); text != want+"\n" {
		t.Fatalf("got %s, want %s", text, want)
	}
}

func TestAReminderIsPostponedAndDropped(t *testing.T) {
	tx := begin(t)
	id, err := remindTomorrow(ctx, tx, "ada@example.org")
	check(t, err)
	isPostponed, err := postponeReminder(ctx, tx, id)
	check(t, err)
	early := postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{Advance: 48 * time.Hour})
	isDropped, err := dropReminder(ctx, tx, id)
	check(t, err)
	late := postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{Advance: 1000 * time.Hour})
	expect(t, "true 0 true 0", isPostponed, len(early), isDropped, len(late))
}

func TestACodeHasAnExpiry(t *testing.T) {
	tx := begin(t)
	check(t, requestCode(ctx, tx, 17))
	var job string
	check(t, tx.QueryRow("SELECT job FROM outbox_deliveries WHERE expires_at > available_at").Scan(&job))
	expect(t, "send_code", job)
}

func TestOnlyTheLatestCartAndTheFirstRequestAreExported(t *testing.T) {
	tx := begin(t)
	copied = nil
	check(t, cartChanged(ctx, tx, 1, []int{1}))
	check(t, cartChanged(ctx, tx, 1, []int{2, 3}))
	first, err := requestExport(ctx, tx, 1, []int{4})
	check(t, err)
	second, err := requestExport(ctx, tx, 1, []int{5})
	check(t, err)
	postridertest.RunJobs(t, client, tx, &worker, postridertest.Options{Advance: time.Minute})
	postridertest.Call(t, &worker, Export.New([]int{6, 7}), postridertest.Attempt{Checkpoint: "1"})
	expect(t, "true false [4 2 3 7]", first, second, copied)
}

func TestSchedules(t *testing.T) {
	tx := begin(t)
	check(t, subscribe(ctx, tx, 1, "ada@example.org", "Europe/London"))
	wasSubscribed, err := unsubscribe(ctx, tx, 1)
	check(t, err)
	expect(t, "true done", wasSubscribed, postridertest.Call(t, &worker, Report.New(struct{}{})).Outcome)
}

func TestAJobThatFailsAfterItsClaimPaysOnce(t *testing.T) {
	tx := begin(t)
	_, err := tx.Exec("CREATE TABLE payments (order_id integer)")
	check(t, err)
	_, err = client.Enqueue(ctx, tx, Charge.New(7))
	check(t, err)
	check(t, tx.Commit())
	var crashing postrider.Worker
	Charge.Handle(&crashing, func(ctx context.Context, job *postrider.Job[int]) error {
		if err := charge(ctx, job); err != nil || job.Number > 1 {
			return err
		}
		return postrider.Retry("crashed", "", time.Second)
	})
	runs := postridertest.RunCommittedJobs(t, client, &crashing, postridertest.Options{Advance: time.Hour})
	var payments int
	check(t, client.InTransaction(ctx, func(tx *sql.Tx) error {
		return tx.QueryRow("SELECT count(*) FROM payments").Scan(&payments)
	}))
	expect(t, "2 1", len(runs), payments)
}

func TestRiversFirstProgramRunsInAWorker(t *testing.T) {
	var store string
	tx := begin(t)
	check(t, tx.QueryRow("SELECT 'sqlite:' || file FROM pragma_database_list WHERE name = 'main'").Scan(&store))
	id, err := insert(ctx, tx)
	check(t, err)
	check(t, tx.Commit())
	check(t, client.Migrate(ctx, store))
	working, stop := context.WithTimeout(ctx, 2*time.Minute)
	ended := make(chan error)
	go func() { ended <- work(working, store) }()
	job, err := client.WaitForJob(working, id)
	stop()
	check(t, <-ended)
	check(t, err)
	expect(t, `["bear","tiger","whale"]`, string(job.Result))
}
