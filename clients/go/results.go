package postrider

import (
	"errors"
	"fmt"
	"log"
)

// resultOf judges what a handler has returned. An error's message can quote the payload, so the
// detail, which Postrider logs, has only its type.
func (w *Worker) resultOf(attempt *Attempt, err error) *outgoing {
	if err == nil {
		if result := attempt.result.Load(); result != nil {
			return &outgoing{Outcome: "done", Result: result.json, Code: result.code}
		}
		return &outgoing{Outcome: "done"}
	}
	if chosen, ok := errors.AsType[*outcome](err); ok {
		result := &outgoing{Outcome: chosen.kind, Code: clip(chosen.code, 200), Detail: clip(chosen.detail, 200),
			DelayMs: chosen.delay.Milliseconds(), isUnreadable: chosen.isUnreadable}
		if err != error(chosen) { // The outcome is wrapped, to say more.
			w.logf("%s returned: %+v", attempt.describe(), err)
			if chosen.kind != "snooze" {
				result.Exception = errorTextOf(err)
			}
		}
		return result
	} else if attempt.hasStopped() { // Postrider knows why it has asked the handler to stop.
		return &outgoing{Outcome: "cancelled"}
	}
	w.logf("%s failed: %s", attempt.describe(), describeError(err))
	text := errorTextOf(err)
	if errors.Is(err, ErrContentConflict) {
		return &outgoing{Outcome: "fail", Code: "content_conflict", Exception: text}
	}
	return &outgoing{Outcome: "retry", Code: "exception", Detail: text.Type, Exception: text}
}

func (w *Worker) logf(format string, values ...any) {
	logger := w.ErrorLog
	if logger == nil {
		logger = log.Default()
	}
	logger.Printf("postrider: "+format, values...)
}

func (a *Attempt) describe() string {
	if a.Name != "" && a.Store.Name != "" {
		return fmt.Sprintf("Job %s %s of the store %s (attempt %d)", a.Name, a.JobID, a.Store.Name, a.Number)
	} else if a.Name != "" {
		return fmt.Sprintf("Job %s %s (attempt %d)", a.Name, a.JobID, a.Number)
	}
	return fmt.Sprintf("Message %q %q (attempt %d)", a.Type, a.ID, a.Number)
}
