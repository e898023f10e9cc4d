// Package postriderotel traces jobs and messages with OpenTelemetry. It is a module of its own, so that
// the client does not depend on OpenTelemetry.
package postriderotel

import (
	"context"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"postrider"
)

// Inject is a function for Client.Inject. It adds the active span to the headers of each event and
// job, in the W3C format.
func Inject(ctx context.Context, headers map[string]string) {
	if trace.SpanContextFromContext(ctx).IsValid() {
		delete(headers, "tracestate") // It may have been inherited together with another traceparent.
		propagation.TraceContext{}.Inject(ctx, propagation.MapCarrier(headers))
	}
}

// Middleware runs each attempt in a consumer span, whose parent is the span that has written the job
// or the message. The span has the code of a failure, but not the text of the error, which can quote
// the payload. If the provider is nil, it uses the global one.
func Middleware(provider trace.TracerProvider) postrider.Middleware {
	if provider == nil {
		provider = otel.GetTracerProvider()
	}
	tracer := provider.Tracer("postrider")
	return func(next postrider.Handler) postrider.Handler {
		return func(ctx context.Context, attempt *postrider.Attempt) error {
			// A span in the context of Work must not become the parent of every job.
			ctx = trace.ContextWithSpanContext(ctx, trace.SpanContext{})
			ctx = propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier(attempt.Headers))
			name, id, destination := attempt.Name, attempt.JobID, attempt.Queue
			if name == "" {
				name, id, destination = attempt.Type, attempt.ID, attempt.Topic
			}
			ctx, span := tracer.Start(ctx, "process "+name, trace.WithSpanKind(trace.SpanKindConsumer),
				trace.WithAttributes(
					attribute.String("messaging.system", "postrider"),
					attribute.String("messaging.operation.name", "process"),
					attribute.String("messaging.operation.type", "process"),
					attribute.String("messaging.destination.name", destination),
					attribute.String("messaging.message.id", id),
					attribute.Int("postrider.attempt", attempt.Number)))
			defer span.End()
			err := next(ctx, attempt)
			outcome, code := attempt.OutcomeOf(err)
			span.SetAttributes(attribute.String("postrider.outcome", string(outcome)))
			if outcome == postrider.OutcomeRetry || outcome == postrider.OutcomeFail {
				span.SetAttributes(attribute.String("error.type", code))
				span.SetStatus(codes.Error, code)
			}
			return err
		}
	}
}
