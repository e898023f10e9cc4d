#include <postrider/trace_scope.hpp>

#include "values/cause.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace {

/// W3C Trace Context does not require anybody to pass on a longer value.
constexpr std::size_t max_trace_header_bytes = 512;

thread_local const TraceScope* innermost_scope = nullptr;

}  // namespace

TraceScope::TraceScope(const Headers& headers) : cause_(cause()), outer_(innermost_scope) {
  for (const auto* name : {"traceparent", "tracestate"}) {
    const auto found = headers.find(name);
    if (found == headers.end() || !check_name(name, found->second, max_trace_header_bytes)) break;
    context_.insert(*found);
  }
  innermost_scope = this;
}

TraceScope::TraceScope(const Headers& headers, const std::optional<Aggregate>& aggregate)
    : TraceScope(headers) {
  cause_ = cause_of(headers, aggregate);
}

TraceScope::~TraceScope() {
  innermost_scope = outer_;
}

std::string TraceScope::cause() {
  return innermost_scope == nullptr ? std::string() : innermost_scope->cause_;
}

void TraceScope::inject(Headers& headers) {
  if (innermost_scope == nullptr || headers.contains("traceparent")) return;
  headers.insert(innermost_scope->context_.begin(), innermost_scope->context_.end());
}

}  // namespace postrider
