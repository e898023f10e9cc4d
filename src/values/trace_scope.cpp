#include <postrider/trace_scope.hpp>

#include "base/thread_pointer.hpp"
#include "values/cause.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace {

/// W3C Trace Context does not require anybody to pass on a longer value.
constexpr std::size_t max_trace_header_bytes = 512;

using InnermostScope = ThreadPointer<const TraceScope, ThreadSlot::trace_scope>;

}  // namespace

TraceScope::TraceScope(const Headers& headers) : cause_(cause()), outer_(InnermostScope::get()) {
  for (const auto* name : {"traceparent", "tracestate"}) {
    const auto found = headers.find(name);
    if (found == headers.end() || !check_name(name, found->second, max_trace_header_bytes)) break;
    context_.insert(*found);
  }
  InnermostScope::exchange(this);
}

TraceScope::TraceScope(const Headers& headers, const std::optional<Aggregate>& aggregate)
    : TraceScope(headers) {
  cause_ = cause_of(headers, aggregate);
}

TraceScope::~TraceScope() {
  InnermostScope::exchange(outer_);
}

std::string TraceScope::cause() {
  const auto* const innermost = InnermostScope::get();
  return innermost == nullptr ? std::string() : innermost->cause_;
}

void TraceScope::inject(Headers& headers) {
  const auto* const innermost = InnermostScope::get();
  if (innermost == nullptr || headers.contains("traceparent")) return;
  headers.insert(innermost->context_.begin(), innermost->context_.end());
}

}  // namespace postrider
