#include "store/sql/jobs/lane_queries.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "base/try.hpp"
#include "store/sql/jobs/key_lists.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {
namespace {

/// The columns of `waiting_job_columns` that tell a job's lane.
enum LaneColumn : std::uint8_t {
  status_column = 7,
  transport_column,
  priority_column,
  route_column
};
constexpr int job_name_column = waiting_job_columns - 1;

/// A serial key's running jobs stand before those that may start, so a read takes some more.
constexpr std::size_t running_allowance = 4;
constexpr std::size_t serial_read_growth = 8;
constexpr std::size_t jump_growth = 4;

}  // namespace

JobPlace read_job_place(const Query& row) {
  const auto id = Uuid::parse(row.text(1));
  return {row.time(0).value_or(Timestamp()), id ? *id : Uuid()};
}

WaitingJob read_waiting_job(const Query& row) {
  return {read_job_place(row), row.text(2),          row.optional_text(3),
          row.integer(4),      row.optional_text(5), milliseconds(row.integer(6))};
}

bool is_due_in_lane(const Query& row, const JobLane& lane, Timestamp now) {
  if (row.text(status_column) != "pending" || row.time(0) > now) return false;
  if (lane.is_route)
    return row.text(transport_column) == "broker" && row.text(route_column) == lane.name;
  return row.text(transport_column) == "database" && row.text(2) == lane.name &&
         row.integer(priority_column) == lane.priority;
}

bool LaneQueries::is_passed(const Query& row) const {
  return !passed_.empty() && (std::ranges::contains(passed_.routes, row.text(route_column)) ||
                              std::ranges::contains(passed_.names, row.text(job_name_column)));
}

AnyQuery LaneQueries::in_lane(std::string_view statement, const JobPlace& from) {
  auto rows = session_.named(statement);
  session_.bind_lane(rows, lane_, std::max(from, start_), now_);
  return rows;
}

Result<WaitingJobs> LaneQueries::front(std::size_t limit) {
  bool is_first = true;
  return in_lane("fetch_front", start_).bind(":jobs", as_limit(limit)).all([&](const Query& row) {
    if (std::exchange(is_first, false)) priority_ = row.integer(priority_column);
    auto job = read_waiting_job(row);
    job.is_passed = is_passed(row);
    return job;
  });
}

Result<std::optional<JobPlace>> LaneQueries::place_after(const JobPlace& from, std::size_t jobs) {
  return in_lane("fetch_place_after", from).bind(":jobs", as_limit(jobs)).first(read_job_place);
}

Result<WaitingJobs> LaneQueries::keyless(const JobPlace& from, std::size_t jobs,
                                         std::size_t limit) {
  auto rows = in_lane("fetch_keyless", from);
  rows.bind_list(":passed_routes", passed_.routes).bind_list(":passed_names", passed_.names);
  return rows.bind(":jobs", as_limit(jobs)).bind(":limit", as_limit(limit)).all(read_waiting_job);
}

Result<WaitingJobs> LaneQueries::without_keys(const std::vector<std::string>& keys,
                                              const JobPlace& from, std::size_t jobs,
                                              std::size_t limit) {
  auto rows = in_lane("fetch_without_keys", from);
  rows.bind_list(":passed_routes", passed_.routes).bind_list(":passed_names", passed_.names);
  rows.bind(":queue", queue_).bind_list(":keys", keys).bind(":jobs", as_limit(jobs));
  return rows.bind(":limit", as_limit(limit)).all(read_waiting_job);
}

Result<std::optional<WaitingJob>> LaneQueries::first_of_other_queue() {
  return in_lane("fetch_first_of_other_queue", start_)
      .bind(":queue", queue_)
      .first(read_waiting_job);
}

Result<std::optional<HaltChecksum>> LaneQueries::halt_checksum() {
  if (has_other_queue_) return std::optional<HaltChecksum>();
  return session_.named("fetch_halt_checksum").bind(":queue", queue_).first([](const Query& row) {
    return HaltChecksum(row.integer(0), row.integer(1));
  });
}

// PostgreSQL returns each key once, so the first statement is enough there. Elsewhere it is enough
// if keys have one job each.
Result<std::vector<std::string>> LaneQueries::keys_after(KeyKind kind, const std::string& after,
                                                         std::size_t limit) {
  auto keys = POSTRIDER_TRY(key_entries(kind, after, limit));
  bool has_more = keys.size() == limit;
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  const bool is_local = session_.dialect() == Dialect::sqlite;
  while (has_more && keys.size() < limit) {
    const auto jumps = is_local ? 1 : std::min(jump_growth * keys.size(), limit - keys.size());
    const auto next = POSTRIDER_TRY(is_local ? key_entries(kind, keys.back(), jumps)
                                             : jump_over_keys(kind, keys.back(), jumps));
    keys.insert(keys.end(), next.begin(), next.end());
    has_more = next.size() == jumps;
  }
  return keys;
}

Result<std::vector<std::string>> LaneQueries::key_entries(KeyKind kind, const std::string& after,
                                                          std::size_t limit) {
  auto rows = session_.named(kind == KeyKind::serial ? "fetch_serial_keys" : "fetch_fairness_keys");
  rows.bind(":queue", queue_).bind(":after", after).bind(":limit", as_limit(limit));
  return texts_of(rows);
}

// For DISTINCT, GROUP BY and recursive queries, MySQL and MariaDB read every job of each key. So
// each jump is a statement, and a variable links those of one round trip.
Result<std::vector<std::string>> LaneQueries::jump_over_keys(KeyKind kind, const std::string& after,
                                                             std::size_t jumps) {
  std::vector<AnyQuery> reached;
  while (reached.size() < jumps) {
    auto jump = session_.named(kind == KeyKind::serial ? "fetch_jump_to_serial_key"
                                                       : "fetch_jump_to_fairness_key");
    if (reached.empty()) jump.bind(":after", after);
    POSTRIDER_TRY(jump.bind(":queue", queue_).run_queued());
    reached.emplace_back(session_.named("fetch_reached_key")).queue(Then::more);
  }
  std::vector<std::string> keys;
  for (auto& row : reached) {
    if (row.next() && !row.is_null(0)) keys.push_back(row.text(0));
    POSTRIDER_TRY(row.result());
  }
  return keys;
}

Result<WaitingJobs> LaneQueries::first_jobs(KeyKind kind, const std::vector<std::string>& keys,
                                            std::size_t per_key) {
  if (kind == KeyKind::serial) {
    auto found = POSTRIDER_TRY(first_serial_jobs(queue_, keys, per_key));
    return std::move(found.jobs);
  }
  auto rows = POSTRIDER_TRY(rows_of_keys(kind, queue_, keys, per_key));
  WaitingJobs jobs;
  for (auto& row : rows) {
    if (row.is_due_in_lane) jobs.push_back(std::move(row.job));
  }
  return jobs;
}

// Only the first `serial_limit` open jobs of a key may start. A key is read again, and further, if
// too many of those that were read are running or are not due.
Result<SerialJobs> LaneQueries::first_serial_jobs(const std::string& queue,
                                                  std::vector<std::string> keys,
                                                  std::size_t per_key) {
  struct Line {
    std::size_t read = 0;
    bool is_complete = false;
    WaitingJobs ready;
  };
  SerialJobs found;
  for (auto limit = per_key + running_allowance; !keys.empty(); limit *= serial_read_growth) {
    auto rows = POSTRIDER_TRY(rows_of_serial_keys(queue, keys, limit));
    std::map<std::string, Line> lines;
    for (auto& row : rows) {
      found.has_halted_keys = found.has_halted_keys || row.is_halted;
      if (row.is_halted) continue;
      auto& line = lines[row.job.serial_key.value_or("")];
      if (line.ready.size() == per_key) continue;
      const auto serial_limit = row.job.serial_limit;
      const bool is_admitted = std::cmp_less_equal(++line.read, serial_limit);
      if (is_admitted && row.is_due_in_lane) line.ready.push_back(std::move(row.job));
      line.is_complete =
          line.ready.size() == per_key || std::cmp_greater_equal(line.read, serial_limit);
    }
    for (auto& key : std::exchange(keys, {})) {
      if (!lines.contains(key)) found.idle_keys.push_back(std::move(key));
    }
    for (const auto& [key, line] : lines) {
      if (line.is_complete || line.read < limit) {
        found.jobs.insert(found.jobs.end(), line.ready.begin(), line.ready.end());
      } else {
        keys.push_back(key);
      }
    }
  }
  return found;
}

LaneQueries::Row LaneQueries::read_row(const Query& row, KeyKind kind) const {
  return {read_waiting_job(row), is_due_in_lane(row, lane_, now_) && !is_passed(row),
          kind == KeyKind::serial && row.integer(waiting_job_columns) != 0};
}

Result<std::vector<LaneQueries::Row>> LaneQueries::rows_of_serial_keys(
    const std::string& queue, const std::vector<std::string>& keys, std::size_t limit) {
  const auto read = [this](const Query& row) { return read_row(row, KeyKind::serial); };
  auto listed = POSTRIDER_TRY(list_open_jobs<Row>(session_, queue, keys, now_, read));
  auto found = POSTRIDER_TRY(rows_of_keys(KeyKind::serial, queue, listed.cut_off, limit));
  for (auto& [key, rows] : listed.jobs) {
    rows.resize(std::min(rows.size(), limit));
    std::ranges::move(rows, std::back_inserter(found));
  }
  return found;
}

// One statement reads all keys on PostgreSQL, and one key elsewhere.
Result<std::vector<LaneQueries::Row>> LaneQueries::rows_of_keys(
    KeyKind kind, const std::string& queue, const std::vector<std::string>& keys,
    std::size_t limit) {
  const bool at_once = session_.dialect() == Dialect::postgres;
  std::vector<Row> found;
  const auto bind = [&](AnyQuery& rows, std::size_t i) {
    at_once ? rows.bind_list(":keys", keys) : rows.bind(":key", keys[i]);
    rows.bind(":queue", queue).bind(":limit", as_limit(limit)).bind(":now", now_);
    if (kind == KeyKind::serial) return;
    rows.bind(":transport", lane_.is_route ? "broker" : "database");
    rows.bind(":priority", priority_);
  };
  const auto read = [&](Query& rows, std::size_t) {
    while (rows.next())
      found.push_back(read_row(rows, kind));
    return rows.result();
  };
  POSTRIDER_TRY(
      session_.run_each(kind == KeyKind::serial ? "fetch_serial_jobs" : "fetch_fairness_jobs",
                        at_once ? 1 : keys.size(), bind, read));
  return found;
}

}  // namespace postrider::store::jobs
