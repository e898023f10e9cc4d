#include "runtime/replay/job_survey.hpp"

#include <algorithm>
#include <functional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_history.hpp"

namespace postrider::replay {
namespace {

constexpr std::size_t max_surveyed_aggregates = 100'000;  // They take about 5 MiB.

}  // namespace

// The purge passes over events that are still needed, so the oldest event proves nothing. A gap
// may be a rollback, so only one behind an event that the purge could have taken counts.
Result<std::optional<Timestamp>> end_of_purged_history(Tables& tables, Timestamp since,
                                                       milliseconds retention) {
  using Seq = std::optional<std::int64_t>;
  const auto now = POSTRIDER_TRY(tables.now());
  const auto by_hand = POSTRIDER_TRY(tables.first<Timestamp>("replay_last_purge"));
  auto before = by_hand.value_or(Timestamp());
  if (retention.count() > 0) before = std::max<Timestamp>(before, now - retention);
  std::int64_t gap_after = 0;
  for (std::int64_t after = 0;;) {
    const auto rows = POSTRIDER_TRY(
        tables.select<Seq, Seq, Seq>("replay_old_gap", {{":before", before}, {":after", after}}));
    const auto& [gap, old, last] = rows.at(0);
    gap_after = gap.value_or(gap_after);
    if (!old) break;
    after = last.value();
  }
  const auto next = POSTRIDER_TRY(
      tables.select<std::int64_t, Timestamp>("replay_next_event", {{":after", gap_after}}));
  const auto [seq, created_at] = next.empty() ? std::tuple(std::int64_t{0}, now) : next.front();
  return seq != 1 && created_at > since ? std::optional(created_at) : std::nullopt;
}

Result<void> JobSurvey::begin(Timestamp since, milliseconds retention) {
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables_));
  settled_seq_ = POSTRIDER_TRY(jobs_.emplace(registry, replayed_.route.name).settled_seq(tables_));
  gaps_ = POSTRIDER_TRY(tables_.select<std::int64_t, std::int64_t>(
      "replay_route_gaps", {{":route", replayed_.route.name}}));
  outlook_.retained_since = POSTRIDER_TRY(end_of_purged_history(tables_, since, retention));
  return read_forgotten_names();
}

// Only the audit still has them. The process that makes the jobs may not read it, and so cannot
// leave those events out.
Result<void> JobSurvey::read_forgotten_names() {
  constexpr std::string_view opening = "was ";
  const auto renames =
      POSTRIDER_TRY(tables_.select<std::string, std::string>("replay_route_renames"));
  for (const auto& [name, detail] : renames) {
    if (!detail.starts_with(opening) || !has_had_name(name)) continue;
    auto former = detail.substr(opening.size());
    if (!has_had_name(former)) forgotten_names_.push_back(std::move(former));
  }
  return {};
}

bool JobSurvey::has_had_name(const std::string& name) const {
  return name == replayed_.route.name || std::ranges::count(replayed_.former_names, name) > 0 ||
         std::ranges::count(forgotten_names_, name) > 0;
}

Result<void> JobSurvey::add_missed(const Event& event, Timestamp routed_at,
                                   bool has_forgotten_job) {
  const bool had_job = POSTRIDER_TRY(has_had_job(event, routed_at));
  outlook_.has_forgotten_name |= has_forgotten_job;
  if (had_job || has_forgotten_job) {
    ++outlook_.purged_jobs;
    outlook_.last_purged_at = std::max(outlook_.last_purged_at, event.created_at);
  }
  const auto hash = key_hash(event, outlook_.is_ordered);
  if (!hash) return {};
  if (*hash % sample_step_ == 0)
    ++unpassed_.try_emplace(*hash, event.seq.value()).first->second.events;
  if (unpassed_.size() > max_surveyed_aggregates) {
    sample_step_ *= 2;
    std::erase_if(unpassed_, [this](const auto& each) { return each.first % sample_step_ != 0; });
  }
  return {};
}

void JobSurvey::add_taken(const Event& event) {
  if (unpassed_.empty() && sample_step_ == 1) return;
  const auto hash = key_hash(event, outlook_.is_ordered);
  if (!hash) return;
  outlook_.is_estimated |= sample_step_ > 1;
  if (const auto passed = unpassed_.extract(*hash))
    outlook_.follow_newer += passed.mapped().events * static_cast<std::int64_t>(sample_step_);
}

std::optional<std::uint64_t> JobSurvey::key_hash(const Event& event, bool& is_serial) const {
  auto key = jobs_->order_key(event);
  is_serial |= !key.empty();
  const bool has_serial_keys = !replayed_.route.job.value().serial_key.empty();
  if (!has_serial_keys && event.aggregate) key = aggregate_key(*event.aggregate);
  return key.empty() ? std::nullopt : std::optional(std::hash<std::string>()(key));
}

Result<bool> JobSurvey::has_been_overtaken(Tables& tables) const {
  if (!outlook_.is_ordered || unpassed_.empty()) return false;
  const auto first_missed =
      std::ranges::min(unpassed_ | std::views::values, {}, &Unpassed::first_seq).first_seq;
  return jobs_->has_ordered_job(
      tables, std::max(settled_seq_, first_missed), [&](std::int64_t seq, const std::string& key) {
        const auto missed = unpassed_.find(std::hash<std::string>()(key));
        return sample_step_ > 1 || (missed != unpassed_.end() && missed->second.first_seq < seq);
      });
}

// An event whose unique key was taken has never had a job.
Result<bool> JobSurvey::has_had_job(const Event& event, Timestamp routed_at) {
  const auto is_dropped = [seq = event.seq.value()](const auto& gap) {
    return seq >= std::get<0>(gap) && seq <= std::get<1>(gap);
  };
  const auto& route = replayed_.route;
  if (!route.job || !route.job->unique_key.empty() || std::ranges::any_of(gaps_, is_dropped))
    return false;
  if (routed_at < recorded_from_ || routed_at >= recorded_until_) {
    const auto span =
        POSTRIDER_TRY(tables_.select<std::optional<Timestamp>, std::optional<Timestamp>>(
            "replay_history_span", {{":at", routed_at}}));
    recorded_from_ = std::get<0>(span.at(0)).value_or(Timestamp());
    recorded_until_ = std::get<1>(span.at(0)).value_or(Timestamp::max());
    recorded_.clear();
    const auto routes = POSTRIDER_TRY(inspect::routes_at(tables_, routed_at));
    for (const auto& [each, address] : routes.value_or(inspect::RecordedRoutes())) {
      if (each.job && has_had_name(each.name)) recorded_.push_back(each);
    }
  }
  return std::ranges::any_of(recorded_, [&](const Route& each) { return matches(each, event); });
}

}  // namespace postrider::replay
