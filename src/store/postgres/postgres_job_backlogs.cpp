#include "store/postgres/postgres_job_backlogs.hpp"

#include <algorithm>
#include <utility>

namespace postrider::store::postgres {
namespace {

constexpr milliseconds backlog_scan_interval{250};
// Scans start small, because most queues have no backlog, and grow while they find no end.
constexpr std::int64_t backlog_scan_growth = 64;
constexpr std::int64_t max_backlog_scan_jobs = 1 << 18;

/// Positions in index ranges, as the four arrays that the statements take.
struct RangePositions {
  std::vector<std::string> names;
  std::vector<std::int32_t> priorities;
  std::vector<std::optional<Timestamp>> times;
  std::vector<Uuid> ids;

  /// Without a time, the position is the start of the range.
  void add(const DueRangeId& range, std::optional<Timestamp> time, const Uuid& id) {
    names.push_back(range.first);
    priorities.push_back(range.second);
    times.push_back(time);
    ids.push_back(id);
  }
  void append_to(Parameters& parameters) const {
    parameters.texts(names).small_integers(priorities).optional_times(times).uuids(ids);
  }
};

}  // namespace

void JobBacklogs::add_parameters(const std::vector<std::string>& names,
                                 Parameters& parameters) const {
  RangePositions ends;
  decltype(SerialBacklog::keys) merged;
  for (const auto& [id, range] : ranges_) {
    if (std::ranges::count(names, id.first) == 0) continue;
    ends.add(id, range.end_at, range.end_id);
    for (const auto& [key, limit] : range.backlog.keys)
      merged[key] = std::max(merged[key], limit);
  }
  std::vector<std::string> queues;
  std::vector<std::string> keys;
  std::vector<std::int64_t> limits;
  for (const auto& [key, limit] : merged) {
    queues.push_back(key.first);
    keys.push_back(key.second);
    limits.push_back(limit);
  }
  ends.append_to(parameters);
  parameters.texts(queues).texts(keys).integers(limits);
}

std::optional<Call> JobBacklogs::scan(const std::vector<std::string>& names,
                                      std::optional<Timestamp> now) {
  now_ = now.value_or(system_clock().wall());
  std::vector<std::string> due;
  for (const auto& name : names) {
    auto& last = scanned_at_[name];
    if (last <= now_ && now_ - last < backlog_scan_interval) continue;
    last = now_;
    due.push_back(name);
  }
  if (due.empty()) return std::nullopt;
  RangePositions starts;
  std::vector<std::int64_t> sizes;
  rereading_.clear();
  for (auto& [id, range] : ranges_) {
    if (std::ranges::count(due, id.first) == 0) continue;
    const bool stale = range.backlog.is_stale(now_);
    if (stale) {
      rereading_.push_back(id);
      range.scan_jobs = std::min(range.backlog.jobs + range.scan_jobs, max_backlog_scan_jobs);
    }
    starts.add(id, stale ? std::nullopt : std::optional(range.end_at), range.end_id);
    sizes.push_back(range.scan_jobs);
  }
  Call call{"jobs_backlogs"};
  call.parameters.time_if(now).boolean(transport_ == JobTransport::broker).texts(due);
  starts.append_to(call.parameters);
  call.parameters.integers(sizes).integer(SerialBacklog::min_jobs);
  call.parameters.integer(SerialBacklog::min_age.count());
  call.parameters.integer(static_cast<std::int64_t>(SerialBacklog::max_keys));
  return call;
}

void JobBacklogs::on_scanned(const Rows& rows) {
  for (const auto& id : std::exchange(rereading_, {}))
    ranges_[id].backlog = {};
  for (int row = 0; row < rows.size();)
    row = extend(rows, row);
  // The last row that a scan reads is never skipped.
  std::erase_if(ranges_, [](const auto& entry) {
    return entry.second.backlog.jobs < SerialBacklog::min_jobs - 1;
  });
}

int JobBacklogs::extend(const Rows& rows, int first) {
  const auto id_of = [&](int row) {
    return DueRangeId{std::string(rows.text(row, 0)), rows.small_integer(row, 1)};
  };
  const auto id = id_of(first);
  auto& range = ranges_[id];
  if (range.backlog.jobs == 0) range.backlog.read_at = now_;
  std::int64_t read = 0;
  bool open = true;
  int row = first;
  for (; row < rows.size() && id_of(row) == id; ++row) {
    if (!open) continue;
    read = rows.integer(row, 2);
    range.end_at = rows.time(row, 3);
    range.end_id = rows.uuid(row, 4);
    const bool blocked = rows.boolean(row, 9);
    open = !rows.boolean(row, 8) && (blocked || rows.boolean(row, 10));
    if (!open) continue;
    const bool remembered = range.backlog.add_key(
        std::string(rows.text(row, 5)), std::string(rows.text(row, 6)), rows.integer(row, 7));
    open = remembered || blocked;
  }
  range.backlog.jobs += read - 1;
  const bool found_no_end = read == range.scan_jobs;
  if (found_no_end) scanned_at_.erase(id.first);
  range.scan_jobs = std::min((found_no_end ? read : SerialBacklog::min_jobs) * backlog_scan_growth,
                             max_backlog_scan_jobs);
  return row;
}

}  // namespace postrider::store::postgres
