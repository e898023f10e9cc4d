#include "store/postgres/jobs/postgres_job_fetcher.hpp"

#include <functional>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

#include "base/timestamp_text.hpp"
#include "base/try.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/postgres/jobs/postgres_job_rows.hpp"
#include "store/sql/jobs/queue_peek.hpp"
#include "store_postgres_sql.hpp"

namespace postrider::store::postgres {
namespace {

/// After a queue was seen with a key or a rate, this many fetches do not try the statement that
/// cannot serve it.
constexpr int fetches_between_simple_tries = 100;
constexpr std::string_view slot_is_taken = "23505";

/// The columns that follow a task in `jobs_take_simple` and `jobs_dispatch`.
enum FetchedColumn : std::uint8_t {
  fetched_cut = task_columns,
  fetched_selection,
  fetched_simple = fetched_selection,
  fetched_now,
  fetched_next_at,
  fetched_place,
  fetched_due_at,  // These three are only in `jobs_take_ordered`.
  fetched_priority,
  fetched_serial_key
};

std::string_view fetch_text(std::string_view name, bool for_broker) {
  namespace own = sql::store_postgres;
  static constexpr auto all =
      std::to_array<own::Statement>({{"jobs_take_simple", own::jobs_take_simple_postgres},
                                     {"jobs_take_by_priority", own::jobs_take_by_priority_postgres},
                                     {"jobs_take_ordered", own::jobs_take_ordered_postgres},
                                     {"jobs_peek", own::jobs_peek_postgres},
                                     {"jobs_dispatch", own::jobs_dispatch_postgres}});
  static auto& texts = *new jobs::FetchTexts(all);
  return texts.in(for_broker).at(name, Dialect::postgres);
}

/// A statement with named parameters, which the caller sends in a round trip of its own making.
class FetchStatement final : private CallSender {
 public:
  using Send = std::function<Result<Rows>(const Call&)>;

  FetchStatement(std::string_view name, const jobs::FetchRequest& request, Send send)
      : send_(std::move(send)),
        query_(make_query(name, fetch_text(name, request.is_for_broker()))) {
    query_->bind_if(":now", request.now);
    if (request.worker) query_->bind_id(":worker", request.worker->value());
  }

  [[nodiscard]] Query& query() { return *query_; }
  Result<Rows> run() {
    POSTRIDER_TRY(query_->run());
    return rows_;
  }

 private:
  Result<Rows> send(const Call& call) override {
    rows_ = POSTRIDER_TRY(send_(call));
    return rows_;
  }

  Send send_;
  std::unique_ptr<Query> query_;
  Rows rows_;
};

/// Places in lanes, as the four arrays that the statements take.
class LaneArrays {
 public:
  /// `Rows` reads a time that it cannot represent as 1970, so that stands for the front.
  void add(const std::string& name, int priority, const JobPlace& place) {
    names_.push_back(name);
    priorities_.push_back(priority);
    const auto time = place.available_at;
    times_.push_back(time > Timestamp() ? timestamp_text(time) : "-infinity");
    ids_.push_back(place.id);
  }
  void bind(Query& query) const {
    query.bind_list(":lane_names", names_).bind_list(":lane_priorities", priorities_);
    query.bind_list(":lane_times", times_).bind_ids(":lane_ids", ids_);
  }

 private:
  std::vector<std::string> names_;
  std::vector<std::int64_t> priorities_;
  std::vector<std::string> times_;
  std::vector<Uuid> ids_;
};

void bind_selections(Query& query, const std::vector<jobs::Selection>& selections) {
  LaneArrays places;
  std::vector<std::int64_t> ranges;
  std::vector<Uuid> chosen;
  for (const auto& selection : selections) {
    places.add(selection.lane.name, selection.lane.priority, selection.job.place);
    ranges.push_back(jobs::as_limit(selection.range));
    if (selection.range == 0) chosen.push_back(selection.job.place.id);
  }
  places.bind(query);
  query.bind_list(":ranges", ranges).bind_ids(":chosen_ids", chosen);
}

/// Binds the serial keys with a limit above 1, and returns their queues.
std::vector<std::string> bind_parallel_keys(Query& query,
                                            const std::vector<jobs::Selection>& selections) {
  std::set<std::tuple<std::string, std::string, std::int64_t>> seen;
  std::vector<std::string> queues;
  std::vector<std::string> names;
  std::vector<std::int64_t> limits;
  for (const auto& selection : selections) {
    const auto& job = selection.job;
    if (!job.serial_key || job.serial_limit == 1) continue;
    if (!seen.emplace(job.queue, *job.serial_key, job.serial_limit).second) continue;
    queues.push_back(job.queue);
    names.push_back(*job.serial_key);
    limits.push_back(job.serial_limit);
  }
  query.bind_list(":key_queues", queues).bind_list(":key_names", names);
  query.bind_list(":key_limits", limits);
  return queues;
}

bool reached_a_limit(const std::vector<Task>& tasks, const jobs::FetchRequest& request) {
  return tasks.size() >= request.limit || std::ranges::any_of(request.sources, [&](const auto& of) {
           const auto is_own = [&](const Task& task) { return task.job.queue == of.name; };
           return of.at_most > 0 &&
                  std::cmp_greater_equal(std::ranges::count_if(tasks, is_own), of.at_most);
         });
}

/// `in_order` has the place and the row of `jobs_take_ordered` for each task.
std::map<JobLane, WaitingJobs> fetched_by_lane(
    const Rows& rows, const std::vector<std::pair<std::int64_t, int>>& in_order,
    const std::vector<Task>& tasks) {
  std::map<JobLane, WaitingJobs> lanes;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const auto& job = tasks[i].job;
    const int row = in_order[i].second;
    auto& waiting = lanes[{job.queue, static_cast<int>(rows.any_integer(row, fetched_priority))}]
                        .emplace_back();
    waiting.place = {rows.time(row, fetched_due_at), job.delivery_id.value()};
    if (job.serial) waiting.serial_key = rows.text(row, fetched_serial_key);
  }
  return lanes;
}

bool has_met_rival(const Error& error) {
  return error.native_code == slot_is_taken || error.native_code == deadlock_detected;
}

}  // namespace

struct JobFetcher::Fetch {
  const jobs::FetchRequest& request;
  const std::vector<Uuid>& dispatches;
  Deadline deadline;
  JobPositions::Fetch positions;
  std::optional<DueLanes> due = {};       ///< Without it, lanes are read from their fronts.
  std::optional<Call> read_counter = {};  ///< if it is time to measure these reads

  /// Under an old snapshot, looking for keys reads dead entries, so it is done only with a scan.
  [[nodiscard]] bool finds_keys() const { return !due || due->scanned; }

  void bind_lanes(Query& query) const {
    const bool finds_priorities = !due && !request.is_for_broker();
    LaneArrays lanes;
    if (due) {
      for (const auto& [name, priority, first, has_serial_key] : due->lanes)
        lanes.add(name, priority, {first.available_at.value_or(Timestamp()), first.id});
    } else {
      for (const auto& name : positions.names)
        lanes.add(name, finds_priorities ? JobPolicy::most_priority + 1 : 0, {});
    }
    lanes.bind(query);
    query.bind(":finds_priorities", std::int64_t{finds_priorities});
  }

  void bind_finds_keys(Query& query) const {
    query.bind(":finds_keys", std::int64_t{finds_keys()});
  }

  void bind_limits(Query& query, const std::vector<jobs::FetchRequest::Source>& sources) const {
    std::vector<std::string> names;
    std::vector<std::int64_t> shares;
    for (const auto& source : sources) {
      names.push_back(source.name);
      shares.push_back(jobs::as_limit(source.at_most));
    }
    query.bind_list(":names", names).bind_list(":shares", shares);
    query.bind(":max_jobs", jobs::as_limit(request.limit)).bind_ids(":dispatch_ids", dispatches);
    query.bind(":max_bytes", bounded(request.max_bytes, std::numeric_limits<std::int64_t>::max()));
  }
};

Result<TaskBatch> JobFetcher::fetch(const jobs::FetchRequest& request,
                                    const std::vector<Uuid>& dispatches, Deadline deadline) {
  Fetch open{request, dispatches, deadline, {{}, request.max_delay, request.now}};
  for (const auto& source : request.sources)
    open.positions.names.push_back(source.name);
  // A fetch that comes earlier than the next poll was woken, and will probably find a job.
  const auto now = request.now.value_or(system_clock().wall());
  const auto idle_for = now - std::exchange(idle_since_, std::nullopt).value_or(now);
  const bool is_idle_poll = request.max_delay.count() > 0 && idle_for > request.max_delay * 9 / 10;

  open.due = POSTRIDER_TRY(positions_.find_lanes(connection_, open.positions, deadline));
  if (!open.due && !is_idle_poll) open.read_counter = positions_.read_counter(open.positions);
  auto batch = POSTRIDER_TRY(fetch_due(open, is_idle_poll));
  if (batch.tasks.empty()) idle_since_ = now;
  if (const auto wait = open.due ? open.due->next_in : std::nullopt)
    batch.next_in = std::min(*wait, batch.next_in.value_or(*wait));
  return batch;
}

Result<TaskBatch> JobFetcher::fetch_due(const Fetch& fetch, bool is_idle_poll) {
  const auto& due = fetch.due;
  if (due && due->lanes.empty()) return TaskBatch();
  const bool sees_keys = due && std::ranges::any_of(due->lanes, &DueLanes::Lane::has_serial_key);
  const bool passes_jobs = std::ranges::any_of(
      fetch.request.sources, [](const auto& source) { return !source.passed.empty(); });
  const bool has_keys = keyed_fetches_left_ > 0;
  if (has_keys) --keyed_fetches_left_;
  const bool needs_finder = fetch.request.is_for_broker() || is_idle_poll || sees_keys ||
                            passes_jobs || (has_keys && (due || !finder_.trusts_due_order()));
  if (finder_fetches_left_ > 0) {
    --finder_fetches_left_;
  } else if (!needs_finder) {
    auto batch = take_at_once(fetch, has_keys);
    if (!batch && !has_met_rival(batch.error())) return batch.error();
    if (batch && *batch) return std::move(**batch);
    if (batch && has_keys) finder_fetches_left_ = fetches_between_simple_tries;
  }
  for (int tries = 0; tries < jobs::max_fetch_tries; ++tries) {
    auto batch = find_and_dispatch(fetch);
    if (batch || !has_met_rival(batch.error())) return batch;
  }
  return TaskBatch{{}, true, milliseconds(0)};
}

Result<std::optional<TaskBatch>> JobFetcher::take_at_once(const Fetch& fetch, bool has_keys) {
  const auto& request = fetch.request;
  const bool ages = request.ageing.count() > 0;
  const char* const without_keys = ages ? "jobs_take_simple" : "jobs_take_by_priority";
  FetchStatement statement(has_keys ? "jobs_take_ordered" : without_keys, request,
                           [&](const Call& call) { return write_and_measure(fetch, call); });
  auto& query = statement.query();
  if (!has_keys && ages) query.bind(":ageing_ms", request.ageing.count());
  if (!has_keys) fetch.bind_finds_keys(query);
  fetch.bind_lanes(query);
  fetch.bind_limits(query, request.sources);
  const auto rows = POSTRIDER_TRY(statement.run());
  if (!rows.boolean(0, fetched_simple)) return std::optional<TaskBatch>();
  std::vector<std::pair<std::int64_t, int>> in_order;
  for (int row = 0; row < rows.size() && !rows.is_null(row, 0); ++row)
    in_order.emplace_back(rows.integer(row, fetched_place), row);
  std::ranges::sort(in_order);
  TaskBatch batch;
  batch.tasks.reserve(in_order.size());
  for (const auto& [place, row] : in_order) {
    const auto& task = batch.tasks.emplace_back(read_task(rows, row));
    batch.holds_slots = batch.holds_slots || task.job.serial;
  }
  if (const auto at = rows.time_if(0, fetched_next_at))
    batch.next_in = until(*at, rows.time(0, fetched_now));
  batch.more = rows.boolean(0, fetched_cut) || reached_a_limit(batch.tasks, request);
  if (batch.holds_slots) keyed_fetches_left_ = fetches_between_simple_tries;
  if (has_keys && batch.more) {
    for (auto& [lane, jobs] : fetched_by_lane(rows, in_order, batch.tasks))
      finder_.on_fetched_oldest(lane, std::move(jobs), rows.time(0, fetched_now));
  }
  return std::optional(std::move(batch));
}

Result<TaskBatch> JobFetcher::find_and_dispatch(const Fetch& fetch) {
  const auto found = POSTRIDER_TRY(peek(fetch));
  PostgresSession session(connection_);
  POSTRIDER_TRY(session.ready(fetch.deadline));
  jobs::FetchSession reads(session, fetch.request.is_for_broker());
  const auto plan = POSTRIDER_TRY(finder_.choose(reads, fetch.request, found));
  auto dispatched = POSTRIDER_TRY(dispatch(fetch, plan));
  return finder_.conclude(fetch.request, plan, std::move(dispatched));
}

Result<jobs::QueuePeek> JobFetcher::peek(const Fetch& fetch) {
  FetchStatement statement("jobs_peek", fetch.request, [&](const Call& call) -> Result<Rows> {
    if (fetch.read_counter) return write_and_measure(fetch, call);
    const auto results = POSTRIDER_TRY(connection_.read({&call, 1}, fetch.deadline));
    return results.front();
  });
  auto found = jobs::begin_peek(fetch.request);
  auto& rows = statement.query();
  fetch.bind_lanes(rows.bind(":limit", jobs::as_limit(found.max_counted)));
  fetch.bind_finds_keys(rows);
  while (rows.next())
    jobs::add_to_peek(rows, fetch.request, found);
  POSTRIDER_TRY(rows.result());
  for (auto& lane : found.lanes) {
    if (lane.has_keys) {
      keyed_queues_.insert(lane.first.queue);
    } else if (fetch.finds_keys()) {
      keyed_queues_.erase(lane.first.queue);
    }
    lane.has_keys = keyed_queues_.contains(lane.first.queue);
    if (lane.limits.is_paused) continue;
    if (lane.has_keys) keyed_fetches_left_ = fetches_between_simple_tries;
    if (lane.limits.bucket) finder_fetches_left_ = fetches_between_simple_tries;
  }
  return found;
}

Result<jobs::Dispatched> JobFetcher::dispatch(const Fetch& fetch, const jobs::FetchPlan& plan) {
  jobs::Dispatched dispatched;
  if (plan.selections.empty()) return dispatched;
  std::vector<Call> calls;
  FetchStatement statement("jobs_dispatch", fetch.request, [&](const Call& call) -> Result<Rows> {
    calls.push_back(call);
    const auto results = POSTRIDER_TRY(connection_.write(calls, fetch.deadline));
    return results.back();
  });
  fetch.bind_limits(statement.query(), plan.sources);
  bind_selections(statement.query(), plan.selections);
  if (const auto queues = bind_parallel_keys(statement.query(), plan.selections); !queues.empty())
    calls.emplace_back(Call{"jobs_lock_parallel_keys"}).parameters.texts(queues);
  const auto rows = POSTRIDER_TRY(statement.run());
  for (int row = 0; row < rows.size(); ++row) {
    dispatched.tasks.push_back(read_task(rows, row));
    dispatched.selections.push_back(
        static_cast<std::size_t>(rows.integer(row, fetched_selection) - 1));
    dispatched.is_cut_by_bytes = rows.boolean(row, fetched_cut);
  }
  return dispatched;
}

Result<Rows> JobFetcher::write_and_measure(const Fetch& fetch, const Call& call) {
  const auto& read_counter = fetch.read_counter;
  const auto calls =
      read_counter ? std::vector{*read_counter, call, *read_counter} : std::vector{call};
  const auto results = POSTRIDER_TRY(connection_.write(calls, fetch.deadline));
  if (read_counter) positions_.on_measured(fetch.positions, results.front(), results.back());
  return results.at(read_counter ? 1 : 0);
}

}  // namespace postrider::store::postgres
