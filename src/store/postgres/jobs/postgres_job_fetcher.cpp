#include "store/postgres/jobs/postgres_job_fetcher.hpp"

#include <limits>
#include <string>
#include <utility>

#include "base/try.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/jobs/postgres_job_rows.hpp"

namespace postrider::store::postgres {
namespace {

constexpr std::size_t max_batch_bytes = std::numeric_limits<std::int64_t>::max();
/// After `jobs_take_simple` has declined, this many takes do not try it.
constexpr int takes_between_simple_tries = 100;
constexpr std::string_view slot_is_taken = "23505";

std::vector<std::string> queues_of(const TakeRequest& request) {
  std::vector<std::string> queues;
  for (const auto& share : request.queues)
    queues.push_back(share.queue);
  return queues;
}

Call turns_call(const TakeRequest& request) {
  Call call{"jobs_take_turns"};
  call.parameters.texts(queues_of(request));
  return call;
}

Call take_call(const TakeRequest& request, const std::vector<Uuid>& dispatches, bool simple) {
  std::vector<std::int64_t> shares;
  for (const auto& share : request.queues)
    shares.push_back(bounded(share.at_most, most_tasks));
  Call call{simple ? "jobs_take_simple" : "jobs_take"};
  call.parameters.time_if(request.now).uuid(request.worker.value());
  call.parameters.texts(queues_of(request)).integers(shares);
  if (!simple) call.parameters.integer(request.ageing.count());
  call.parameters.integer(bounded(request.limit, most_tasks)).uuids(dispatches);
  call.parameters.integer(bounded(request.max_bytes, max_batch_bytes));
  return call;
}

Call next_due_call(const TakeRequest& request) {
  Call call{"jobs_next_due"};
  call.parameters.time_if(request.now).texts(queues_of(request));
  return call;
}

/// The time now and the next due time are in the first row of `next`, from `column` on.
TaskBatch read_batch(const Rows& rows, const Rows& next, int column = 0) {
  TaskBatch batch;
  batch.tasks.reserve(static_cast<std::size_t>(rows.size()));
  for (int row = 0; row < rows.size() && !rows.is_null(row, 0); ++row)
    batch.tasks.push_back(read_task(rows, row));
  if (const auto at = next.time_if(0, column + 1)) batch.next_in = until(*at, next.time(0, column));
  batch.more = cut_by_bytes(rows);
  return batch;
}

/// Whether the caller's own limits were reached. A rate that was reached does not count: asking
/// again at once would be of no use.
bool reached_a_limit(const TaskBatch& batch, const TakeRequest& request) {
  if (batch.tasks.size() >= std::min(request.limit, most_tasks)) return true;
  return std::any_of(request.queues.begin(), request.queues.end(), [&](const auto& share) {
    const auto taken = std::count_if(batch.tasks.begin(), batch.tasks.end(), [&](const auto& task) {
      return task.job.queue == share.queue;
    });
    return share.at_most > 0 && taken >= bounded(share.at_most, most_tasks);
  });
}

/// Whether `jobs_take_simple` can read these lanes.
bool are_simple(const DueLanes& due) {
  return std::ranges::none_of(
      due.lanes, [&](const auto& lane) { return lane.has_serial_key || due.count(lane.name) > 1; });
}

JobTurns::Fetch turn_fetch_of(const TakeRequest& request) {
  JobTurns::Fetch fetch{{}, request.ageing.count() > 0, request.now};
  for (const auto& share : request.queues)
    fetch.wanted[share.queue] = std::min({share.at_most, request.limit, most_tasks});
  return fetch;
}

/// `next` is the answer to `jobs_next_due` or `jobs_next_hand_out`.
void note_turns(JobTurns& turns, const TaskBatch& batch, const Rows& next) {
  turns.on_fetched(batch.tasks);
  if (next.boolean(0, 2)) turns.on_keys_seen();
}

/// The statements know only of the lanes that they were given.
TaskBatch with_other_lanes(TaskBatch batch, const std::optional<DueLanes>& due) {
  if (due && due->next_in)
    batch.next_in = std::min(*due->next_in, batch.next_in.value_or(*due->next_in));
  return batch;
}

}  // namespace

void JobFetcher::Plan::add_lanes(Call& call) const {
  due ? due->append_to(call.parameters) : DueLanes().append_to(call.parameters);
}

Result<TaskBatch> JobFetcher::take(TakeRequest request, const std::vector<Uuid>& dispatches,
                                   Deadline deadline) {
  Plan plan{queues_, {queues_of(request), request.max_delay, request.now}};
  if (auto found = find_lanes(plan, deadline); !found) return found.error();
  if (const auto& due = plan.due) {
    if (due->lanes.empty()) return with_other_lanes({}, due);
    std::erase_if(request.queues, [&](const auto& share) { return due->count(share.queue) == 0; });
  }
  auto batch = take_due(plan, request, dispatches, deadline);
  if (!batch) return batch;
  batch->more = batch->more || reached_a_limit(*batch, request);
  return with_other_lanes(std::move(batch).value(), plan.due);
}

Result<TaskBatch> JobFetcher::take_due(const Plan& plan, const TakeRequest& request,
                                       const std::vector<Uuid>& dispatches, Deadline deadline) {
  auto& turns = queues_.turns;
  if (general_takes_left_ == 0 && !turns.is_needed(plan.due) &&
      (!plan.due || are_simple(*plan.due))) {
    std::vector<Call> calls;
    plan.add_lanes(calls.emplace_back(take_call(request, dispatches, true)));
    const auto results = run(plan, std::move(calls), deadline);
    if (!results) return results.error();
    const auto& rows = results->at(0);
    if (rows.boolean(0, take_columns + 2)) {
      turns.on_no_keys();
      return read_batch(rows, rows, take_columns);
    }
    turns.on_keys_possible();
    general_takes_left_ = takes_between_simple_tries;
  }
  general_takes_left_ = std::max(general_takes_left_ - 1, 0);
  std::vector<Call> calls = {turns_call(request), take_call(request, dispatches, false),
                             next_due_call(request)};
  POSTRIDER_TRY(
      complete_fetch_call(plan, turn_fetch_of(request), "jobs_take_in_turn", calls[1], deadline));
  const auto [results, has_read_on] =
      POSTRIDER_TRY(run_with_backlogs(plan, std::move(calls), deadline));
  auto batch = read_batch(results.at(1), results.at(2));
  batch.holds_slots = holds_slots(results.at(1));
  batch.more = batch.more || has_read_on;
  note_turns(turns, batch, results.at(2));
  return batch;
}

Result<TaskBatch> JobFetcher::hand_out(HandOutRequest request, Deadline deadline) {
  Plan plan{routes_, {std::move(request.routes), request.max_delay, request.now}};
  if (auto found = find_lanes(plan, deadline); !found) return found.error();
  if (plan.due && plan.due->lanes.empty()) return with_other_lanes({}, plan.due);
  std::vector<Call> calls = {{"jobs_hand_out"}, {"jobs_next_hand_out"}};
  for (auto& call : calls)
    call.parameters.time_if(request.now).texts(plan.fetch.names);
  calls[0].parameters.integer(bounded(request.limit, most_tasks));
  calls[0].parameters.integer(bounded(request.max_bytes, max_batch_bytes));
  JobTurns::Fetch fetch{{}, false, request.now};
  for (const auto& route : plan.fetch.names)
    fetch.wanted[route] = std::min(request.limit, most_tasks);
  POSTRIDER_TRY(complete_fetch_call(plan, fetch, "jobs_hand_out_in_turn", calls[0], deadline));
  const auto [results, has_read_on] =
      POSTRIDER_TRY(run_with_backlogs(plan, std::move(calls), deadline));
  auto batch = read_batch(results.at(0), results.at(1));
  note_turns(routes_.turns, batch, results.at(1));
  const bool is_full = batch.tasks.size() >= std::min(request.limit, most_tasks);
  batch.more = batch.more || has_read_on || is_full;
  return with_other_lanes(std::move(batch), plan.due);
}

/// With lanes, only the names that have one remain in the plan.
Result<void> JobFetcher::find_lanes(Plan& plan, Deadline deadline) {
  auto due = plan.hints.positions.find_lanes(connection_, plan.fetch, deadline);
  if (!due) return due.error();
  plan.due = std::move(due).value();
  if (plan.due)
    std::erase_if(plan.fetch.names, [&](const auto& name) { return plan.due->count(name) == 0; });
  return {};
}

/// Adds the backlogs. If there are jobs whose turn it is, the statement becomes `in_turn`.
Result<void> JobFetcher::complete_fetch_call(const Plan& plan, const JobTurns::Fetch& fetch,
                                             std::string_view in_turn, Call& call,
                                             Deadline deadline) {
  plan.hints.backlogs.add_parameters(plan.fetch.names, call.parameters);
  const auto chosen =
      POSTRIDER_TRY(plan.hints.turns.choose(connection_, fetch, plan.due, deadline));
  if (chosen.ids.empty()) return {};
  call.statement = in_turn;
  chosen.append_to(call.parameters);
  return {};
}

/// Completes the calls with the lanes, and runs a scan of the backlogs after them if one is due.
/// With positions it starts only after their own scan, so that it misses no job behind them.
Result<JobFetcher::Fetched> JobFetcher::run_with_backlogs(const Plan& plan, std::vector<Call> calls,
                                                          Deadline deadline) {
  auto& backlogs = plan.hints.backlogs;
  const auto& names = plan.fetch.names;
  const bool was_unfinished = backlogs.is_unfinished(names);
  const bool may_scan = !plan.due || plan.due->scanned || was_unfinished;
  const auto scan = may_scan ? backlogs.scan(names, plan.fetch.now) : std::nullopt;
  if (scan) calls.push_back(*scan);
  for (auto& call : calls)
    plan.add_lanes(call);
  auto results = run(plan, std::move(calls), deadline);
  if (!results) {
    backlogs.on_failed();
    return results.error();
  }
  if (scan) backlogs.on_scanned(results->back());
  return Fetched{std::move(results).value(), was_unfinished || backlogs.is_unfinished(names)};
}

Result<std::vector<Rows>> JobFetcher::run(const Plan& plan, std::vector<Call> calls,
                                          Deadline deadline) {
  const auto meter = plan.due ? std::nullopt : plan.hints.positions.meter(plan.fetch);
  if (meter) {
    calls.insert(calls.begin(), *meter);
    calls.push_back(*meter);
  }
  auto results = connection_.write(calls, deadline);
  for (int tries = 1; !results && tries < max_tries; ++tries) {
    const auto& code = results.error().native_code;
    if (code != slot_is_taken && code != deadlock_detected) break;
    results = connection_.write(calls, deadline);
  }
  if (results && meter) {
    plan.hints.positions.on_metered(plan.fetch, results->front(), results->back());
    results->pop_back();
    results->erase(results->begin());
  }
  return results;
}

}  // namespace postrider::store::postgres
