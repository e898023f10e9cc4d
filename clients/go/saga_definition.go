package postrider

import (
	"context"
	"fmt"
	"math"
	"time"
)

// SagaOptions has the settings of a saga. A field with the zero value has its default.
type SagaOptions struct {
	// Version is given to each saga that is started with the definition; see Saga.Version. If it is not
	// set, the saga's first worker decides, and a worker's own version is 1.
	Version int
	// Queue is the queue of the saga's jobs. By default it is the one on which the saga was started.
	Queue string
	// Announce makes the saga write the events saga.NAME.completed, .compensated, .cancelled,
	// .abandoned and .stuck. Like all events, they need a route.
	Announce bool
	// Deadline is the time after which a saga is compensated, or is only reported if it has passed its
	// pivot. By default there is none.
	Deadline time.Duration
}

// SagaDefinition ties the name of a saga to the types of its input and its result. The function can
// be in another program, and in another language.
//
// If In has the method Validate() error, the input is validated before it is written and before the
// first step.
type SagaDefinition[In, Out any] struct {
	name    string
	options SagaOptions
	version int // is 0 unless the options have named one
}

// DefineSaga returns the definition of a saga. Like Define, it panics if the name, an option or a
// type is invalid. The name has 1 to 59 letters, digits, _, . or -.
//
//	var PlaceOrder = postrider.DefineSaga[Order, Receipt]("place_order")
func DefineSaga[In, Out any](name string, options ...SagaOptions) SagaDefinition[In, Out] {
	chosen, err := atMostOne(options)
	version := chosen.Version
	if chosen.Version = orDefault(chosen.Version, 1); chosen.Version < 1 || chosen.Version > math.MaxInt32 {
		err = invalid("Version must be from 1 to 2147483647")
	}
	if err := firstError(err, checkSagaNames(name, chosen.Queue), checkDelays("Deadline", chosen.Deadline),
		checkPayloadType[In](), checkPayloadType[Out]()); err != nil {
		panic(fmt.Errorf("%w (in the definition of the saga %q)", err, name))
	}
	return SagaDefinition[In, Out]{name, chosen, version}
}

// Name returns the name of the saga.
func (d SagaDefinition[In, Out]) Name() string { return d.name }

// Ref names the saga that has the key, for Client.SignalSaga, CancelSaga and GetSaga.
func (d SagaDefinition[In, Out]) Ref(key string) SagaRef {
	return SagaRef{d.name, key, d.options.Queue}
}

// New returns a saga for Client.StartSaga, which also reports an invalid key or input.
func (d SagaDefinition[In, Out]) New(key string, input In) NewSaga {
	saga := NewSaga{SagaRef: d.Ref(key), Input: input, Version: d.version}
	if _, err := encodeTyped("input", input); err != nil {
		saga.err = fmt.Errorf("%w (in the saga %s)", err, d.name)
	}
	return saga
}

// HandleSaga registers the function of a saga, which Worker.Work then runs beside jobs. The client
// opens its transactions. HandleSaga panics if the saga already has a function.
//
// If the function returns the error of Refuse or of a step, the finished steps are undone, the last
// one first. After any other error or a panic nothing is undone: the saga is stuck, and continues when
// a fix is deployed. See Saga for the function's rules.
func HandleSaga[Tx, In, Out any](worker *Worker, client *Client[Tx], definition SagaDefinition[In, Out],
	function func(saga *Saga[Tx], input In) (Out, error)) {
	if worker == nil || client == nil || function == nil || definition.name == "" {
		panic("postrider: HandleSaga needs a worker, a client, a function, and a definition that comes from DefineSaga")
	}
	h := &sagaHandler{SagaOptions: definition.options, name: definition.name, worker: worker}
	h.connect = func(ctx context.Context, attempt *Attempt) error {
		_, err := client.ofJob(ctx, attempt)
		return err
	}
	h.transact = func(ctx context.Context, attempt *Attempt, body func(*journal) error) error {
		client, err := client.withDriver(ctx)
		if err != nil {
			return err
		}
		return client.inTransaction(ctx, attempt, func(tx Tx) error { return body(client.journal(ctx, tx)) })
	}
	h.statements = func(ctx context.Context) *statements {
		var none Tx
		return client.statements(ctx, none)
	}
	h.call = func(t *sagaTurn) (any, error) {
		var input In
		if err := firstError(decodeExactly(t.instance.input, &input), checkForeignValue[In](t, 0, t.instance.input)); err != nil {
			return nil, t.misused(fmt.Sprintf("The saga's input does not fit the type %T.", input), err)
		} else if len(t.order) == 0 { // A stricter rule must not stop the sagas that have begun.
			if err := validate(&input); err != nil {
				return nil, t.misused("The saga's input is invalid.", err)
			}
		}
		client, err := client.withDriver(valuesOnly{t.ctx})
		if err != nil {
			return nil, err
		}
		return function(&Saga[Tx]{ID: t.instance.id, Name: h.name, Key: t.instance.key,
			Version: orDefault(t.instance.version, h.Version), turn: t, client: client}, input)
	}
	worker.Job("saga."+h.name, h.handle)
	worker.Message(h.replyType(), h.handle)
	worker.addQueue(h.Queue)
	if worker.sagas == nil {
		worker.sagas = map[string]*sagaHandler{}
	}
	worker.sagas[h.name] = h
}

// sagaHandler is a saga's function and client, without their types.
type sagaHandler struct {
	SagaOptions
	name     string
	worker   *Worker
	connect  func(ctx context.Context, attempt *Attempt) error
	transact func(ctx context.Context, attempt *Attempt, body func(*journal) error) error
	// statements has no transaction, and only names the tables.
	statements func(ctx context.Context) *statements
	call       func(*sagaTurn) (any, error)
}

func (h *sagaHandler) replyType() string { return "saga." + h.name + ".reply" }

// handle runs a turn, fires a timer or stores a reply.
func (h *sagaHandler) handle(ctx context.Context, attempt *Attempt) error {
	attempt.isRecallable.Store(true)
	ctx = attempt.inStore(ctx)
	if err := h.connect(ctx, attempt); err != nil {
		return err
	}
	t := newTurn(ctx, h, attempt)
	var job sagaJob
	switch {
	case attempt.Type == h.replyType():
		if _, isReplay := attempt.Headers["saga-replay"]; isReplay {
			return nil
		}
		id, commandID, reply := attempt.Headers["saga-id"], attempt.Headers["saga-command-id"], parseReply(attempt.Headers, attempt.Body)
		if reply == nil || len(id) != 36 || len(commandID) != 36 || checkNames("", id+commandID) != nil {
			return Fail("invalid_reply", "A reply needs the headers saga-id, saga-command-id and saga-answer, and at most 1 MiB of JSON.")
		}
		return outcomeOfTurn(t.withJournal(func(j *journal) { j.storeReply(h.name, id, commandID, reply) }))
	case attempt.Type != "saga."+h.name || attempt.Decode(&job) != nil || job.ID == "":
		return Fail("not_a_saga_job", "Route only "+h.replyType()+" to this job, and use StartSaga to start.")
	case job.Timer != 0:
		return outcomeOfTurn(t.withJournal(func(j *journal) { j.fireTimer(job.ID, job.Timer) }))
	}
	return outcomeOfTurn(t.run(job.ID))
}

func atMostOne[Options any](given []Options) (options Options, err error) {
	if len(given) > 1 {
		return options, invalid(fmt.Sprintf("give at most one %T", options))
	} else if len(given) == 1 {
		options = given[0]
	}
	return options, nil
}
