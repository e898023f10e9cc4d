#include "store/sql/outbox/counts.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

/// The numbers of some old events, each of which stands for `weight` numbers.
struct OldSample {
  std::vector<std::int64_t> seqs;
  std::int64_t weight = 1;
  std::int64_t last = 0;  ///< the newest of the old events
};

/// Takes one number from each block of `weight`. Its place in the block is a hash, so the sample
/// follows no rhythm of the application, and finds the same cached pages the next time.
OldSample sample_between(std::int64_t first, std::int64_t last, std::int64_t exact_rows) {
  constexpr std::int64_t max_sample_size = 4000;
  const auto size = std::min(exact_rows / 4, max_sample_size);
  OldSample sample{{}, 1, last};
  if (size == 0) return sample;
  const auto weight = std::bit_ceil(static_cast<std::uint64_t>((last - first) / size + 1));
  sample.weight = static_cast<std::int64_t>(weight);
  for (auto block = first / sample.weight; block <= last / sample.weight; ++block) {
    const auto hash = (static_cast<std::uint64_t>(block) * 0x9e3779b97f4a7c15U) >> 24U;
    const auto seq = block * sample.weight + static_cast<std::int64_t>(hash % weight);
    if (seq >= first && seq <= last) sample.seqs.push_back(seq);
  }
  return sample;
}

/// Asks whether a table has more rows than are counted exactly.
class OldRows {
 public:
  OldRows(Session& session, std::string_view statement, std::optional<std::int64_t> exact_rows)
      : query_(session.named(statement)), exact_rows_(exact_rows) {
    if (exact_rows) query_.bind(":newest", *exact_rows).queue(Then::more);
  }

  /// Returns nothing if the whole table is to be read.
  Result<std::optional<OldSample>> sample() {
    if (!exact_rows_) return std::optional<OldSample>();
    return query_.first([&](const Query& row) {
      return sample_between(row.integer(0), row.integer(1), *exact_rows_);
    });
  }

 private:
  AnyQuery query_;
  std::optional<std::int64_t> exact_rows_;
};

AnyQuery queued_query(Session& session, std::string_view name) {
  auto query = session.named(name);
  query.queue(Then::more);
  return query;
}

struct DeliveryTally {
  std::map<std::string, DeliveryCounts> routes;
  std::map<std::pair<std::string, std::string>, JobCounts> jobs;

  /// Adds the rows of a statement with the columns `{status_counts}`.
  Result<void> add(Query& rows, std::int64_t weight, Timestamp now) {
    while (rows.next()) {
      auto& route = routes[rows.text(0)];
      route.route = rows.text(0);
      route.held += rows.integer(3);
      add_states(rows, weight, now, route);
      if (rows.is_null(2)) continue;
      auto& job = jobs[{rows.text(1), rows.text(2)}];
      job.queue = rows.text(1);
      job.job = rows.text(2);
      int column = add_states(rows, weight, now, job);
      for (auto* count : {&job.deaths, &job.snoozes, &job.interruptions})
        *count += weight * rows.integer(column++);
    }
    return rows.result();
  }

  /// Adds the rows of `owed_totals`. An owed event counts as a delivery that is due, and that of a
  /// subscriber also as a job, which runs if it is reserved.
  Result<void> add_owed(Query& rows, Timestamp now) {
    while (rows.next()) {
      auto& route = routes[rows.text(0)];
      route.route = rows.text(0);
      add_backlog(rows, now, route);
      if (rows.is_null(3)) continue;
      auto& job = jobs[{rows.text(3), rows.text(4)}];
      job.queue = rows.text(3);
      job.job = rows.text(4);
      add_backlog(rows, now, job);
    }
    return rows.result();
  }

  template <class Counts>
  static void add_backlog(const Query& row, Timestamp now, Counts& counts) {
    const auto running = std::min(row.integer(7), row.integer(1));
    counts.due += row.integer(1) - running;
    counts.dispatched += running;
    counts.oldest_dispatched_age = std::max(counts.oldest_dispatched_age, age_in(row, 8, now));
    if (running == row.integer(1)) return;
    auto age = age_in(row, 2, now);
    for (const int column : {5, 6}) {
      if (!row.is_null(3) && !row.is_null(column)) age = std::min(age, age_in(row, column, now));
    }
    counts.oldest_due_age = std::max(counts.oldest_due_age, age);
  }

  /// Returns the next column.
  template <class Counts>
  static int add_states(const Query& row, std::int64_t weight, Timestamp now, Counts& counts) {
    int column = 4;
    for (auto* count :
         {&counts.due, &counts.delayed, &counts.dispatched, &counts.overdue, &counts.completed,
          &counts.failed, &counts.discarded, &counts.cancelled, &counts.retries})
      *count += weight * row.integer(column++);
    for (auto* age : {&counts.oldest_due_age, &counts.oldest_dispatched_age})
      *age = std::max(*age, age_in(row, column++, now));
    return column;
  }
};

/// Sends the last statements of the transaction.
Result<DeliveryTally> tally_deliveries(Session& session, const std::optional<OldSample>& old,
                                       Timestamp now) {
  DeliveryTally tally;
  if (!old) {
    auto all = session.named("counts_all");
    all.bind(":now", now).queue(Then::commit);
    POSTRIDER_TRY(tally.add(all, 1, now));
    return tally;
  }
  if (session.dialect() == Dialect::postgres)
    POSTRIDER_TRY(session.named("counts_prefer_indexes").run_queued());
  auto open = session.named("counts_open");
  auto newest = session.named("counts_finished_after");
  auto sampled = session.named("counts_finished_sample");
  open.bind(":now", now).queue(Then::more);
  newest.bind(":now", now).bind(":last", old->last).queue(Then::more);
  sampled.bind(":now", now).bind_list(":seqs", old->seqs).queue(Then::commit);
  POSTRIDER_TRY(tally.add(open, 1, now));
  POSTRIDER_TRY(tally.add(newest, 1, now));
  POSTRIDER_TRY(tally.add(sampled, old->weight, now));
  return tally;
}

PartitionState read_partition(const Query& row, Timestamp now) {
  PartitionState state;
  state.partition = Partition(static_cast<std::int32_t>(row.integer(0)));
  const auto leased_until = row.time(2);
  if (leased_until && *leased_until > now) {
    state.owner = row.text(1);
    state.remaining = until(*leased_until, now);
  } else {
    state.lapsed = age_in(row, 2, now);
  }
  state.suspicion = read_suspicion(row, 3);
  return state;
}

QueueState read_queue_state(const Query& row) {
  QueueState state;
  state.queue = row.text(0);
  state.paused_at = row.time(1);
  state.paused_by = row.text(2);
  state.reason = row.text(3);
  if (!row.is_null(4))
    state.rate_limit = RateLimit{static_cast<int>(row.integer(4)), milliseconds(row.integer(5))};
  return state;
}

Result<Status> read_status(Session& session, const CountRequest& request) {
  // PostgreSQL's events_count has an estimate of its own.
  OldRows events_bound(session, "counts_old_events",
                       session.dialect() == Dialect::postgres ? std::nullopt : request.exact_rows);
  OldRows deliveries_bound(session, "counts_old_deliveries", request.exact_rows);
  const auto now = POSTRIDER_TRY(session.now(request.now));
  const auto old_events = POSTRIDER_TRY(events_bound.sample());
  const auto old_deliveries = POSTRIDER_TRY(deliveries_bound.sample());

  auto events = session.named(old_events ? "counts_events_sample" : "events_count");
  if (old_events) events.bind_list(":seqs", old_events->seqs);
  events.queue(Then::more);
  auto partitions = queued_query(session, "partitions_status");
  auto paused = queued_query(session, "routes_list");
  auto throttles = session.named("throttles_list");
  throttles.bind(":now", now).queue(Then::more);
  auto owed = queued_query(session, "owed_totals");
  auto tally = POSTRIDER_TRY(tally_deliveries(session, old_deliveries, now));
  POSTRIDER_TRY(tally.add_owed(owed, now));

  Status status;
  status.estimated = old_events || old_deliveries;
  if (!events.next()) return events.result().error();
  auto total = events.integer(0);
  if (old_events) total = *request.exact_rows + total * old_events->weight;
  status.events = {std::max(total, events.integer(1)), events.integer(1), age_in(events, 2, now)};
  for (auto& [route, counts] : tally.routes)
    status.routes.push_back(std::move(counts));
  status.partitions =
      POSTRIDER_TRY(partitions.all([&](const Query& row) { return read_partition(row, now); }));
  status.paused_routes = POSTRIDER_TRY(texts_of(paused));
  while (throttles.next())
    status.throttles.push_back({throttles.text(0), until(throttles.time(1).value_or(now), now)});
  POSTRIDER_TRY(throttles.result());
  return status;
}

Result<JobStatus> read_job_status(Session& session, const CountRequest& request) {
  OldRows bound(session, "counts_old_deliveries", request.exact_rows);
  const auto now = POSTRIDER_TRY(session.now(request.now));
  const auto old = POSTRIDER_TRY(bound.sample());
  auto queues = queued_query(session, "queues_list");
  auto owed = queued_query(session, "owed_totals");
  auto tally = POSTRIDER_TRY(tally_deliveries(session, old, now));
  POSTRIDER_TRY(tally.add_owed(owed, now));
  JobStatus status;
  status.estimated = old.has_value();
  for (auto& [name, counts] : tally.jobs)
    status.jobs.push_back(std::move(counts));
  status.queues = POSTRIDER_TRY(queues.all(read_queue_state));
  return status;
}

}  // namespace

Result<Status> count_status(Connection& connection, const CountRequest& request,
                            Deadline deadline) {
  return connection.read(deadline, [&] { return read_status(connection, request); });
}

Result<JobStatus> count_job_status(Connection& connection, const CountRequest& request,
                                   Deadline deadline) {
  return connection.read(deadline, [&] { return read_job_status(connection, request); });
}

}  // namespace postrider::store
