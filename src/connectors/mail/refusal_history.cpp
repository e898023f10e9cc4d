#include "connectors/mail/refusal_history.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

namespace postrider::mail {
namespace {

constexpr std::size_t max_refusal_records = 10'000;
constexpr milliseconds min_throttle_pause{1'000};
constexpr milliseconds max_throttle_pause{30'000};
/// A mail that is throttled more often steps aside, in case the limit is its recipient's.
constexpr unsigned max_route_throttles = 3;

}  // namespace

Outcome RefusalHistory::judge(const SendResult& result, const EventId& event,
                              const std::string& recipient, Instant now) {
  // Dead letters are never confirmed, so their records would pile up.
  if (records_.size() >= max_refusal_records) records_.clear();
  const auto id = event.value().to_string();
  if (result.outcome.kind == OutcomeKind::confirmed) {
    ++confirmations_;
    records_.erase(id);
    streak_.clear();
    throttled_since_.reset();
  }
  if (result.outcome.kind == OutcomeKind::throttled) {
    return judge_throttle(result, records_[id], now);
  }
  if (result.cause == Cause::unlisted) return judge_unlisted(result, id, recipient);
  auto outcome = result.outcome;
  outcome.target_only = outcome.kind == OutcomeKind::refused && result.cause == Cause::mail;
  return outcome;
}

Outcome RefusalHistory::judge_unlisted(const SendResult& result, const std::string& event,
                                       const std::string& recipient) {
  auto& record = records_[event];
  const bool is_repeated = record.refused_at.has_value();
  const bool was_overtaken = record.refused_at.value_or(confirmations_) < confirmations_;
  if (!is_repeated) record.refused_at = confirmations_;
  // Once it is an outage, it stays one until a mail is accepted.
  if (!was_overtaken && streak_.size() < outage_streak) {
    if (std::exchange(signature_, result.signature) != result.signature) streak_.clear();
    streak_.emplace(recipient.empty() ? event : recipient, event);
  }
  auto outcome = result.outcome;
  if (streak_.size() >= outage_streak) {
    record.in_outage = true;
    for (const auto& member : streak_)
      records_[member.second].in_outage = true;
    outcome = Outcome::unavailable(
        outcome.code,
        fmt::format("The mail server answered {} for several mails in a row. Check the account, "
                    "and read the reply with keep_excerpts.",
                    signature_));
    outcome.excerpt = result.outcome.excerpt;
  } else if (!is_repeated || record.in_outage || (!was_overtaken && streak_.size() > 1)) {
    outcome.kind = OutcomeKind::refused;
  }
  return outcome;
}

Outcome RefusalHistory::judge_throttle(const SendResult& result, Record& record, Instant now) {
  throttled_since_ = throttled_since_.value_or(now);
  auto outcome = result.outcome;
  outcome.after = std::clamp(std::chrono::floor<milliseconds>((now - *throttled_since_) / 2),
                             min_throttle_pause, max_throttle_pause);
  outcome.target_only = ++record.throttles > max_route_throttles && result.cause == Cause::rate;
  if (outcome.target_only) {
    outcome.after = std::min(min_throttle_pause * record.throttles, max_throttle_pause);
  }
  return outcome;
}

}  // namespace postrider::mail
