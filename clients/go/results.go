package postrider

import (
	"errors"
	"fmt"
	"log"
	"strings"
)

const maxCauses = 100

// resultOf judges what a handler has returned. An error's message can quote the payload, so it goes
// to the application's log, and Postrider gets only its type.
func (w *Worker) resultOf(attempt *Attempt, err error) *outgoing {
	if err == nil {
		if result := attempt.result.Load(); result != nil {
			return &outgoing{Outcome: "done", Result: result.json, Code: result.code}
		}
		return &outgoing{Outcome: "done"}
	}
	var chosen *outcome
	var panicked *PanicError
	switch {
	case errors.As(err, &chosen):
		if err != error(chosen) { // The handler has wrapped the outcome, to say more.
			w.logf("%s returned: %+v", attempt.describe(), err)
		}
		return &outgoing{Outcome: chosen.kind, Code: clip(chosen.code, 200), Detail: clip(chosen.detail, 200),
			DelayMs: chosen.delay.Milliseconds()}
	case errors.As(err, &panicked):
		w.logf("%s failed: %v\n\n%s", attempt.describe(), err, panicked.Stack)
		return exceptionResult("panic")
	case attempt.hasStoppedWith(err): // Postrider knows why it has asked the handler to stop.
		return &outgoing{Outcome: "cancelled"}
	}
	text, cause := fmt.Sprintf("%+v", err), err
	for depth := 0; depth < maxCauses && errors.Unwrap(cause) != nil; depth++ {
		cause = errors.Unwrap(cause)
		if message := fmt.Sprint(cause); !strings.Contains(text, message) {
			text += "\nCaused by: " + message
		}
	}
	w.logf("%s failed: %s", attempt.describe(), text)
	if errors.Is(err, ErrContentConflict) {
		return &outgoing{Outcome: "fail", Code: "content_conflict"}
	}
	return exceptionResult(fmt.Sprintf("%T", cause))
}

func exceptionResult(kind string) *outgoing {
	return &outgoing{Outcome: "retry", Code: "exception", Detail: kind, Exception: &exception{kind}}
}

func (w *Worker) logf(format string, values ...any) {
	logger := w.ErrorLog
	if logger == nil {
		logger = log.Default()
	}
	logger.Printf("postrider: "+format, values...)
}

func (a *Attempt) describe() string {
	if a.Name != "" {
		return fmt.Sprintf("Job %s %s (attempt %d)", a.Name, a.JobID, a.Number)
	}
	return fmt.Sprintf("Message %q %q (attempt %d)", a.Type, a.ID, a.Number)
}
