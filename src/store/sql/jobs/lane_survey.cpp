#include "store/sql/jobs/lane_survey.hpp"

#include <algorithm>

#include "base/try.hpp"
#include "store/common/finders/turn_finder.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::jobs {
namespace {

enum SurveyColumn : std::uint8_t {
  survey_queue = 2,
  survey_serial_key,
  survey_serial_limit,
  survey_name,
  survey_priority,
  survey_now,
  survey_may_fetch,
  survey_due,
  survey_last_due_at,
  survey_last_due_queue,
  survey_next_due_at,
  survey_has_keys,
  survey_limits,
  survey_first_priority = survey_limits + 5,
  survey_next_priority
};

/// A queue that uses a few priorities keeps them while they are empty.
constexpr std::size_t max_idle_priorities = 4;
/// With this, five statements find all 201 priorities.
constexpr int guess_growth = 6;
/// Each lane adds about 3 KB to a statement.
constexpr std::ptrdiff_t max_lanes_per_statement = 64;

}  // namespace

LaneSurvey begin_survey(const FetchRequest& request) {
  return {request.now.value_or(Timestamp()), request.limit + LaneTurns::margin, {}};
}

QueueLimits read_queue_limits(const Query& row, int column, Timestamp now) {
  const auto refilled_at = row.time(column + 4);
  QueueLimits limits{!row.is_null(column), std::nullopt, refilled_at.value_or(now)};
  if (row.is_null(column + 1)) return limits;
  limits.bucket.emplace(static_cast<int>(row.integer(column + 1)),
                        milliseconds(row.integer(column + 2)), row.real(column + 3), refilled_at,
                        now);
  return limits;
}

void add_to_survey(const Query& row, const FetchRequest& request, LaneSurvey& survey) {
  survey.now = row.time(survey_now).value_or(survey.now);
  if (row.is_null(survey_queue) || row.integer(survey_may_fetch) == 0) return;
  auto& state = survey.lanes.emplace_back();
  state.lane = {row.text(survey_name), static_cast<int>(row.integer(survey_priority)),
                request.is_for_broker()};
  state.first.place = read_job_place(row);
  state.first.queue = row.text(survey_queue);
  state.first.serial_key = row.optional_text(survey_serial_key);
  state.first.serial_limit = row.integer(survey_serial_limit);
  state.due = static_cast<std::size_t>(row.integer(survey_due));
  state.last_due_at = row.time(survey_last_due_at).value_or(survey.now);
  state.last_due_queue = row.optional_text(survey_last_due_queue).value_or(state.first.queue);
  state.next_due_at = row.time(survey_next_due_at);
  state.has_keys = row.integer(survey_has_keys) != 0 || state.first.serial_key;
  state.limits = read_queue_limits(row, survey_limits, survey.now);
}

Result<LaneSurvey> LaneSurveyor::survey(FetchSession& session, const FetchRequest& request) {
  std::vector<JobLane> lanes;
  for (const auto& source : request.sources) {
    const auto& known = known_.try_emplace(source.name, Known{source.name}).first->second;
    for (const int priority : known.priorities)
      lanes.push_back({source.name, priority, request.is_for_broker()});
  }
  auto found = begin_survey(request);
  for (int guesses = 1; !lanes.empty(); guesses = std::min(guesses * guess_growth, 256))
    lanes = POSTRIDER_TRY(ask(session, request, lanes, guesses, found));
  for (const auto& source : request.sources)
    forget_empty_lanes(source.name, found);
  return found;
}

Result<std::vector<JobLane>> LaneSurveyor::ask(FetchSession& session, const FetchRequest& request,
                                               const std::vector<JobLane>& lanes, int guesses,
                                               LaneSurvey& survey) {
  std::vector<JobLane> missing;
  for (auto lane = lanes.begin(); lane != lanes.end();) {
    auto rows = session.named("fetch_survey");
    const auto end = lane + std::min(lanes.end() - lane, max_lanes_per_statement);
    do {
      rows.bind(":name", lane->name).bind(":priority", std::int64_t{lane->priority});
      rows.bind(":queue", known_[lane->name].queue).bind(":limit", as_limit(survey.max_counted));
      rows.bind_if(":now", request.now);
      if (request.worker) rows.bind_id(":worker", request.worker->value());
      ++lane;
    } while (rows.add_to_union() && lane != end);
    while (rows.next()) {
      auto& queue = known_[rows.text(survey_name)].queue;
      if (!request.is_for_broker()) {
        learn_priorities(rows, guesses, missing);
      } else if (rows.optional_text(survey_queue).value_or(queue) != queue) {
        queue = rows.text(survey_queue);
        missing.push_back({rows.text(survey_name), 0, true});
        continue;
      }
      add_to_survey(rows, request, survey);
    }
    POSTRIDER_TRY(rows.result());
  }
  return missing;
}

void LaneSurveyor::learn_priorities(const Query& row, int guesses, std::vector<JobLane>& missing) {
  const auto name = row.text(survey_name);
  auto& known = known_[name].priorities;
  for (const auto column : {survey_first_priority, survey_next_priority}) {
    const auto found = static_cast<int>(row.integer(column));
    if (row.is_null(column) || known.contains(found)) continue;
    const int last = std::min(found + guesses - 1, JobPolicy::most_priority);
    for (int priority = found; priority <= last; ++priority) {
      if (known.insert(priority).second) missing.push_back({name, priority, false});
    }
  }
}

void LaneSurveyor::forget_empty_lanes(const std::string& name, const LaneSurvey& survey) {
  auto& known = known_[name].priorities;
  if (known.size() <= max_idle_priorities) return;
  known = {0};
  for (const auto& state : survey.lanes) {
    if (state.lane.name == name) known.insert(state.lane.priority);
  }
}

}  // namespace postrider::store::jobs
