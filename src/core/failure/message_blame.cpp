#include "core/failure/message_blame.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <postrider/route.hpp>

namespace postrider::core {
namespace {

// Rows that start with this text are read by later versions too, so it must not change.
constexpr std::string_view blame_prefix = "Other messages were accepted. ";

constexpr std::size_t max_tried_messages = 2 * Route::most_window;
constexpr std::size_t max_failed_types = 256;
constexpr std::size_t max_early_probes = 3;

}  // namespace

void MessageBlame::on_confirmed(const Attempt& attempt, Instant now) {
  last_confirmed_ = std::max(last_confirmed_, attempt.id);
  if (is_blamed(attempt.row)) flapping_until_ = now + flapping_period;
  if (tried_.empty()) return;
  tried_.erase(attempt.event.seq);
  if (!has_failures()) return;
  failures_ = {};
  ++period_;
}

MessageBlame::Ruling MessageBlame::on_unavailable(const Attempt& attempt, const std::string& code,
                                                  bool paused, Instant now) {
  const auto before = tried_.find(attempt.event.seq);
  const bool overtaken = before != tried_.end() && before->second.code == code &&
                         before->second.attempt < last_confirmed_;
  const bool blamed = is_blamed(attempt.row) && attempt.row->failure_code == code;
  remember(attempt, code, blamed);
  const bool others_fail = failures_.messages > 1;
  if (!overtaken && !(blamed && !others_fail && !paused)) return {};
  if (!blamed || now < flapping_until_) return {Ruling::Kind::postpone, others_fail};
  return {Ruling::Kind::use_attempt, others_fail && paused};
}

void MessageBlame::on_unanswered(const Attempt& attempt) {
  remember(attempt, "", false);
}

void MessageBlame::remember(const Attempt& attempt, const std::string& code, bool blamed) {
  // Dead letters and messages of lost partitions are never confirmed, so they would pile up.
  if (tried_.size() >= max_tried_messages) tried_.clear();
  const auto before = std::exchange(tried_[attempt.event.seq], Tried{attempt.id, code, period_});
  if (before.period == period_) return;
  ++failures_.messages;
  if (!blamed) ++failures_.unblamed;
  if (failures_.types.size() < max_failed_types) failures_.types.insert(attempt.event.type);
}

MessageBlame::Rank MessageBlame::rank(const Event& event, const Delivery* row) const {
  if (is_blamed(row) || tried_.contains(event.seq)) return Rank::tried;
  return failures_.types.contains(event.type) ? Rank::untried : Rank::untried_type;
}

bool MessageBlame::deserves_early_probe(Rank rank) const noexcept {
  if (!has_failures() || failures_.early_probes >= max_early_probes) return false;
  return rank == Rank::untried_type || (rank == Rank::untried && failures_.unblamed <= 1);
}

Outcome MessageBlame::refusal_for(const Outcome& unavailable) {
  return Outcome::refused(unavailable.code, std::string(blame_prefix) + unavailable.detail);
}

bool MessageBlame::is_blamed(const Delivery* row) noexcept {
  return row != nullptr && row->failure_detail.starts_with(blame_prefix);
}

}  // namespace postrider::core
