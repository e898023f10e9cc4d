#include "core/receiver/inbox_verdict.hpp"

#include <algorithm>

#include <postrider/job.hpp>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

using Kind = InboxOutcome::Kind;

// The first crash may be a neighbour's fault, however few retries there are. Later attempts run
// alone.
constexpr int least_crashes = 2;
// Other receivers leave a message alone for so long, in which its own takes the row's lock.
constexpr milliseconds least_crash_delay{1'000};
constexpr milliseconds missing_handler_delay{15'000};

std::optional<milliseconds> next_delay(int attempts, const ReceiverOptions& options) {
  const auto index = static_cast<std::size_t>(attempts);
  if (index >= options.retry_delays.size()) return std::nullopt;
  return options.retry_delays[index];
}

InboxVerdict pending(std::string_view code, int attempts, milliseconds delay = {}) {
  return {InboxStatus::pending, attempts, std::string(code), delay, false};
}

InboxVerdict failed(std::string_view code, int attempts) {
  return {InboxStatus::failed, attempts, std::string(code), {}, false};
}

/// A dead letter that is no missing step of its aggregate.
InboxVerdict set_aside(std::string_view code, int attempts) {
  return {InboxStatus::failed, attempts, std::string(code), {}, true};
}

InboxVerdict retried(std::string_view code, std::optional<milliseconds> wish, int attempts,
                     const ReceiverOptions& options) {
  const auto delay = next_delay(attempts, options);
  return delay ? pending(code, attempts + 1, wish.value_or(*delay)) : failed(code, attempts + 1);
}

}  // namespace

Obstacle check_line(const InboxLine& line, const Arrival& arrival) {
  if (line.own_id) return Kind::duplicate;
  if (arrival.predates(line.horizon)) return Kind::older_than_receipts;
  if (line.head_id && line.head_version <= arrival.place.version) return Kind::behind;
  if (arrival.message.redelivered || arrival.message.last_delivery) return Kind::suspect;
  return std::nullopt;
}

Obstacle check_line(const InboxLine& line, const InboxEntry& entry) {
  if (line.head_id && *line.head_id != entry.id) return Kind::behind;
  return std::nullopt;
}

Obstacle check_version(std::int64_t version, std::optional<std::int64_t> last,
                       const ReceiverOptions& options) {
  const auto predecessor = last.value_or(options.first_version - 1);
  if (version <= predecessor) return Kind::version_stale;
  if (version - 1 > predecessor) return Kind::version_gap;
  return std::nullopt;
}

namespace {

InboxVerdict verdict_for(const InboxOutcome& outcome, int attempts, const ReceiverOptions& options,
                         std::string_view last_code) {
  switch (outcome.kind) {
    case Kind::behind:
      return pending(inbox_code::behind, attempts);
    case Kind::suspect:
      return pending(inbox_code::redelivered, attempts);
    case Kind::contention:
      return pending(inbox_code::contention, attempts, options.poll_interval);
    case Kind::version_gap:
      return options.versions == VersionPolicy::wait
                 ? retried(inbox_code::version_gap, std::nullopt, attempts, options)
                 : failed(inbox_code::version_gap, attempts);
    case Kind::version_stale:
      return set_aside(inbox_code::version_stale, attempts);
    case Kind::content_conflict:
      return set_aside(inbox_code::content_conflict, attempts);
    case Kind::older_than_receipts:
      return set_aside(inbox_code::older_than_receipts, attempts);
    case Kind::undecodable:
      return failed(inbox_code::undecodable, attempts);
    case Kind::refused:
      // Other messages ran in the process that failed, so this one is not charged. It runs alone
      // if that has happened to it before.
      if (outcome.code == job_code::crash_suspect) {
        const bool again = last_code == outcome.code || last_code == inbox_code::unfinished;
        return pending(again ? inbox_code::unfinished : job_code::crash_suspect, attempts);
      }
      return retried(outcome.code, outcome.delay, attempts, options);
    case Kind::snoozed:
      return pending(outcome.code.empty() ? inbox_code::snoozed : std::string_view(outcome.code),
                     attempts, outcome.delay.value_or(missing_handler_delay));
    case Kind::rejected:
    case Kind::processed:
    case Kind::duplicate:
      break;
  }
  return failed(outcome.code, attempts + 1);
}

}  // namespace

InboxVerdict judge_message(const InboxOutcome& outcome, int attempts,
                           const ReceiverOptions& options, std::string_view last_code) {
  POSTRIDER_ASSERT(!outcome.settled());
  auto verdict = verdict_for(outcome, attempts, options, last_code);
  verdict.detail = outcome.detail;
  if (options.keep_errors) verdict.error = outcome.error;
  verdict.leaves_line = verdict.leaves_line || outcome.early;
  return verdict;
}

InboxVerdict presume_crash(const InboxEntry& entry, const ReceiverOptions& options) {
  const int most_attempts =
      std::max(static_cast<int>(options.retry_delays.size()) + 1, least_crashes);
  if (entry.failure_code == inbox_code::unfinished && entry.attempts >= most_attempts) {
    return failed(inbox_code::receiver_crashed, entry.attempts);
  }
  const auto delay = next_delay(entry.attempts, options).value_or(least_crash_delay);
  return pending(inbox_code::unfinished, entry.attempts + 1, std::max(delay, least_crash_delay));
}

}  // namespace postrider::core
