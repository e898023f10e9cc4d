#include "store/postgres/jobs/postgres_job_positions.hpp"

#include <algorithm>
#include <utility>

#include "store/postgres/connection/postgres_dead_entries.hpp"
#include "store/postgres/connection/postgres_rows.hpp"

namespace postrider::store::postgres {
namespace {

constexpr std::int32_t first_priority = -100;
constexpr std::int32_t last_priority = 100;
/// A position stays this far behind the present, so that the jobs of short transactions are found
/// at once although their due time precedes their commit.
constexpr milliseconds commit_allowance{250};

/// The columns of `jobs_queue_lanes` and `jobs_route_lanes`.
enum LaneColumn : std::uint8_t {
  lane_name,
  lane_priority,
  lane_time,
  lane_id,
  lane_has_serial_key,
  lane_entries,
  lane_now
};

Timestamp time_of(const JobPositions::Fetch& fetch) {
  return fetch.now.value_or(system_clock().wall());
}

/// `Rows` reads a time that it cannot represent as 1970, which would be behind the job.
JobPosition position_at(const Rows& rows, int row) {
  const auto time = rows.time(row, lane_time);
  return time > Timestamp() ? JobPosition{time, rows.uuid(row, lane_id)} : JobPosition();
}

struct PositionArrays {
  std::vector<std::string> names;
  std::vector<std::int32_t> priorities;
  std::vector<std::optional<Timestamp>> times;
  std::vector<Uuid> ids;

  void add(const std::string& name, std::int32_t priority, const JobPosition& position) {
    names.push_back(name);
    priorities.push_back(priority);
    times.push_back(position.available_at);
    ids.push_back(position.id);
  }
  void append_to(Parameters& parameters) const {
    parameters.texts(names).small_integers(priorities).optional_times(times).uuids(ids);
  }
};

}  // namespace

/// The ranges of the index that one statement probes.
struct JobPositions::Ranges {
  PositionArrays starts;
  std::vector<std::int32_t> last_priorities;
  std::vector<std::string> scanned;  // the names that have one range per lane, from its front

  void add(const std::string& name, std::int32_t priority, const JobPosition& start,
           std::int32_t last) {
    starts.add(name, priority, start);
    last_priorities.push_back(last);
  }
};

Result<std::optional<DueLanes>> JobPositions::find_lanes(PostgresConnection& connection,
                                                         const Fetch& fetch, Deadline deadline) {
  const auto is_slow = [this](const auto& name) { return sources_[name].is_slow; };
  if (fetch.max_delay.count() == 0 || std::ranges::none_of(fetch.names, is_slow)) {
    return std::optional<DueLanes>();
  }
  Ranges ranges;
  ranges.add("", 0, {}, 0);  // It is empty, so its row has the count before the first real probe.
  for (const auto& name : fetch.names)
    add_ranges(name, needs_check(name, fetch), ranges);
  std::vector<Call> calls{{broker_ ? "jobs_route_lanes" : "jobs_queue_lanes"}};
  ranges.starts.append_to(calls[0].parameters.time_if(fetch.now));
  calls[0].parameters.small_integers(ranges.last_priorities);
  const auto results = connection.read(calls, deadline);
  if (!results) return results.error();

  choose_slow_lanes(ranges, results->front());
  // The interval starts after the scan, so fetches get their turn however long a scan takes.
  for (const auto& name : ranges.scanned)
    sources_[name].checked_at = time_of(fetch);
  auto due = advance(fetch, results->front());
  due.scanned = !ranges.scanned.empty();
  return std::optional(std::move(due));
}

bool JobPositions::needs_check(const std::string& name, const Fetch& fetch) const {
  const auto found = sources_.find(name);
  if (found == sources_.end()) return true;
  const auto age = time_of(fetch) - found->second.checked_at;
  return age < milliseconds(0) || age >= fetch.max_delay;
}

void JobPositions::add_ranges(const std::string& name, bool scans, Ranges& ranges) {
  auto priority = broker_ ? 0 : first_priority;
  const auto last = broker_ ? 0 : last_priority;
  if (scans) {
    ranges.scanned.push_back(name);
    for (; priority <= last; ++priority)
      ranges.add(name, priority, {}, priority);
    return;
  }
  JobPosition start;
  for (const auto& [slow_priority, position] : sources_[name].positions) {
    if (slow_priority > priority) ranges.add(name, priority, start, slow_priority - 1);
    priority = slow_priority;
    start = position;
  }
  ranges.add(name, priority, start, last);
}

void JobPositions::choose_slow_lanes(const Ranges& ranges, const Rows& rows) {
  for (const auto& name : ranges.scanned)
    sources_[name] = {};
  for (std::size_t range = 1; range < ranges.last_priorities.size(); ++range) {
    const auto row = static_cast<int>(range);
    const auto read = rows.any_integer(row, lane_entries) - rows.any_integer(row - 1, lane_entries);
    const auto& name = ranges.starts.names[range];
    if (read <= max_dead_entries || std::ranges::count(ranges.scanned, name) == 0) continue;
    sources_[name].is_slow = true;
    sources_[name].positions[ranges.starts.priorities[range]] = {};
  }
}

// A position never passes a pending job, not even one that another worker is taking, because that
// transaction may roll back.
DueLanes JobPositions::advance(const Fetch& fetch, const Rows& rows) {
  const auto now = rows.time(0, lane_now);
  const auto settled = now - commit_allowance;
  DueLanes due;
  const auto look_again_in = [&](milliseconds wait) {
    due.next_in = std::min(wait, due.next_in.value_or(wait));
  };
  for (const auto& name : fetch.names) {
    auto& source = sources_[name];
    for (auto& [priority, position] : source.positions)
      position = {settled, Uuid()};
    if (source.is_slow) look_again_in(until(source.checked_at + fetch.max_delay, time_of(fetch)));
  }
  for (int row = 0; row < rows.size(); ++row) {
    if (rows.is_null(row, lane_priority)) continue;
    DueLanes::Lane lane{std::string(rows.text(row, lane_name)),
                        rows.smallest_integer(row, lane_priority), position_at(rows, row),
                        rows.boolean(row, lane_has_serial_key)};
    const auto time = rows.time(row, lane_time);
    auto& positions = sources_[lane.name].positions;
    if (time < settled && positions.contains(lane.priority)) positions[lane.priority] = lane.first;
    if (time > now) {
      look_again_in(until(time, now));
    } else {
      due.lanes.push_back(std::move(lane));
    }
  }
  return due;
}

std::optional<Call> JobPositions::read_counter(const Fetch& fetch) const {
  const auto is_due = [&](const auto& name) { return needs_check(name, fetch); };
  if (fetch.max_delay.count() == 0 || std::ranges::none_of(fetch.names, is_due)) {
    return std::nullopt;
  }
  Call call{"jobs_entries_read"};
  call.parameters.boolean(broker_);
  return call;
}

// After a slow fetch the names stay due for a check, so the next fetch scans them.
void JobPositions::on_measured(const Fetch& fetch, const Rows& before, const Rows& after) {
  const bool is_slow = after.any_integer(0, 0) - before.any_integer(0, 0) > max_dead_entries;
  for (const auto& name : fetch.names)
    sources_[name] = {is_slow, is_slow ? Timestamp() : time_of(fetch), {}};
}

}  // namespace postrider::store::postgres
