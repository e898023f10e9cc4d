package postrider

import (
	"context"
	"log"
	"os"
	"slices"
	"strings"
)

// Handler runs a job or a received message. It succeeds by returning nil, and can return the error
// of Retry, Fail or Snooze. Any other error or a panic is logged, and the handler is retried.
//
// The context has the attempt's deadline, which Attempt.Update can move. It ends at that deadline, when
// the job is cancelled, and when the worker can wait no longer. The handler then returns, and runs again.
type Handler func(ctx context.Context, attempt *Attempt) error

// Worker is a set of handlers. The zero value is ready to use. Register all handlers first.
type Worker struct {
	// Store is the database URL, such as "sqlite:app.db", or a connection string of pgx, GORM or the
	// MySQL driver. If it is empty, Postrider's configuration names the database.
	Store string
	// Schema and Prefix say where the tables are, if not in the default schema without a prefix.
	Schema, Prefix string
	// Concurrency is the number of handlers that run at once, 100 if zero.
	Concurrency int
	// QueueConcurrency is the maximum number of jobs that run at once from each named queue.
	QueueConcurrency map[string]int
	// Args holds further options for the command that Work or Receive starts.
	Args []string
	// Relay makes that command also deliver events to the routes of its configuration.
	Relay bool
	// Unrouted says what happens to a new event that no subscriber and no route matches, while this
	// worker reads the events. It replaces the setting relay.unrouted, whose default is HoldUnrouted.
	Unrouted UnroutedPolicy
	// The process registers the worker's subscribers when it calls Migrate or first writes an event, through a
	// client with the same Schema and Prefix. Set ManualSubscribe if that is another database, or if its role may not.
	ManualSubscribe bool
	// RenamedFrom is the first name of a renamed consumer, under which Receive keeps its receipts.
	RenamedFrom string
	// ErrorLog receives the errors and panics of handlers. If it is nil, the standard logger does.
	ErrorLog *log.Logger
	// A handler that still runs when the worker has stopped could overlap its job's next attempt, so
	// the worker then ends the process with exit code 75. KeepProcess prevents that.
	KeepProcess bool
	// OnError is called when a handler panics, times out or returns an error for which
	// Attempt.IsFailure holds. It runs on the handler's goroutine and with its context, inside of the
	// middleware. For a panic it runs before the stack unwinds. It cannot change the outcome.
	OnError func(ctx context.Context, attempt *Attempt, err error)

	jobs, messages map[string]Handler
	middleware     []Middleware
	schedules      []*scheduleRow
	subscribers    []*subscriber
	definitions    map[string]jobFields
	retired        []string
	queues         []string
	sagas          map[string]*sagaHandler
}

// Job registers the handler of a job. It panics if the job already has one.
func (w *Worker) Job(name string, handler Handler) {
	register(&w.jobs, name, handler)
}

// Message registers the handler of a type of received message, or of a pattern such as "order.*" or
// "*". A message goes to the handler of its exact type, or else to that of the longest pattern that
// matches. Message panics if the type or the pattern already has a handler.
func (w *Worker) Message(eventType string, handler Handler) {
	register(&w.messages, eventType, handler)
}

// addQueue adds to the queues that Work serves if it is given none.
func (w *Worker) addQueue(queue string) {
	if slices.Contains(append([]string{"", "default"}, w.queues...), queue) {
		return
	}
	w.queues = append(w.queues, queue)
}

// Work starts `postrider worker`, and runs the jobs of the queues. Without any, it serves those of the
// setting worker.queues, or else "default" and the queues that its definitions, schedules and sagas name.
//
// When ctx is done, it lets running handlers finish and returns nil.
// SIGINT or SIGTERM then cancels the handlers, and a further signal ends the process.
//
// If Postrider has started this process with --stdio, its command line replaces the arguments.
func (w *Worker) Work(ctx context.Context, queues ...string) error {
	var variables []string
	if len(queues) == 0 {
		queues = append([]string{"default"}, w.queues...)
		variables = []string{"POSTRIDER_DEFAULT_QUEUES=" + strings.Join(queues, ",")}
	}
	words := []string{"worker"}
	for _, queue := range queues {
		words = append(words, "--queue="+queue)
	}
	return w.serve(ctx, words, variables...)
}

// Receive starts `postrider receive`, and handles the messages of a broker's queue. See Work.
// An empty argument comes from the settings of [receive].
func (w *Worker) Receive(ctx context.Context, broker, queue, consumer string) error {
	words := []string{"receive"}
	if queue != "" {
		words = append(words, "--from-queue="+queue)
	}
	if consumer != "" {
		words = append(words, "--consumer="+consumer)
	}
	if w.RenamedFrom != "" {
		words = append(words, "--renamed-from="+w.RenamedFrom)
	}
	if broker == "" {
		return w.serve(ctx, words)
	}
	return w.serve(ctx, words, "POSTRIDER_RECEIVE_FROM="+broker)
}

func (w *Worker) serve(ctx context.Context, words []string, variables ...string) error {
	for queue, limit := range w.QueueConcurrency {
		if limit < 1 || limit > 1000 {
			return invalid("the QueueConcurrency of " + queue + " must be from 1 to 1000")
		}
	}
	switch w.Unrouted {
	case "":
	case HoldUnrouted, DiscardUnrouted, FailUnrouted:
		variables = append(variables, "POSTRIDER_RELAY_UNROUTED="+string(w.Unrouted)) // The hello is late for Relay.
	default:
		return invalid("Unrouted must be HoldUnrouted, DiscardUnrouted or FailUnrouted")
	}
	if os.Getenv("POSTRIDER_STDIO") != "" {
		output, err := takeStdout()
		if err != nil {
			return err
		}
		return runSession(ctx, w, nil, os.Stdin, output)
	}
	if w.Relay {
		words = append(words, "--relay")
	}
	words = append(append(words, w.Args...), "--stdio", "-")
	command, err := programCommand(context.Background(), words, w.Schema, w.Prefix, w.Store)
	if err != nil {
		return err
	}
	command.Env = append(command.Env, variables...)
	ownProcessGroup(command)
	output, err := command.StdinPipe()
	if err != nil {
		return err
	}
	input, err := command.StdoutPipe()
	if err != nil {
		return err
	}
	if err := command.Start(); err != nil {
		return programError(words[0], err)
	}
	sessionErr := runSession(ctx, w, command.Process, input, output)
	output.Close()
	err = command.Wait()
	hasStopped := ctx.Err() != nil && command.ProcessState.ExitCode() == exitJobsWereReleased
	if err != nil && !hasStopped {
		return programError(words[0], err)
	}
	return sessionErr
}

func (w *Worker) find(run *frame) Handler {
	if run.Job != "" {
		return w.jobs[run.Job]
	} else if handler := w.messages[run.Event.Type]; handler != nil {
		return handler
	}
	for prefix := run.Event.Type; strings.Contains(prefix, "."); {
		prefix = prefix[:strings.LastIndex(prefix, ".")]
		if handler := w.messages[prefix+".*"]; handler != nil {
			return handler
		}
	}
	return w.messages["*"]
}

func register(handlers *map[string]Handler, name string, handler Handler) {
	if *handlers == nil {
		*handlers = map[string]Handler{}
	}
	if (*handlers)[name] != nil {
		panic("postrider: " + name + " already has a handler")
	}
	(*handlers)[name] = recallableIfTransactional(handler, handler)
}
