package postrider

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// How long cancelled handlers may take to return once Postrider has gone.
	cancelTimeout    = 5 * time.Second
	maxReportedNames = 1000
	// During a rolling deployment, a newer worker may have the handler or be able to read the payload.
	newerWorkerDelayMs = 15_000
)

// frame has the fields of all frames that Postrider sends; see docs/internals/handler-protocol.md.
type frame struct {
	Type        string `json:"type"`
	ID          int64  `json:"id"`
	Job         string `json:"job"`
	Queue       string `json:"queue"`
	DeliveryID  string `json:"delivery_id"`
	Attempt     int    `json:"attempt"`
	LastAttempt bool   `json:"last_attempt"`
	TimeoutMs   int64  `json:"timeout_ms"`
	Checkpoint  string `json:"checkpoint"`
	KeepErrors  *bool  `json:"keep_errors"`
	Place       int64  `json:"place"`
	Share       bool   `json:"share"`
	Store       Store  `json:"store"`

	Receipt    *frameReceipt `json:"receipt"`
	JobReceipt *frameReceipt `json:"job_receipt"`

	Event struct {
		ID            string            `json:"id"`
		Type          string            `json:"type"`
		AggregateType string            `json:"aggregate_type"`
		AggregateID   string            `json:"aggregate_id"`
		ContentType   string            `json:"content_type"`
		CreatedAt     string            `json:"created_at"`
		Headers       map[string]string `json:"headers"`
		Payload       string            `json:"payload"`
		PayloadBase64 []byte            `json:"payload_base64"`
		Topic         string            `json:"topic"`
		Properties    map[string]string `json:"properties"`
	} `json:"event"`
	Current         bool   `json:"current"`
	CancelRequested bool   `json:"cancel_requested"`
	Error           string `json:"error"`
	Stores          string `json:"stores"`
	Subscribers     bool   `json:"subscribers"`
}

type frameReceipt struct {
	Consumer    string `json:"consumer"`
	Source      string `json:"source"`
	MessageID   string `json:"message_id"`
	ContentHash string `json:"content_hash"`
}

// outgoing has the fields of all frames that a handler sends.
type outgoing struct {
	Type        string     `json:"type"`
	ID          *int64     `json:"id,omitempty"`
	Protocol    int        `json:"protocol,omitempty"`
	Concurrency int        `json:"concurrency,omitempty"`
	Ping        bool       `json:"ping,omitempty"`
	Pid         int        `json:"pid,omitempty"`
	Outcome     string     `json:"outcome,omitempty"`
	Code        string     `json:"code,omitempty"`
	Detail      string     `json:"detail,omitempty"`
	DelayMs     int64      `json:"delay_ms,omitempty"`
	Exception   *errorText `json:"exception,omitempty"`
	Percent     int        `json:"percent,omitempty"`
	Note        string     `json:"note,omitempty"`
	Checkpoint  string     `json:"checkpoint,omitempty"`
	ExtendMs    int64      `json:"extend_ms,omitempty"`
	Result      string     `json:"result,omitempty"`

	IDs              []int64        `json:"ids,omitempty"`
	Stores           bool           `json:"stores,omitempty"`
	Starts           bool           `json:"starts,omitempty"`
	QueueConcurrency map[string]int `json:"queue_concurrency,omitempty"`
	*declarations

	isUnreadable bool
}

// session is one connection to Postrider.
type session struct {
	worker *Worker
	values context.Context
	wake   chan struct{} // tells the writer that unsent is not empty
	closed chan struct{}
	ready  atomic.Bool
	layout string // says how the stores differ, if the worker serves many

	middlewareWarning sync.Once

	mutex      sync.Mutex
	running    map[int64]*Attempt
	unsent     []*outgoing
	missing    map[string]bool // the names that were logged as having no handler
	unreported []int64
}

// runSession returns when the input has ended, and so have the handlers that still ran. The program
// is nil if it has started this process.
func runSession(ctx context.Context, worker *Worker, program *os.Process, input io.Reader, output io.Writer) error {
	s := &session{worker: worker, values: ctx, wake: make(chan struct{}, 1),
		closed: make(chan struct{}), running: map[int64]*Attempt{}, missing: map[string]bool{}}
	hello := &outgoing{Type: "hello", Protocol: 1, Concurrency: worker.Concurrency, Ping: true,
		Starts: true, Stores: true, QueueConcurrency: worker.QueueConcurrency, declarations: worker.declarations()}
	if !worker.KeepProcess {
		hello.Pid = os.Getpid()
	}
	s.send(hello)
	go s.write(output)
	go s.stopWhenDone(ctx, program)
	defer s.close()
	reader := bufio.NewReaderSize(input, 1<<16)
	for {
		line, err := readLine(reader)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		received, err := decodeFrame(line)
		if err != nil {
			return fmt.Errorf("postrider: cannot read a frame: %w", err)
		}
		s.dispatch(received)
	}
}

// write sends all frames that have accumulated with one call. It also encodes them, because that
// would make the stack of each handler's new goroutine grow.
func (s *session) write(output io.Writer) {
	var batch []*outgoing
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false) // Escapes could take a frame beyond its limit.
	for {
		select {
		case <-s.closed:
			return
		case <-s.wake:
			s.mutex.Lock()
			batch, s.unsent = s.unsent, batch[:0]
			s.mutex.Unlock()
			for _, message := range batch {
				encoded.WriteByte(0x1e)
				if message.Outcome == "done" && message.Code == "" && message.Result == "" {
					writePlainSuccess(&encoded, *message.ID)
				} else {
					_ = encoder.Encode(message) // It cannot fail for these fields, and ends with a newline.
				}
			}
			if _, err := encoded.WriteTo(output); err != nil {
				return // Postrider has gone, which the end of the input reports.
			}
		}
	}
}

// writePlainSuccess writes the most common frame without reflection.
func writePlainSuccess(encoded *bytes.Buffer, id int64) {
	var digits [20]byte
	encoded.WriteString(`{"type":"result","id":`)
	encoded.Write(strconv.AppendInt(digits[:0], id, 10))
	encoded.WriteString(`,"outcome":"done"}` + "\n")
}

func (s *session) send(message *outgoing) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.enqueue(message)
}

// enqueue needs the mutex.
func (s *session) enqueue(message *outgoing) {
	s.unsent = append(s.unsent, message)
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func (s *session) close() {
	close(s.closed)
	for _, attempt := range s.attempts() {
		attempt.context.stop()
	}
	for giveUpAt := time.Now().Add(cancelTimeout); len(s.attempts()) > 0 && time.Now().Before(giveUpAt); {
		time.Sleep(20 * time.Millisecond)
	}
	s.exitIfBusy()
}

func (s *session) attempts() []*Attempt {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var all []*Attempt
	for _, attempt := range s.running {
		all = append(all, attempt)
	}
	return all
}

// exitIfBusy ends the process if handlers still run, because other workers may now start their jobs.
func (s *session) exitIfBusy() {
	var names []string
	for _, attempt := range s.attempts() {
		if len(names) < 10 {
			names = append(names, attempt.describe())
		}
	}
	if len(names) > 0 && !s.worker.KeepProcess {
		s.worker.logf("The process exits, because the worker has stopped and these handlers have not: %s.",
			strings.Join(names, ", "))
		os.Exit(exitJobsWereReleased)
	}
}

func (s *session) dispatch(received *frame) {
	switch received.Type {
	case "run":
		s.start(received)
	case "ready":
		s.layout = received.Stores
		s.ready.Store(true)
		if received.Subscribers {
			s.worker.markRegistered()
		}
	case "ping":
		s.send(&outgoing{Type: "pong"})
	case "exit":
		s.exitIfBusy()
	default:
		s.notify(received)
	}
}

// notify passes a frame to the attempt that it names.
func (s *session) notify(received *frame) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	attempt := s.running[received.ID]
	if attempt != nil && received.Type == "cancel" {
		attempt.start.giveBack()
		attempt.context.stop()
	} else if attempt != nil && received.Type == "recall" {
		attempt.start.giveBack()
	} else if attempt != nil && received.Type == "state" && attempt.state != nil {
		attempt.state <- received
		attempt.state = nil
	}
}

// ask sends an update and waits for its state. An attempt that has ended gets an empty one.
func (s *session) ask(attempt *Attempt, update *outgoing) *frame {
	state := make(chan *frame, 1)
	s.mutex.Lock()
	isRunning := s.running[attempt.run.ID] == attempt
	attempt.state = state
	s.mutex.Unlock()
	if !isRunning {
		return &frame{}
	}
	s.send(update)
	select {
	case answer := <-state:
		return answer
	case <-s.closed:
		return &frame{}
	}
}

func (s *session) start(run *frame) {
	attempt := attemptOf(run, s)
	attempt.layout, attempt.keepsTables = s.layout, s.layout == "" && s.worker.Schema+s.worker.Prefix != ""
	attempt.sharesPool = run.JobReceipt != nil && len(s.worker.subscribed()) > 1
	attempt.context = newAttemptContext(attempt.inStore(s.values), attempt)
	s.mutex.Lock()
	s.running[run.ID] = attempt
	s.noteStart(attempt)
	s.mutex.Unlock()
	go s.call(attempt)
}

func (s *session) call(attempt *Attempt) {
	var result *outgoing
	defer func() {
		if result == nil { // The handler has called runtime.Goexit, or its error's methods have panicked.
			result = s.worker.resultOf(attempt, &PanicError{recover(), debug.Stack()})
		}
		s.finish(attempt, result)
	}()
	// Middleware may set up state for its message, such as a tenant, that a shared transaction would lack.
	if attempt.run.Share && len(s.worker.middleware) > 0 {
		attempt.run.Share = false
		s.middlewareWarning.Do(func() { s.worker.logf("Messages share no transactions, because the worker has middleware.") })
	}
	if handler := s.worker.find(attempt.run); handler != nil {
		result = s.worker.resultOf(attempt, s.worker.invoke(attempt.context, attempt, handler))
		if result.isUnreadable && attempt.Name != "" {
			result.Outcome, result.DelayMs = "snooze", newerWorkerDelayMs
		} else if result.isUnreadable {
			result.Outcome = "retry"
		}
	} else if job := attempt.run.Job; job != "" {
		s.reportMissing("The job %q has no handler, so it waits for a worker that has one.", job)
		result = &outgoing{Outcome: "snooze", Code: "no_handler", DelayMs: newerWorkerDelayMs}
	} else {
		s.reportMissing("The message type %q has no handler, so its messages wait for one.", attempt.Type)
		result = &outgoing{Outcome: "fail", Code: "no_handler"}
	}
}

func (s *session) reportMissing(format, name string) {
	s.mutex.Lock()
	isNew := !s.missing[name] && len(s.missing) < maxReportedNames
	if isNew {
		s.missing[name] = true
	}
	s.mutex.Unlock()
	if isNew {
		s.worker.logf(format, name)
	}
}

func (s *session) finish(attempt *Attempt, result *outgoing) {
	attempt.context.stop()
	s.mutex.Lock()
	delete(s.running, attempt.run.ID)
	if attempt.state != nil {
		attempt.state <- &frame{}
	}
	s.mutex.Unlock()
	result.Type, result.ID = "result", &attempt.run.ID
	s.send(result)
}

func clip(text string, length int) string {
	if len(text) > length {
		return text[:length]
	}
	return text
}
