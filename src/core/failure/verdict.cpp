#include "core/failure/verdict.hpp"

#include "base/assert.hpp"

namespace postrider::core {
namespace {

Verdict failed_attempt(const Outcome& outcome, bool final, int attempts,
                       std::span<const milliseconds> retry_delays) {
  const auto used = static_cast<std::size_t>(attempts);  // retries that were used up before
  Verdict verdict;
  verdict.attempts = attempts + 1;
  verdict.code = outcome.code;
  verdict.detail = outcome.detail;
  if (final || used >= retry_delays.size()) {
    verdict.kind = Verdict::Kind::failed;
  } else {
    verdict.kind = Verdict::Kind::retry;
    verdict.wait = retry_delays[used];
  }
  return verdict;
}

// An outage is no excuse here: only a row remembers that a copy may have arrived.
Verdict with_bounded_duplicates(const Outcome& outcome, int attempts,
                                std::span<const milliseconds> retry_delays, DoubtPolicy doubt) {
  if (doubt.on_unknown == OnUnknown::assume_sent) {
    return {Verdict::Kind::completed, attempts, {}, {}, {}};
  }
  const bool final = doubt.on_unknown == OnUnknown::hold || doubt.maybe_duplicate;
  return failed_attempt(outcome, final, attempts, retry_delays);
}

}  // namespace

Verdict judge(const Outcome& outcome, bool outage, int attempts,
              std::span<const milliseconds> retry_delays, DoubtPolicy doubt) {
  POSTRIDER_ASSERT(attempts >= 0);
  switch (outcome.kind) {
    case OutcomeKind::confirmed:
      return {Verdict::Kind::completed, attempts, {}, {}, {}};
    case OutcomeKind::rejected:
    case OutcomeKind::gone:
      return failed_attempt(outcome, true, attempts, retry_delays);
    case OutcomeKind::unknown:
      if (doubt.on_unknown == OnUnknown::retry) break;
      return with_bounded_duplicates(outcome, attempts, retry_delays, doubt);
    case OutcomeKind::throttled:
      if (!outcome.target_only) break;
      return {Verdict::Kind::retry, attempts, outcome.after, outcome.code, outcome.detail};
    case OutcomeKind::refused:
    case OutcomeKind::unavailable:
      break;
  }
  if (outage) return {Verdict::Kind::unchanged, attempts, {}, outcome.code, outcome.detail};
  return failed_attempt(outcome, false, attempts, retry_delays);
}

}  // namespace postrider::core
