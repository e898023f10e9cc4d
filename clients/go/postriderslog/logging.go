// Package postriderslog adds the running job or message to the records of log/slog.
package postriderslog

import (
	"context"
	"log/slog"
	"time"

	"postrider"
)

// NewHandler returns a handler that adds job, job_id, queue and attempt to each record that is logged
// with the context of a job's handler, as by slog.InfoContext. For a message it adds message_type,
// message_id and attempt.
func NewHandler(next slog.Handler) slog.Handler {
	return handler{next}
}

type handler struct{ slog.Handler }

func (h handler) Handle(ctx context.Context, record slog.Record) error {
	if attempt := postrider.AttemptFrom(ctx); attempt != nil {
		record = record.Clone()
		record.AddAttrs(attributes(attempt)...)
	}
	return h.Handler.Handle(ctx, record)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs)}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name)}
}

type loggerKey struct{}

// Middleware logs the outcome, the code and the duration of each attempt, and makes the logger
// available through Logger. It logs neither the payload nor the text of an error. If the logger is
// nil, it uses slog.Default.
func Middleware(logger *slog.Logger) postrider.Middleware {
	return func(next postrider.Handler) postrider.Handler {
		return func(ctx context.Context, attempt *postrider.Attempt) error {
			own, began := bound(logger, attempt), time.Now()
			err := next(context.WithValue(ctx, loggerKey{}, own), attempt)
			level := slog.LevelInfo
			if attempt.IsFailure(err) {
				level = slog.LevelError
			}
			outcome, code := attempt.OutcomeOf(err)
			own.LogAttrs(ctx, level, "attempt ended", slog.String("outcome", string(outcome)),
				slog.String("code", code), slog.Duration("duration", time.Since(began)))
			return err
		}
	}
}

// Logger returns a logger whose records name the running job or message, even if they are logged
// without a context. It is based on the logger of Middleware, or else on slog.Default.
func Logger(ctx context.Context) *slog.Logger {
	if logger, ok := ctx.Value(loggerKey{}).(*slog.Logger); ok {
		return logger
	} else if attempt := postrider.AttemptFrom(ctx); attempt != nil {
		return bound(nil, attempt)
	}
	return slog.Default()
}

func bound(logger *slog.Logger, attempt *postrider.Attempt) *slog.Logger {
	if logger == nil {
		logger = slog.Default()
	}
	next := logger.Handler()
	if own, ok := next.(handler); ok {
		next = own.Handler // It would add the attributes a second time.
	}
	return slog.New(next.WithAttrs(attributes(attempt)))
}

func attributes(attempt *postrider.Attempt) []slog.Attr {
	number := slog.Int("attempt", attempt.Number)
	if attempt.Name == "" {
		return []slog.Attr{slog.String("message_type", attempt.Type), slog.String("message_id", attempt.ID), number}
	}
	return []slog.Attr{slog.String("job", attempt.Name), slog.String("job_id", attempt.JobID),
		slog.String("queue", attempt.Queue), number}
}
