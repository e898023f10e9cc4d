#include "core/failure/batch_isolator.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "core/failure/verdict.hpp"

namespace postrider::core {
namespace {

// A suspect that somebody else writes or deletes is never reported, so they could pile up.
constexpr std::size_t max_batch_suspects = 1024;

}  // namespace

FailureCause failure_cause(const Error& error) noexcept {
  if (error.disposition == Disposition::reject) return FailureCause::item;
  if (error.disposition == Disposition::in_doubt) return FailureCause::outage;
  const bool unclear = error.code == ErrorCode::unavailable || error.code == ErrorCode::timeout ||
                       error.code == ErrorCode::protocol || error.code == ErrorCode::internal;
  return unclear ? FailureCause::unclear : FailureCause::outage;
}

BatchIsolator::BatchIsolator(BatchPolicy policy, Random& random)
    : policy_(std::move(policy)), circuit_(policy_.circuit, random), limit_(policy_.max_items) {}

std::vector<std::size_t> BatchIsolator::choose(std::span<const BatchItem> waiting,
                                               Instant now) const {
  if (paused()) return choose_probe(waiting, now);
  std::vector<std::size_t> chosen;
  std::set<std::string_view> held_keys;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < waiting.size() && chosen.size() < limit_; ++at) {
    const auto& item = waiting[at];
    if (held_keys.contains(item.ordering_key)) continue;
    if (const auto suspect = suspects_.find(item.id); suspect != suspects_.end()) {
      if (chosen.empty() && suspect->second.due <= now) return {at};
      if (!item.ordering_key.empty()) held_keys.insert(item.ordering_key);
      continue;
    }
    bytes += item.bytes;
    if (bytes > policy_.max_bytes && !chosen.empty()) break;
    chosen.push_back(at);
  }
  return chosen;
}

// An item that has not failed tells more than one that has. Suspects take turns.
std::vector<std::size_t> BatchIsolator::choose_probe(std::span<const BatchItem> waiting,
                                                     Instant now) const {
  if (now < retry_at()) return {};
  // When most items are refused, every second probe is the newest, which may be past the bad ones.
  const bool newest = !circuit_.down() && circuit_.openings() % 2 == 1;
  std::optional<std::pair<AttemptId, std::size_t>> best;
  std::set<std::string_view> seen_keys;
  for (std::size_t at = 0; at < waiting.size(); ++at) {
    const auto& item = waiting[at];
    if (!item.ordering_key.empty() && !seen_keys.insert(item.ordering_key).second) continue;
    const auto suspect = suspects_.find(item.id);
    if (suspect != suspects_.end() && suspect->second.due > now) continue;
    const auto tried = suspect == suspects_.end() ? AttemptId() : suspect->second.last_attempt;
    if (!best || tried < best->first || (newest && tried == best->first)) best = {tried, at};
  }
  if (!best) return {};
  return {best->second};
}

void BatchIsolator::on_success(std::span<const std::string> ids, Instant now) {
  if (ids.empty()) return;
  others_fail_ = false;
  const AttemptId attempt(++attempts_);
  blame_.on_confirmed({Event(), attempt}, now);
  for (const auto& id : ids) {
    circuit_.on_confirmed();
    if (const auto suspect = suspects_.extract(id))
      blame_.on_confirmed({suspect.mapped().event, attempt, &suspect.mapped().row}, now);
  }
  if (ids.size() * 2 > limit_) limit_ = std::min(policy_.max_items, limit_ + limit_ / 4 + 1);
}

BatchIsolator::Ruling BatchIsolator::on_failure(std::span<const std::string> ids,
                                                const Error& error, Instant now) {
  circuit_.on_submitted();
  const auto cause = ids.empty() ? FailureCause::outage : failure_cause(error);
  if (ids.size() == 1 && cause == FailureCause::item) return set_aside(ids.front(), now);
  if (ids.size() == 1 && cause == FailureCause::unclear)
    return on_unclear_failure(ids.front(), error, now);
  if (cause != FailureCause::outage) limit_ = std::min(limit_, (ids.size() + 1) / 2);
  if (cause == FailureCause::item) {
    circuit_.on_target_failed();
    return Ruling::go_on;
  }
  others_fail_ = true;
  circuit_.on_outage(now, std::string(to_string(error.code)));
  return Ruling::wait;
}

void BatchIsolator::on_idle() {
  circuit_.on_confirmed();
  suspects_.clear();
}

BatchIsolator::Ruling BatchIsolator::on_unclear_failure(const std::string& id, const Error& error,
                                                        Instant now) {
  using Kind = MessageBlame::Ruling::Kind;
  if (suspects_.size() >= max_batch_suspects) suspects_.clear();
  const auto [entry, is_new] = suspects_.try_emplace(id);
  auto& suspect = entry->second;
  suspect.last_attempt = AttemptId(++attempts_);
  if (is_new) suspect.event.seq = Seq(static_cast<std::int64_t>(attempts_));

  const auto failure = Outcome::unavailable(to_string(error.code), "");
  auto ruling = blame_.on_unavailable({suspect.event, suspect.last_attempt, &suspect.row},
                                      failure.code, paused(), now);
  // Several blamed items may be all that is left. They must not pass for an outage together.
  if (ruling.kind == Kind::outage) {
    others_fail_ = others_fail_ || suspect.row.failure_code != failure.code;
    if (!others_fail_) ruling = {Kind::use_attempt, false};
  }
  if (ruling.pauses_route) {
    circuit_.on_outage(now, failure.code);
  } else {
    circuit_.on_target_failed();
  }
  if (ruling.kind != Kind::outage) {
    const auto refusal = MessageBlame::refusal_for(failure);
    suspect.row.failure_code = refusal.code;
    suspect.row.failure_detail = refusal.detail;
    suspect.due = now + MessageBlame::postponement;
    if (ruling.kind == Kind::use_attempt) {
      const auto verdict = judge(refusal, false, suspect.row.attempts, policy_.retry_delays);
      if (verdict.kind == Verdict::Kind::failed) return set_aside(id, now);
      suspect.row.attempts = verdict.attempts;
      suspect.due = now + verdict.wait;
    }
  }
  return paused() ? Ruling::wait : Ruling::go_on;
}

BatchIsolator::Ruling BatchIsolator::set_aside(const std::string& id, Instant now) {
  suspects_.erase(id);
  circuit_.on_failed(now);
  return Ruling::set_aside;
}

}  // namespace postrider::core
