package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"postrider"
	"postrider/postriderpgx"
	"postrider/postridertest"
)

type sqlSaga = *postrider.Saga[*sql.Tx]

var trialSaga = postrider.DefineSaga[any, any]("trial")

// sagaTrial runs one saga in a transaction that is rolled back. A test can replace its function.
type sagaTrial struct {
	*database
	tx       *sql.Tx
	worker   *postrider.Worker
	function func(sqlSaga) (any, error)
	calls    []string
	reported []error
}

func newSagaTrial(t *testing.T) *sagaTrial {
	trial := &sagaTrial{database: open(t), worker: &postrider.Worker{ErrorLog: log.New(io.Discard, "", 0)}}
	trial.tx = trial.begin()
	trial.worker.OnError = func(_ context.Context, _ *postrider.Attempt, err error) { trial.reported = append(trial.reported, err) }
	postrider.HandleSaga(trial.worker, trial.client, trialSaga, func(saga sqlSaga, _ any) (any, error) { return trial.function(saga) })
	return trial
}

func (s *sagaTrial) run(key string, options postridertest.SagaOptions) (postrider.SagaRun, error) {
	return s.client.RunSaga(ctx, s.tx, s.worker, trialSaga.New(key, nil), options)
}

func (s *sagaTrial) step(saga sqlSaga, name string) error {
	note := func(label string) func(context.Context, string) error {
		return func(context.Context, string) error {
			s.calls = append(s.calls, label)
			return nil
		}
	}
	return saga.Step(name, note(name), note("undo "+name))
}

func (s *sagaTrial) expect(want string, got ...any) {
	s.t.Helper()
	if text := strings.TrimSpace(fmt.Sprintln(got...)); text != want {
		s.t.Fatalf("got %s, want %s", text, want)
	}
}

func (s *sagaTrial) isStuckWith(key, reason string) {
	s.t.Helper()
	run, err := s.run(key, postridertest.SagaOptions{})
	if run.StuckReason != "handler_failed" || err == nil || !strings.Contains(err.Error(), reason) {
		s.t.Fatalf("%s: the saga is %s %s, with the error %v", key, run.State, run.StuckReason, err)
	}
}

func TestASagaCannotSwallowItsSuspension(t *testing.T) {
	s := newSagaTrial(t)
	for key, after := range map[string]func(sqlSaga) (any, error){
		"returns": func(sqlSaga) (any, error) { return "done", nil },
		"refuses": func(sqlSaga) (any, error) { return nil, postrider.Refuse("no") },
		"panics":  func(sqlSaga) (any, error) { panic("c4n4ry") },
		"goes on": func(saga sqlSaga) (any, error) { return nil, s.step(saga, "b") },
		"recovers": func(saga sqlSaga) (any, error) {
			defer func() { _ = recover() }()
			for s.step(saga, "b") != nil {
				continue
			}
			return nil, nil
		},
	} {
		s.calls, s.function = nil, func(saga sqlSaga) (any, error) {
			is(t, s.step(saga, "a"), nil)
			_, _, err := postrider.Wait[bool](saga, "go", postrider.Forever)
			is(t, err, postrider.ErrSagaSuspended)
			return after(saga)
		}
		run, err := s.run(key, postridertest.SagaOptions{})
		s.expect(key+" waiting go [a] <nil>", key, run.State, run.WaitingFor, s.calls, err)
	}
}

func TestAMistakeStopsASagaAndUndoesNothing(t *testing.T) {
	s := newSagaTrial(t)
	for reason, mistake := range map[string]func(sqlSaga) error{
		"another goroutine": func(saga sqlSaga) error {
			ended := make(chan error)
			go func() { ended <- s.step(saga, "b") }()
			return <-ended
		},
		"panic: c4n4ry":   func(sqlSaga) error { panic("c4n4ry") },
		"30*time.Second":  func(saga sqlSaga) error { return saga.Call("b", postrider.Command{Type: "b", Timeout: 30}) },
		"needs an action": func(saga sqlSaga) error { return saga.Transaction("b", nil, nil) },
		"1 to 200 bytes":  func(saga sqlSaga) error { return saga.Sleep("a\x00", 0) },
		"does not fit the type int": func(saga sqlSaga) error {
			_, err := postrider.Call[int](saga, "b", postrider.Command{Type: "b"})
			return err
		},
	} {
		s.calls, s.function = nil, func(saga sqlSaga) (any, error) {
			if s.step(saga, "a") != nil || mistake(saga) != nil {
				return nil, postrider.Refuse("mistaken")
			}
			return nil, nil
		}
		s.isStuckWith(reason, reason)
		s.expect("[a]", s.calls)
	}
	s.expect("[]", column(t, s.tx, "SELECT note FROM "+s.tables+"saga_history WHERE note LIKE '%c4n4ry%'"))
}

func TestAStepThatPanicsIsRolledBackAndRetried(t *testing.T) {
	s, attempts := newSagaTrial(t), 0
	s.function = func(saga sqlSaga) (any, error) {
		return nil, saga.Transaction("a", func(ctx context.Context, tx *sql.Tx) error {
			_, err := tx.ExecContext(ctx, "INSERT INTO effects (name) VALUES ('a')")
			if attempts++; attempts == 1 {
				panic("c4n4ry")
			}
			return err
		}, nil)
	}
	run, err := s.run("1", postridertest.SagaOptions{})
	var panicked *postrider.PanicError
	s.expect("completed [a] <nil>", run.State, column(t, s.tx, "SELECT name FROM effects"), err)
	s.expect("1 true", len(run.Errors), len(s.reported) == 1 && errors.As(s.reported[0], &panicked))
	s.expect("[attempt 1: panic]", column(t, s.tx, "SELECT note FROM "+s.tables+"saga_history WHERE what = 'error'"))
}

func TestASagaKeepsLongNumbersAndTellsCodesApart(t *testing.T) {
	s := newSagaTrial(t)
	s.function = func(saga sqlSaga) (any, error) {
		typed, _ := postrider.Step(saga, "typed", func(context.Context, string) (uint64, error) { return 1<<64 - 1, nil }, nil)
		loose, _, _ := postrider.Wait[any](saga, "number", time.Hour)
		err := saga.Call("book", postrider.Command{Type: "book"})
		_, isNumber := loose.(json.Number)
		return []any{typed, loose, isNumber, errors.Is(err, postrider.Refuse("full")), errors.Is(err, postrider.Refuse("other"))}, nil
	}
	run, err := s.run("1", postridertest.SagaOptions{Signals: []postrider.NewSignal{{Name: "number", Value: 1<<53 + 1}},
		Replies: map[string]any{"book": postrider.Refuse("full")}})
	s.expect("[18446744073709551615,9007199254740993,true,true,false] 1 <nil>", string(run.Result), len(run.Commands), err)
}

func TestFailEachStepReachesEachKindOfStep(t *testing.T) {
	s, child := newSagaTrial(t), postrider.DefineSaga[int, int]("double")
	postrider.HandleSaga(s.worker, s.client, child, func(_ sqlSaga, input int) (int, error) { return 2 * input, nil })
	s.function = func(saga sqlSaga) (any, error) {
		if err := s.step(saga, "a"); err != nil {
			return nil, err
		} else if err := saga.Call("b", postrider.Command{Type: "b.do", Undo: "b.undo"}); err != nil {
			return nil, fmt.Errorf("booking: %w", err)
		}
		doubled, err := postrider.Child(saga, "c", child, 21)
		if err != nil {
			return nil, err
		}
		return doubled, errors.Join(saga.Pivot(), s.step(saga, "d"))
	}
	var runs []string
	postridertest.FailEachStep(t, s.client, s.tx, s.worker, func(key string) postrider.NewSaga { return trialSaga.New(key, nil) },
		func(run postrider.SagaRun) {
			runs = append(runs, fmt.Sprintf("%v %s%s %v", run.Failure, run.FailureCode, []byte(run.Result), run.Undone))
		})
	s.expect("{ } 42 []; {a refusal} injected []; {a error} retries_exhausted [a]; {b refusal} injected [a];"+
		" {b error} timeout [b a]; {c refusal} injected [b a]; {d error} 42 []", strings.Join(runs, "; "))
	_, err := s.run("1", postridertest.SagaOptions{Fail: postridertest.Failure{Step: "misspelt"}})
	is(t, err, postrider.ErrInvalid)
}

func TestCheckHistoriesFindsARenamedStepAndRunsNothing(t *testing.T) {
	s, name := newSagaTrial(t), "a"
	s.function = func(saga sqlSaga) (any, error) {
		return nil, errors.Join(s.step(saga, name), saga.Sleep("nap", time.Hour))
	}
	run, err := s.run("1", postridertest.SagaOptions{Advance: time.Minute})
	s.expect("waiting <nil>", run.State, err)
	postridertest.CheckHistories(t, s.client, s.tx, s.worker)
	name = "b"
	found, err := s.client.CheckHistories(ctx, s.tx, s.worker, postrider.HistoryOptions{})
	s.expect("1 <nil>", len(found), err)
	s.expect("1 definition_changed a [a]", found[0].Key, found[0].Reason, found[0].Step, s.calls)
}

func loadAndSleep[T any](value T) func(sqlSaga) (any, error) {
	return func(saga sqlSaga) (any, error) {
		_, err := postrider.Step(saga, "a", func(context.Context, string) ([]T, error) { return []T{value}, nil }, nil)
		return nil, errors.Join(err, saga.Sleep("nap", time.Hour))
	}
}

func TestAStoredResultCanGainOrLoseFieldsButNotBoth(t *testing.T) {
	type tagged struct {
		Lines int `json:"Items"`
	}
	s := newSagaTrial(t)
	s.function = loadAndSleep(struct{ ID, Items int }{1, 3})
	run, err := s.run("1", postridertest.SagaOptions{Advance: time.Minute})
	s.expect("waiting <nil>", run.State, err)
	s.function = loadAndSleep(tagged{})
	postridertest.CheckHistories(t, s.client, s.tx, s.worker)
	s.function = loadAndSleep(struct{ ID, Items, More int }{})
	postridertest.CheckHistories(t, s.client, s.tx, s.worker)
	s.function = loadAndSleep(struct{ ID, Lines int }{})
	s.isStuckWith("1", "lacks the field Lines")
}

// deployWith registers a saga that reads its input and a child's result as a T.
func deployWith[T any](s *sagaTrial) {
	s.worker = &postrider.Worker{ErrorLog: s.worker.ErrorLog}
	postrider.HandleSaga(s.worker, s.client, postrider.DefineSaga[any, any]("quote"), func(sqlSaga, any) (any, error) {
		return map[string]any{"ID": 1, "Channel": "web"}, nil
	})
	postrider.HandleSaga(s.worker, s.client, postrider.DefineSaga[T, any]("trial"), func(saga sqlSaga, _ T) (any, error) {
		_, err := postrider.Child(saga, "quote", postrider.DefineSaga[any, T]("quote"), nil)
		return nil, errors.Join(err, saga.Sleep("nap", time.Hour))
	})
}

func TestFieldsThatASagaHasNeverKnownAreNotTakenForARename(t *testing.T) {
	s := newSagaTrial(t)
	deployWith[struct{ ID, Items int }](s)
	for key, input := range map[string]any{"extra": map[string]any{"ID": 1, "Channel": "web"},
		"renamed": map[string]any{"ID": 1, "Items": 3, "Channel": "web"}} {
		run, err := s.client.RunSaga(ctx, s.tx, s.worker, trialSaga.New(key, input), postridertest.SagaOptions{Advance: time.Minute})
		s.expect("waiting <nil>", run.State, err)
	}
	postridertest.CheckHistories(t, s.client, s.tx, s.worker)
	deployWith[struct{ ID, Lines int }](s)
	found, err := s.client.CheckHistories(ctx, s.tx, s.worker, postrider.HistoryOptions{})
	s.expect("1 <nil>", len(found), err)
	s.expect("renamed handler_failed", found[0].Key, found[0].Reason)
}

func TestCheckHistoriesCoversChildrenNamesAndQueues(t *testing.T) {
	s := newSagaTrial(t)
	deploy := func(name, step, queue string) *postrider.Worker {
		worker, room := &postrider.Worker{}, postrider.DefineSaga[int, any]("room", postrider.SagaOptions{Queue: queue})
		postrider.HandleSaga(worker, s.client, room, func(saga sqlSaga, _ int) (any, error) { return nil, s.step(saga, step) })
		postrider.HandleSaga(worker, s.client, postrider.DefineSaga[any, any](name), func(saga sqlSaga, _ any) (any, error) {
			_, err := postrider.Child(saga, "a", room, 1)
			return nil, errors.Join(err, saga.Sleep("nap", time.Hour))
		})
		return worker
	}
	found := func(worker *postrider.Worker, options postrider.HistoryOptions) (reasons []string) {
		mismatches, err := s.client.CheckHistories(ctx, s.tx, worker, options)
		is(t, err, nil)
		for _, each := range mismatches {
			reasons = append(reasons, each.Saga+" "+each.Reason)
		}
		return reasons
	}
	s.worker = deploy("trial", "book", "rooms")
	_, err := s.run("1", postridertest.SagaOptions{Advance: time.Minute})
	none := postrider.HistoryOptions{}
	s.expect("[] <nil>", found(s.worker, none), err)
	s.expect("[room definition_changed]", found(deploy("trial", "reserve", "rooms"), none))
	s.expect("[trial unknown_saga room unserved_queue]", found(deploy("order", "book", "hotels"), none))
	s.expect("[]", found(deploy("order", "book", "hotels"), postrider.HistoryOptions{Ignore: []string{"trial"}, Queues: []string{"rooms"}}))
}

func TestOnlyADefinitionWithAVersionGivesItToItsSagas(t *testing.T) {
	s := newSagaTrial(t)
	for _, version := range []int{0, 2} {
		saga := postrider.DefineSaga[int, int]("versioned", postrider.SagaOptions{Version: version}).New(fmt.Sprint(version), 1)
		_, err := s.client.StartSaga(ctx, s.tx, saga)
		is(t, err, nil)
		info, err := s.client.GetSaga(ctx, s.tx, saga.SagaRef)
		s.expect(fmt.Sprint(version, " <nil>"), info.Version, err)
	}
}

func TestAnUnexportedFieldStopsAStepInsteadOfBeingLost(t *testing.T) {
	type receipt struct{ id string }
	s := newSagaTrial(t)
	s.function = func(saga sqlSaga) (any, error) {
		if saga.Key == "result" {
			return postrider.Step(saga, "a", func(context.Context, string) (receipt, error) { return receipt{"1"}, nil }, nil)
		}
		return postrider.StepWith(saga, "a", receipt{"1"}, func(context.Context, string, receipt) (any, error) {
			s.calls = append(s.calls, "a")
			return nil, nil
		}, nil)
	}
	run, _ := s.run("result", postridertest.SagaOptions{})
	s.isStuckWith("input", "invalid input")
	s.expect("invalid_result []", run.StuckReason, s.calls)
}

func TestAStepsOwnTimeoutUsesAnAttemptAlthoughPgxClosesTheConnection(t *testing.T) {
	if open(t).dialect != postrider.Postgres {
		t.Skip("pgx needs PostgreSQL")
	}
	pool, err := pgxpool.New(ctx, os.Getenv("ACTOR_STORE"))
	is(t, err, nil)
	defer pool.Close()
	client, worker := named(postrider.NewClient(postriderpgx.New(pool))), &postrider.Worker{ErrorLog: log.New(io.Discard, "", 0)}
	slow, attempts := postrider.DefineSaga[any, any]("slow"), 0
	postrider.HandleSaga(worker, client, slow, func(saga *postrider.Saga[pgx.Tx], _ any) (any, error) {
		return nil, saga.Transaction("a", func(ctx context.Context, tx pgx.Tx) error {
			attempts++
			brief, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
			defer cancel()
			_, err := tx.Exec(brief, "SELECT pg_sleep(2)")
			return err
		}, nil, postrider.StepOptions{RetryDelays: []time.Duration{0}})
	})
	key := time.Now().String()
	is(t, client.InTransaction(ctx, func(tx pgx.Tx) error {
		_, err := client.StartSaga(ctx, tx, slow.New(key, nil))
		return err
	}), nil)
	postridertest.RunCommittedJobs(t, client, worker, postridertest.Options{Advance: time.Minute, MaxRuns: 10})
	is(t, client.InTransaction(ctx, func(tx pgx.Tx) error {
		info, err := client.GetSaga(ctx, tx, slow.Ref(key))
		if err == nil && (info.FailureCode != "retries_exhausted" || attempts != 2) {
			t.Errorf("after %d attempts, the saga is %+v", attempts, info)
		}
		return err
	}), nil)
}

func TestAStepThatEndsItsGoroutineUsesAnAttempt(t *testing.T) {
	s, calls := newSagaTrial(t), 0
	s.function = func(saga sqlSaga) (any, error) {
		is(t, s.step(saga, "a"), nil)
		return nil, saga.Transaction("b", func(context.Context, *sql.Tx) error {
			calls++
			runtime.Goexit()
			return nil
		}, nil, postrider.StepOptions{RetryDelays: []time.Duration{}})
	}
	_, err := s.client.StartSaga(ctx, s.tx, trialSaga.New("1", nil))
	is(t, err, nil)
	saga, ended := trialSaga.Ref("1"), make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = s.worker.Call(ctx, postrider.NewJob{Name: "saga.trial", Payload: map[string]string{"id": saga.ID()}},
			postrider.CallOptions{Tx: s.tx})
	}()
	<-ended
	run, err := s.run("1", postridertest.SagaOptions{})
	s.expect("compensated 1 [a undo a] <nil>", run.State, calls, s.calls, err)
}
