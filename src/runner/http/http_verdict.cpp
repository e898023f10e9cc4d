#include "runner/http/http_verdict.hpp"

#include <array>
#include <string>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "connectors/http/http_answer.hpp"
#include "connectors/http/http_statuses.hpp"

namespace postrider::runner {
namespace {

OutcomeKind kind_of(int status) {
  static const auto table = http::StatusTable::make({}).value();
  return table.kind_of(status);
}

}  // namespace

std::string_view to_string(HttpFault fault) noexcept {
  constexpr std::array<std::string_view, 5> words{"unavailable", "tls_failed", "http_timeout",
                                                  "connection_lost", "bad_answer"};
  return words.at(static_cast<std::size_t>(fault));
}

AttemptEnd judge_http(int status, std::string_view retry_after, Timestamp now) {
  if (status >= 200 && status < 300) return JobOutcome::done();
  const auto code = fmt::format("http_{}", status);
  const auto detail = fmt::format("The endpoint answered with status {}", status);
  if (kind_of(status) == OutcomeKind::rejected) return JobOutcome::fail(code, detail);
  auto outcome = JobOutcome::retry(code, detail);
  outcome.delay = parse_retry_after(retry_after, now);
  return outcome;
}

EndCause cause_of_status(int status, std::string_view retry_after) noexcept {
  const bool may_be_down = http::reports_outage(status) && retry_after.empty();
  return may_be_down ? EndCause::handler_suspect : EndCause::job;
}

std::optional<milliseconds> parse_retry_after(std::string_view text, Timestamp now) {
  const auto delay = postrider::parse_retry_after(text, now, JobOutcome::most_delay);
  return delay && *delay >= milliseconds(1) ? delay : std::nullopt;
}

}  // namespace postrider::runner
