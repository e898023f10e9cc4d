// Package observability tests the middleware and the error hook with OpenTelemetry's and Sentry's SDKs.
package observability

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"strings"
	"testing"

	"github.com/getsentry/sentry-go"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"postrider"
	"postrider/postriderotel"
	"postrider/postridertest"
)

// [trace]
func addTracing(client *postrider.Client[*sql.Tx], worker *postrider.Worker, provider trace.TracerProvider) {
	client.Inject = postriderotel.Inject
	worker.Use(postriderotel.Middleware(provider)) // nil stands for the global provider
}

// [trace]

func TestAnAttemptIsAChildOfTheSpanThatEnqueuedIt(t *testing.T) {
	recorder := tracetest.NewSpanRecorder()
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(recorder))
	ctx, request := provider.Tracer("app").Start(context.Background(), "request")
	headers, passedOn := map[string]string{}, map[string]string{}
	postriderotel.Inject(ctx, headers)

	worker := &postrider.Worker{ErrorLog: log.New(io.Discard, "", 0)}
	client := &postrider.Client[*sql.Tx]{}
	addTracing(client, worker, provider)
	worker.Job("a", func(ctx context.Context, _ *postrider.Attempt) error {
		client.Inject(ctx, passedOn)
		return errors.New("c4n4ry")
	})
	postridertest.Call(t, worker, postrider.NewJob{Name: "a", Headers: headers})
	span := recorder.Ended()[0]
	if span.Name() != "process a" || span.SpanKind() != trace.SpanKindConsumer ||
		span.Parent().SpanID() != request.SpanContext().SpanID() || span.Status() != (sdk.Status{Code: codes.Error, Description: "exception"}) {
		t.Fatalf("%+v", tracetest.SpanStubFromReadOnlySpan(span))
	} else if !strings.Contains(passedOn["traceparent"], span.SpanContext().SpanID().String()) {
		t.Fatalf("the handler passes on %v", passedOn)
	} else if text := fmt.Sprint(span.Attributes(), span.Events()); strings.Contains(text, "c4n4ry") ||
		!strings.Contains(text, "messaging.operation.name") {
		t.Fatal(text)
	}
	if _, err := worker.Call(ctx, postrider.NewJob{Name: "a"}, postrider.CallOptions{}); err != nil || recorder.Ended()[1].Parent().IsValid() {
		t.Fatal("a job without a trace has joined that of the worker", err)
	}
}

// [errors]
func addSentry(worker *postrider.Worker) {
	// Each attempt gets its own hub. A handler sets its user on sentry.GetHubFromContext(ctx).
	worker.Use(func(next postrider.Handler) postrider.Handler {
		return func(ctx context.Context, job *postrider.Attempt) error {
			hub := sentry.CurrentHub().Clone()
			hub.Scope().SetTags(map[string]string{"job": job.Name, "job_id": job.JobID})
			return next(sentry.SetHubOnContext(ctx, hub), job)
		}
	})
	worker.OnError = func(ctx context.Context, _ *postrider.Attempt, err error) {
		if hub := sentry.GetHubFromContext(ctx); hub != nil {
			hub.CaptureException(err) // For a panic, Sentry records the line that has panicked.
		} else {
			sentry.CaptureException(err) // The error is that of a middleware.
		}
	}
}

// [errors]

func brokenHandler(context.Context, *postrider.Attempt) error { panic("boom") }

func TestSentryGetsTheFunctionThatPanicked(t *testing.T) {
	transport := &sentry.MockTransport{}
	if err := sentry.Init(sentry.ClientOptions{Transport: transport}); err != nil {
		t.Fatal(err)
	}
	worker := &postrider.Worker{ErrorLog: log.New(io.Discard, "", 0)}
	addSentry(worker)
	worker.Job("invoice", func(ctx context.Context, _ *postrider.Attempt) error {
		sentry.GetHubFromContext(ctx).Scope().SetUser(sentry.User{ID: "ada"})
		return errors.New("declined")
	})
	postridertest.Call(t, worker, postrider.NewJob{Name: "invoice"})
	worker.Job("a", brokenHandler)
	run := postridertest.Call(t, worker, postrider.NewJob{Name: "a"})
	events := transport.Events()
	if len(events) != 2 || events[0].User.ID != "ada" || events[1].User.ID != "" {
		t.Fatalf("each job must have its own user: %+v", events)
	}
	events = events[1:]
	if events[0].Tags["job_id"] != run.ID || events[0].Exception[0].Value != "panic: boom" {
		t.Fatalf("%+v", events)
	} else if stack := fmt.Sprint(events[0].Exception[0].Stacktrace.Frames); !strings.Contains(stack, "brokenHandler") {
		t.Fatal(stack)
	}
}
