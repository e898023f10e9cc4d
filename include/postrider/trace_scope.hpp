#pragma once
/// \file
/// `TraceScope` passes a W3C trace context on to events and jobs, and an aggregate on to jobs.

#include <optional>
#include <string>

#include <postrider/event.hpp>

namespace postrider {

/// While it lives, the events and jobs that this thread writes through postrider/client.hpp get the
/// `traceparent` and `tracestate` of `headers`, unless they have their own. A worker opens one
/// around each handler.
///
/// Requires: it is destroyed on its own thread, so it must not live across a `co_await`.
class TraceScope {
 public:
  explicit TraceScope(const Headers& headers);
  /// For the handler of an event. The jobs and sagas that it starts also get `aggregate` as their
  /// cause, or else the cause in `headers`.
  TraceScope(const Headers& headers, const std::optional<Aggregate>& aggregate);
  ~TraceScope();
  TraceScope(const TraceScope&) = delete;
  TraceScope& operator=(const TraceScope&) = delete;

  /// Adds the context of the thread's innermost scope, if there is one.
  static void inject(Headers& headers);
  /// Returns the cause of the thread's innermost scope as TYPE/ID, or an empty string.
  [[nodiscard]] static std::string cause();

 private:
  Headers context_;
  std::string cause_;
  const TraceScope* outer_;
};

}  // namespace postrider
