#include "store/sql/jobs/lane_queries.hpp"

#include <algorithm>
#include <map>

#include "base/try.hpp"

namespace postrider::store::jobs {
namespace {

/// The columns of `waiting_job_columns` that tell a job's lane.
enum LaneColumn : std::uint8_t {
  status_column = 7,
  transport_column,
  priority_column,
  route_column
};

/// A serial key's running jobs stand before those that may start, so a read takes some more.
constexpr std::size_t running_allowance = 4;
constexpr std::size_t serial_read_growth = 8;

std::int64_t as_limit(std::size_t count) {
  return static_cast<std::int64_t>(count);
}

JobPlace read_job_place(const Query& row) {
  const auto id = Uuid::parse(row.text(1));
  return {row.time(0).value_or(Timestamp()), id ? *id : Uuid()};
}

WaitingJob read_waiting_job(const Query& row) {
  return {read_job_place(row), row.text(2),          row.optional_text(3),
          row.integer(4),      row.optional_text(5), milliseconds(row.integer(6))};
}

}  // namespace

AnyQuery LaneQueries::in_lane(std::string_view of_queue, std::string_view of_route,
                              const JobPlace& from) {
  auto rows = session_.named(lane_.is_route ? of_route : of_queue);
  rows.bind(":name", lane_.name);
  if (!lane_.is_route) rows.bind(":priority", std::int64_t{lane_.priority});
  const auto place = std::max(from, start_);
  rows.bind(":from_time", place.available_at).bind_id(":from_id", place.id);
  return rows;
}

Result<WaitingJobs> LaneQueries::front(std::size_t limit) {
  auto rows = in_lane("turns_front_of_queue", "turns_front_of_route", start_);
  rows.bind(":now", now_).bind(":limit", as_limit(limit));
  return rows.all([this](const Query& row) {
    if (queue_.empty()) {
      queue_ = row.text(2);
      priority_ = row.integer(priority_column);
    }
    return read_waiting_job(row);
  });
}

Result<std::optional<JobPlace>> LaneQueries::place_after(const JobPlace& from, std::size_t jobs) {
  auto row = in_lane("turns_place_in_queue", "turns_place_in_route", from);
  return row.bind(":now", now_).bind(":jobs", as_limit(jobs)).first(read_job_place);
}

Result<WaitingJobs> LaneQueries::keyless(const JobPlace& from, std::size_t jobs,
                                         std::size_t limit) {
  auto rows = in_lane("turns_keyless_in_queue", "turns_keyless_in_route", from);
  rows.bind(":now", now_).bind(":jobs", as_limit(jobs));
  return rows.bind(":limit", as_limit(limit)).all(read_waiting_job);
}

// PostgreSQL jumps from key to key by itself. Elsewhere a page has a row for each job, so it grows
// only while it finds many keys.
Result<std::vector<std::string>> LaneQueries::keys_after(KeyKind kind, const std::string& after,
                                                         std::size_t limit) {
  std::vector<std::string> keys;
  auto page = session_.dialect() == Dialect::postgres ? limit : 2;
  while (keys.size() < limit) {
    page = std::min(page, limit - keys.size());
    const auto last = keys.empty() ? after : keys.back();
    auto rows =
        session_.named(kind == KeyKind::serial ? "turns_serial_keys" : "turns_fairness_keys");
    rows.bind(":queue", queue_).bind(":after", last).bind(":limit", as_limit(page));
    const auto known = keys.size();
    std::size_t read = 0;
    for (; rows.next(); ++read) {
      if (auto key = rows.text(0); keys.empty() || key != keys.back())
        keys.push_back(std::move(key));
    }
    POSTRIDER_TRY(rows.result());
    if (read < page || keys.size() == known) break;
    page = 4 * (keys.size() - known);
  }
  return keys;
}

Result<WaitingJobs> LaneQueries::first_jobs(KeyKind kind, const std::vector<std::string>& keys,
                                            std::size_t per_key) {
  if (kind == KeyKind::serial) return first_serial_jobs(keys, per_key);
  auto rows = POSTRIDER_TRY(rows_of_keys(kind, keys, per_key));
  WaitingJobs jobs;
  for (auto& row : rows) {
    if (row.is_due_in_lane) jobs.push_back(std::move(row.job));
  }
  return jobs;
}

// Only the first `serial_limit` open jobs of a key may start. A key is read again, and further, if
// too many of those that were read are running or are not due.
Result<WaitingJobs> LaneQueries::first_serial_jobs(std::vector<std::string> keys,
                                                   std::size_t per_key) {
  struct Line {
    std::size_t read = 0;
    bool is_complete = false;
    WaitingJobs ready;
  };
  WaitingJobs jobs;
  for (auto limit = per_key + running_allowance; !keys.empty(); limit *= serial_read_growth) {
    auto rows = POSTRIDER_TRY(rows_of_keys(KeyKind::serial, keys, limit));
    std::map<std::string, Line> lines;
    for (auto& row : rows) {
      auto& line = lines[row.job.serial_key.value_or("")];
      if (line.is_complete) continue;
      const auto serial_limit = row.job.serial_limit;
      const bool is_admitted = std::cmp_less_equal(++line.read, serial_limit);
      if (is_admitted && row.is_due_in_lane) line.ready.push_back(std::move(row.job));
      line.is_complete =
          line.ready.size() == per_key || std::cmp_greater_equal(line.read, serial_limit);
    }
    keys.clear();
    for (const auto& [key, line] : lines) {
      if (line.is_complete || line.read < limit) {
        jobs.insert(jobs.end(), line.ready.begin(), line.ready.end());
      } else {
        keys.push_back(key);
      }
    }
  }
  return jobs;
}

// One statement reads all keys on PostgreSQL, and one key elsewhere.
Result<std::vector<LaneQueries::Row>> LaneQueries::rows_of_keys(
    KeyKind kind, const std::vector<std::string>& keys, std::size_t limit) {
  const std::string_view transport = lane_.is_route ? "broker" : "database";
  const bool at_once = session_.dialect() == Dialect::postgres;
  std::vector<Row> found;
  for (const auto& key : keys) {
    auto rows =
        session_.named(kind == KeyKind::serial ? "turns_serial_jobs" : "turns_fairness_jobs");
    at_once ? rows.bind_list(":keys", keys) : rows.bind(":key", key);
    rows.bind(":queue", queue_).bind(":limit", as_limit(limit));
    if (kind == KeyKind::fairness)
      rows.bind(":transport", transport).bind(":priority", priority_).bind(":now", now_);
    while (rows.next()) {
      auto& row = found.emplace_back(Row{read_waiting_job(rows)});
      const bool is_in_lane = lane_.is_route ? rows.text(route_column) == lane_.name
                                             : rows.integer(priority_column) == lane_.priority;
      row.is_due_in_lane = is_in_lane && rows.text(transport_column) == transport &&
                           rows.text(status_column) == "pending" &&
                           row.job.place.available_at <= now_;
    }
    POSTRIDER_TRY(rows.result());
    if (at_once) break;
  }
  return found;
}

Result<bool> queue_has_keys(Session& session, const std::string& queue) {
  auto row = session.named("turns_queue_has_keys");
  const bool has_keys = row.bind(":queue", queue).next() && row.integer(0) != 0;
  POSTRIDER_TRY(row.result());
  return has_keys;
}

}  // namespace postrider::store::jobs
