// Command saga_actor is the Go client behind the cases of tests/features/sagas/code, whose README describes it.
package main

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"gorm.io/gorm"

	"actor/stores"
	"postrider"
	"postrider/postridergorm"
	"postrider/postriderpgx"
)

type object = map[string]any

var errCanary, errRollback = errors.New("c4n4ry"), errors.New("rollback")

// ask ends the process after an error, which must not pass for the outcome of a step.
func ask(question object, answer any) {
	suite, err := net.Dial("tcp", "127.0.0.1:"+os.Getenv("ACTOR_PORT"))
	check(err)
	defer suite.Close()
	check(json.NewEncoder(suite).Encode(question))
	decoder := json.NewDecoder(suite)
	decoder.UseNumber()
	check(decoder.Decode(answer))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type operation struct {
	Op, Name, Command, Code, Catch string
	Undo, Payload, Input           any
	Test                           *operation
	Then, Else                     []operation
	Signals                        []string
	Inputs                         []any
	Ms                             int64
	TimeoutMs                      *int64  `json:"timeout_ms"`
	RetryMs                        []int64 `json:"retry_ms"`
	UndoRetryMs                    []int64 `json:"undo_retry_ms"`
}

func durations(milliseconds ...int64) []time.Duration {
	result := []time.Duration{}
	for _, each := range milliseconds {
		result = append(result, time.Duration(each)*time.Millisecond)
	}
	return result
}

type actor[Tx any] struct {
	client *postrider.Client[Tx]
	flow   postrider.SagaDefinition[any, []any]
	// tenant is set in a copy of the actor, because Go has no ambient context.
	tenant string
}

func (a actor[Tx]) act(ctx context.Context, saga *postrider.Saga[Tx], label string, key, input, result any, execute func(string) error) (any, error) {
	var answer struct {
		Then  string
		Value any
	}
	step := postrider.StepFrom(ctx)
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		ask(object{"ask": "act", "key": saga.Key, "label": label, "idempotency_key": key, "input": input, "result": result,
			"tenant": a.tenant, "attempt": step.Attempt, "is_retry": step.IsRetry}, &answer)
	}()
	select {
	case <-answered:
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return nil, ctx.Err()
		}
		<-answered
	}
	switch answer.Then {
	case "refuse":
		return nil, postrider.Refuse(answer.Value.(string))
	case "fail":
		return nil, postrider.Fail(answer.Value.(string), "")
	case "error":
		return nil, errCanary
	case "not_json":
		return func() {}, nil
	case "commit":
		return nil, execute("COMMIT")
	case "sql":
		for _, statement := range strings.Split(answer.Value.(string), "\n") {
			if err := execute(statement); err != nil {
				return nil, err
			}
		}
		return nil, nil
	case "block":
		milliseconds, _ := answer.Value.(json.Number).Int64()
		time.Sleep(durations(milliseconds)[0])
	case "nest":
		return nil, saga.Sleep("inner", 0)
	}
	return answer.Value, nil
}

func (a actor[Tx]) change(ctx context.Context, tx Tx, saga *postrider.Saga[Tx], label string, input, result any) (any, error) {
	db, insert := a.client.Driver(), "INSERT INTO effects (saga_key, label) VALUES (?, ?)"
	if db.Dialect == postrider.Postgres {
		insert = "INSERT INTO effects (saga_key, label) VALUES ($1, $2)"
	}
	if _, err := db.Query(ctx, tx, insert, saga.Key, label); err != nil {
		return nil, err
	}
	event := postrider.NewEvent{Type: "effect.done", Payload: object{"key": saga.Key, "label": label}}
	if _, err := a.client.Emit(ctx, tx, event); err != nil {
		return nil, err
	}
	return a.act(ctx, saga, label, nil, input, result, func(statement string) error {
		_, err := db.Query(ctx, tx, statement)
		return err
	})
}

// takeStep calls `with` if the operation has an input, and otherwise `without`.
func takeStep[Tx, Given, Result any](saga *postrider.Saga[Tx], op operation, options postrider.StepOptions,
	act func(ctx context.Context, given Given, label string, input, result any) (any, error),
	without func(*postrider.Saga[Tx], string, func(context.Context, Given) (any, error),
		func(context.Context, Given, Result) error, ...postrider.StepOptions) (any, error),
	with func(*postrider.Saga[Tx], string, any, func(context.Context, Given, any) (any, error),
		func(context.Context, Given, any, Result) error, ...postrider.StepOptions) (any, error)) (any, error) {
	action := func(ctx context.Context, given Given, input any) (any, error) {
		return act(ctx, given, op.Name, input, nil)
	}
	undo := func(ctx context.Context, given Given, input any, result Result) error {
		_, err := act(ctx, given, "undo "+op.Name, input, result)
		return err
	}
	plainUndo := func(ctx context.Context, given Given, result Result) error { return undo(ctx, given, nil, result) }
	if op.Undo != true {
		undo, plainUndo = nil, nil
	}
	if op.Input != nil {
		return with(saga, op.Name, op.Input, action, undo, options)
	}
	return without(saga, op.Name, func(ctx context.Context, given Given) (any, error) { return action(ctx, given, nil) }, plainUndo, options)
}

func (a actor[Tx]) transaction(saga *postrider.Saga[Tx], op operation, options postrider.StepOptions) (any, error) {
	return takeStep(saga, op, options, func(ctx context.Context, tx Tx, label string, input, result any) (any, error) {
		return a.change(ctx, tx, saga, label, input, result)
	}, postrider.Transaction[Tx, any], postrider.TransactionWith[Tx, any, any])
}

func (a actor[Tx]) step(saga *postrider.Saga[Tx], op operation, options postrider.StepOptions) (any, error) {
	return takeStep(saga, op, options, func(ctx context.Context, key, label string, input, result any) (any, error) {
		return a.act(ctx, saga, label, key, input, result, nil)
	}, postrider.Step[Tx, any], postrider.StepWith[Tx, any, any])
}

func (a actor[Tx]) perform(saga *postrider.Saga[Tx], op operation) (any, error) {
	options := postrider.StepOptions{RetryDelays: durations(op.RetryMs...), UndoRetryDelays: durations(op.UndoRetryMs...)}
	timeout := postrider.Forever
	if op.TimeoutMs != nil {
		timeout = durations(*op.TimeoutMs)[0]
	}
	switch op.Op {
	case "transaction":
		return a.transaction(saga, op, options)
	case "step":
		if op.TimeoutMs != nil {
			options.Timeout = timeout
		}
		return a.step(saga, op, options)
	case "tenant":
		a.tenant = op.Name
		return a.follow(saga, op.Then)
	case "if":
		if result, err := a.perform(saga, *op.Test); err != nil {
			return nil, err
		} else if result == true {
			return a.follow(saga, op.Then)
		}
		return a.follow(saga, op.Else)
	case "patched":
		return saga.Patched(op.Name)
	case "deprecate":
		return nil, saga.DeprecatePatch(op.Name)
	case "call":
		command := postrider.Command{Type: op.Command, Payload: op.Payload}
		if command.Undo, _ = op.Undo.(string); op.TimeoutMs != nil {
			command.Timeout = max(timeout, time.Millisecond)
		}
		return postrider.Call[any](saga, op.Name, command, options)
	case "sleep":
		return nil, saga.Sleep(op.Name, durations(op.Ms)[0])
	case "wait":
		signal, err := saga.WaitAny(op.Name, op.Signals, timeout)
		if signal == nil {
			return nil, err
		}
		return []any{signal.Name, signal.Value}, nil
	case "pivot":
		return nil, saga.Pivot()
	case "map":
		return postrider.Map(saga, op.Name, a.flow, op.Inputs)
	case "refuse":
		return nil, postrider.Refuse(op.Code)
	}
	return nil, errCanary
}

func (a actor[Tx]) function(saga *postrider.Saga[Tx], input any) ([]any, error) {
	var script []operation
	ask(object{"ask": "script", "version": saga.Version, "release": json.Number(os.Getenv("ACTOR_RELEASE")), "input": input}, &script)
	return a.follow(saga, script)
}

func (a actor[Tx]) follow(saga *postrider.Saga[Tx], script []operation) ([]any, error) {
	results := []any{}
	for _, op := range script {
		var refused *postrider.StepError
		if result, err := a.perform(saga, op); err == nil {
			results = append(results, result)
		} else if op.Catch == "refusal" && errors.As(err, &refused) {
			results = append(results, object{"caught": refused.Code})
		} else if op.Catch == "failure" && errors.As(err, &refused) {
			results = append(results, []string{refused.ErrorType, refused.ErrorMessage})
		} else if op.Catch != "everything" {
			return nil, err
		}
	}
	return results, nil
}

func (a actor[Tx]) chain(ctx context.Context, tx Tx, attempt *postrider.Attempt) error {
	var next struct {
		Key     string
		Replace bool
	}
	check(attempt.Decode(&next))
	_, err := a.client.Enqueue(ctx, tx, postrider.NewJob{Name: "chain", UniqueKey: next.Key, Replace: next.Replace, Delay: time.Hour})
	return err
}

func (a actor[Tx]) work(ctx context.Context) error {
	version, err := strconv.Atoi(os.Getenv("ACTOR_VERSION"))
	check(err)
	worker := &postrider.Worker{Store: os.Getenv("ACTOR_STORE"), Schema: a.client.Schema, Prefix: a.client.Prefix}
	a.flow = postrider.DefineSaga[any, []any]("flow", postrider.SagaOptions{Version: version, Announce: true})
	placed := postrider.DefineSaga[any, []any]("placed", postrider.SagaOptions{Version: version, Queue: "elsewhere"})
	postrider.HandleSaga(worker, a.client, a.flow, a.function)
	postrider.HandleSaga(worker, a.client, placed, a.function)
	timed := postrider.DefineSaga[any, []any]("timed", postrider.SagaOptions{Announce: true, Deadline: time.Hour})
	postrider.HandleSaga(worker, a.client, timed, a.function)
	worker.Job("chain", a.client.Inbox(a.chain))
	if queue := os.Getenv("ACTOR_QUEUE"); queue != "" {
		return worker.Work(ctx, queue)
	}
	return worker.Work(ctx)
}

type request struct {
	postrider.SagaFilter
	Ms                         int64
	Op, Saga, Key, Queue, Name string
	Input, Value               json.RawMessage
	IdempotencyKey             string `json:"idempotency_key"`
	Rollback                   bool
	Version                    int
}

func (a actor[Tx]) respond(ctx context.Context, tx Tx, r request) (any, error) {
	saga := postrider.SagaRef{Name: r.Saga, Key: r.Key, Queue: r.Queue}
	switch r.Op {
	case "start":
		return a.client.StartSaga(ctx, tx, postrider.NewSaga{SagaRef: saga, Input: r.Input, Version: r.Version})
	case "signal":
		return a.client.TrySignalSaga(ctx, tx, saga, postrider.NewSignal{Name: r.Name, Value: r.Value, IdempotencyKey: r.IdempotencyKey})
	case "list":
		filter, keys := r.SagaFilter, []string{}
		filter.Name = r.Saga
		page, err := a.client.ListSagas(ctx, tx, filter)
		for _, each := range page.Sagas {
			keys = append(keys, each.Key)
		}
		return object{"keys": keys, "next": page.Next}, err
	case "cancel":
		return a.client.TryCancelSaga(ctx, tx, saga)
	}
	info, err := a.client.GetSaga(ctx, tx, saga)
	if errors.Is(err, postrider.ErrSagaNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return object{"state": info.State, "result": info.Result, "failure_code": info.FailureCode,
		"stuck_reason": info.StuckReason, "version": info.Version}, nil
}

func (a actor[Tx]) waitFor(ctx context.Context, r request) any {
	ctx, cancel := context.WithTimeout(ctx, durations(r.Ms)[0])
	defer cancel()
	info, err := a.client.WaitForSaga(ctx, postrider.SagaRef{Name: r.Saga, Key: r.Key})
	switch {
	case errors.Is(err, postrider.ErrSagaFailed):
		return info.State
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, postrider.ErrSagaNotFound):
		return "not_found"
	}
	check(err)
	return info.Result
}

func (a actor[Tx]) serveRequests(ctx context.Context) error {
	for input := json.NewDecoder(os.Stdin); ; {
		var next request
		if err := input.Decode(&next); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if next.Op == "wait" {
			check(json.NewEncoder(os.Stdout).Encode(object{"result": a.waitFor(ctx, next)}))
			continue
		}
		var response object
		if err := a.client.InTransaction(ctx, func(tx Tx) error {
			result, err := a.respond(ctx, tx, next)
			if response = (object{"result": result}); errors.Is(err, postrider.ErrInvalid) {
				response, err = object{"error": "invalid"}, nil // This commits, to show that nothing was written.
			} else if errors.Is(err, postrider.ErrKeyReused) {
				response, err = object{"error": "key_reused"}, nil
			}
			if err == nil && next.Rollback {
				return errRollback
			}
			return err
		}); err != nil && err != errRollback {
			return err
		}
		check(json.NewEncoder(os.Stdout).Encode(response))
	}
}

func disturb(fault, moment string) error {
	if fault == "crash_"+moment {
		check(syscall.Kill(os.Getpid(), syscall.SIGKILL))
		time.Sleep(time.Minute)
	} else if fault == "error_"+moment {
		return driver.ErrBadConn
	}
	return nil
}

func serve[Tx any](ctx context.Context, db postrider.Driver[Tx]) error {
	if inTransaction := db.InTransaction; os.Getenv("ACTOR_COMMITS") != "" {
		db.InTransaction = func(ctx context.Context, body func(Tx) error) error {
			var fault string
			if err := inTransaction(ctx, func(tx Tx) error {
				if err := body(tx); err != nil {
					return err
				}
				ask(object{"ask": "commit"}, &fault)
				return disturb(fault, "before")
			}); err != nil {
				return err
			}
			return disturb(fault, "after")
		}
	}
	a := actor[Tx]{client: postrider.NewClient(db)}
	a.client.Schema, a.client.Prefix = os.Getenv("ACTOR_SCHEMA"), os.Getenv("ACTOR_PREFIX")
	if os.Args[1] == "work" {
		return a.work(ctx)
	}
	return a.serveRequests(ctx)
}

func run(ctx context.Context) error {
	store, err := url.Parse(os.Getenv("ACTOR_STORE"))
	check(err)
	if os.Args[2] == "pgx" {
		if os.Getenv("ACTOR_POOLER") != "" {
			store.RawQuery = "default_query_exec_mode=exec"
		}
		pool, err := pgxpool.New(ctx, store.String())
		check(err)
		return serve[pgx.Tx](ctx, postriderpgx.New(pool))
	}
	db, dialect, err := stores.Open(store)
	check(err)
	if os.Args[2] != "gorm" {
		return serve(ctx, postrider.SQL(db, dialect))
	}
	orm, err := stores.Gorm(db, dialect, &gorm.Config{})
	check(err)
	ormDriver, err := postridergorm.New(orm)
	check(err)
	return serve(ctx, ormDriver)
}

func main() { check(run(context.Background())) }
