#include "application/middleware.hpp"

#include <exception>
#include <optional>
#include <stdexcept>
#include <utility>

namespace postrider::app_parts {

// NOLINTNEXTLINE(misc-no-recursion): the chain gets shorter with each call.
JobOutcome call_through(std::span<const Middleware> chain, const HandlerInfo& info,
                        const std::function<JobOutcome()>& handler) {
  if (chain.empty()) return handler();
  std::optional<JobOutcome> outcome;
  std::exception_ptr thrown;
  chain.front()(info, [&]() -> const JobOutcome& {
    if (outcome || thrown)
      throw std::logic_error("a middleware has called `next` twice. Leave retries to the app.");
    try {
      return outcome.emplace(call_through(chain.subspan(1), info, handler));
    } catch (...) {
      thrown = std::current_exception();
      throw;
    }
  });
  // A middleware that only reports an exception must not turn it into a success.
  if (thrown) std::rethrow_exception(thrown);
  if (!outcome) throw std::logic_error("a middleware has not called `next`. Call it, or throw.");
  return *std::move(outcome);
}

}  // namespace postrider::app_parts
