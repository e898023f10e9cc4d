#include "runtime/replay/job_survey.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/routes/route_history.hpp"

namespace postrider::replay {
namespace {

constexpr std::size_t max_surveyed_aggregates = 100'000;  // They take about 4 MiB.

std::uint64_t aggregate_hash(const Aggregate& aggregate) {
  return std::hash<std::string>()(aggregate_key(aggregate));
}

}  // namespace

Result<void> JobSurvey::begin(Timestamp since) {
  gaps_ = POSTRIDER_TRY(tables_.select<std::int64_t, std::int64_t>(
      "replay_route_gaps", {{":route", replayed_.route.name}}));
  const auto oldest =
      POSTRIDER_TRY(tables_.select<std::int64_t, Timestamp>("replay_events_oldest"));
  for (const auto& [seq, created_at] : oldest) {
    if (seq > 1 && created_at > since) outlook_.retained_since = created_at;
  }
  if (oldest.empty()) outlook_.retained_since = POSTRIDER_TRY(tables_.now());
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
  if (!event.aggregate) return {};
  const auto hash = aggregate_hash(*event.aggregate);
  if (hash % sample_step_ == 0) ++unpassed_[hash];
  if (unpassed_.size() > max_surveyed_aggregates) {
    sample_step_ *= 2;
    std::erase_if(unpassed_, [this](const auto& each) { return each.first % sample_step_ != 0; });
  }
  return {};
}

void JobSurvey::add_taken(const Event& event) {
  if (!event.aggregate) return;
  outlook_.is_estimated |= sample_step_ > 1;
  if (const auto passed = unpassed_.extract(aggregate_hash(*event.aggregate)))
    outlook_.follow_newer += passed.mapped() * static_cast<std::int64_t>(sample_step_);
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
