#include "store/sql/jobs/queue_peek.hpp"

#include <algorithm>

#include "base/try.hpp"
#include "store/common/finders/turn_finder.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::jobs {
namespace {

enum PeekColumn : std::uint8_t {
  peek_queue = 2,
  peek_serial_key,
  peek_serial_limit,
  peek_name,
  peek_priority,
  peek_now,
  peek_may_fetch,
  peek_due,
  peek_last_due_at,
  peek_last_due_queue,
  peek_next_due_at,
  peek_has_keys,
  peek_limits,
  peek_first_priority = peek_limits + 5,
  peek_next_priority
};

/// A queue that uses a few priorities keeps them while they are empty.
constexpr std::size_t max_idle_priorities = 4;
/// With this, five statements find all 201 priorities.
constexpr int guess_growth = 6;
/// Each lane adds about 3 KB to a statement.
constexpr std::ptrdiff_t max_lanes_per_statement = 64;

}  // namespace

QueuePeek begin_peek(const FetchRequest& request) {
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

void add_to_peek(const Query& row, const FetchRequest& request, QueuePeek& peek) {
  peek.now = row.time(peek_now).value_or(peek.now);
  if (row.is_null(peek_queue) || row.integer(peek_may_fetch) == 0) return;
  auto& state = peek.lanes.emplace_back();
  state.lane = {row.text(peek_name), static_cast<int>(row.integer(peek_priority)),
                request.is_for_broker()};
  state.first.place = read_job_place(row);
  state.first.queue = row.text(peek_queue);
  state.first.serial_key = row.optional_text(peek_serial_key);
  state.first.serial_limit = row.integer(peek_serial_limit);
  state.due = static_cast<std::size_t>(row.integer(peek_due));
  state.last_due_at = row.time(peek_last_due_at).value_or(peek.now);
  state.last_due_queue = row.optional_text(peek_last_due_queue).value_or(state.first.queue);
  state.next_due_at = row.time(peek_next_due_at);
  state.has_keys = row.integer(peek_has_keys) != 0 || state.first.serial_key;
  state.limits = read_queue_limits(row, peek_limits, peek.now);
}

Result<QueuePeek> QueuePeeker::peek(FetchSession& session, const FetchRequest& request) {
  std::vector<JobLane> lanes;
  for (const auto& source : request.sources) {
    const auto& known = known_.try_emplace(source.name, Known{source.name}).first->second;
    for (const int priority : known.priorities)
      lanes.push_back({source.name, priority, request.is_for_broker()});
  }
  auto found = begin_peek(request);
  for (int guesses = 1; !lanes.empty(); guesses = std::min(guesses * guess_growth, 256))
    lanes = POSTRIDER_TRY(ask(session, request, lanes, guesses, found));
  for (const auto& source : request.sources)
    forget_empty_lanes(source.name, found);
  return found;
}

Result<std::vector<JobLane>> QueuePeeker::ask(FetchSession& session, const FetchRequest& request,
                                              const std::vector<JobLane>& lanes, int guesses,
                                              QueuePeek& peek) {
  std::vector<JobLane> missing;
  for (auto lane = lanes.begin(); lane != lanes.end();) {
    auto rows = session.named("fetch_peek");
    const auto end = lane + std::min(lanes.end() - lane, max_lanes_per_statement);
    do {
      rows.bind(":name", lane->name).bind(":priority", std::int64_t{lane->priority});
      rows.bind(":queue", known_[lane->name].queue).bind(":limit", as_limit(peek.max_counted));
      rows.bind_if(":now", request.now);
      if (request.worker) rows.bind_id(":worker", request.worker->value());
      ++lane;
    } while (rows.add_to_union() && lane != end);
    while (rows.next()) {
      auto& queue = known_[rows.text(peek_name)].queue;
      if (!request.is_for_broker()) {
        learn_priorities(rows, guesses, missing);
      } else if (rows.optional_text(peek_queue).value_or(queue) != queue) {
        queue = rows.text(peek_queue);
        missing.push_back({rows.text(peek_name), 0, true});
        continue;
      }
      add_to_peek(rows, request, peek);
    }
    POSTRIDER_TRY(rows.result());
  }
  return missing;
}

void QueuePeeker::learn_priorities(const Query& row, int guesses, std::vector<JobLane>& missing) {
  const auto name = row.text(peek_name);
  auto& known = known_[name].priorities;
  for (const auto column : {peek_first_priority, peek_next_priority}) {
    const auto found = static_cast<int>(row.integer(column));
    if (row.is_null(column) || known.contains(found)) continue;
    const int last = std::min(found + guesses - 1, JobPolicy::most_priority);
    for (int priority = found; priority <= last; ++priority) {
      if (known.insert(priority).second) missing.push_back({name, priority, false});
    }
  }
}

void QueuePeeker::forget_empty_lanes(const std::string& name, const QueuePeek& peek) {
  auto& known = known_[name].priorities;
  if (known.size() <= max_idle_priorities) return;
  known = {0};
  for (const auto& state : peek.lanes) {
    if (state.lane.name == name) known.insert(state.lane.priority);
  }
}

}  // namespace postrider::store::jobs
