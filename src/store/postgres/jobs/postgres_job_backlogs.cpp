#include "store/postgres/jobs/postgres_job_backlogs.hpp"

#include <algorithm>
#include <utility>

namespace postrider::store::postgres {
namespace {

constexpr milliseconds backlog_scan_interval{250};
// Scans start small, because most queues have no backlog, and grow while they find no end.
constexpr std::int64_t backlog_scan_growth = 64;
constexpr std::int64_t max_passed_growth = 4;
constexpr std::int64_t unlimited_jobs = std::int64_t{1} << 40;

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

DueRangeId range_of(const Rows& rows, int row) {
  return {std::string(rows.text(row, 0)), rows.small_integer(row, 1)};
}

}  // namespace

void JobBacklogs::add_parameters(const std::vector<std::string>& names,
                                 Parameters& parameters) const {
  RangePositions ends;
  std::vector<std::int64_t> max_passed;
  decltype(SerialBacklog::keys) merged;
  for (const auto& [id, range] : ranges_) {
    if (std::ranges::count(names, id.first) == 0) continue;
    ends.add(id, range.skipped.end_at, range.skipped.end_id);
    const bool next_jobs_are_blocked = range.is_unfinished && !range.reread;
    max_passed.push_back(next_jobs_are_blocked ? SerialBacklog::min_jobs : range.max_passed);
    for (const auto& [key, limit] : range.skipped.backlog.keys)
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
  parameters.integers(max_passed).integer(usual_max_passed);
  parameters.texts(queues).texts(keys).integers(limits);
}

bool JobBacklogs::is_unfinished(const std::vector<std::string>& names) const {
  return std::ranges::any_of(ranges_, [&](const auto& entry) {
    return entry.second.is_unfinished && std::ranges::count(names, entry.first.first) > 0;
  });
}

std::optional<Call> JobBacklogs::scan(const std::vector<std::string>& names,
                                      std::optional<Timestamp> now) {
  now_ = now.value_or(system_clock().wall());
  scanning_.clear();
  for (const auto& name : names) {
    auto& last = scanned_at_[name];
    if (last <= now_ && now_ - last < backlog_scan_interval && !is_unfinished({name})) continue;
    last = now_;
    scanning_.push_back(name);
  }
  if (scanning_.empty()) return std::nullopt;
  RangePositions starts;
  std::vector<std::int64_t> sizes;
  for (auto& [id, range] : ranges_) {
    if (std::ranges::count(scanning_, id.first) == 0) continue;
    const auto& known = range.skipped.backlog;
    if (!range.is_unfinished && known.jobs > 0 && known.is_stale(now_)) {
      range.reread.emplace();
      range.scan_jobs = std::min(known.jobs + range.scan_jobs, SerialBacklog::max_read_jobs);
    }
    const auto& front = range.reread ? *range.reread : range.skipped;
    starts.add(id, front.end_at, front.end_id);
    sizes.push_back(range.scan_jobs);
  }
  Call call{"jobs_backlogs"};
  call.parameters.time_if(now).boolean(transport_ == JobTransport::broker).texts(scanning_);
  starts.append_to(call.parameters);
  call.parameters.integers(sizes).integer(SerialBacklog::min_jobs);
  call.parameters.integer(SerialBacklog::min_age.count());
  call.parameters.integer(static_cast<std::int64_t>(SerialBacklog::max_keys));
  return call;
}

void JobBacklogs::on_scanned(const Rows& rows) {
  std::map<DueRangeId, Scanned> found;
  for (int row = 0; row < rows.size();) {
    const auto id = range_of(rows, row);
    auto& range = ranges_[id];
    found[id] = extend(range.reread ? *range.reread : range.skipped, rows, row);
  }
  for (auto& [id, range] : ranges_) {
    if (std::ranges::count(scanning_, id.first) > 0) conclude(range, found[id]);
  }
  std::erase_if(ranges_, [](const auto& entry) {
    return entry.second.skipped.backlog.jobs == 0 && !entry.second.stopped_at;
  });
}

void JobBacklogs::on_failed() {
  for (auto& [id, range] : ranges_)
    range.max_passed = usual_max_passed;
}

JobBacklogs::Scanned JobBacklogs::extend(Front& front, const Rows& rows, int& row) const {
  if (front.backlog.jobs == 0) front.backlog.read_at = now_;
  std::int64_t read = 0;
  bool open = true;
  for (const auto id = range_of(rows, row); row < rows.size() && range_of(rows, row) == id; ++row) {
    if (!open) continue;
    read = rows.integer(row, 2);
    front.end_at = rows.time(row, 3);
    front.end_id = rows.uuid(row, 4);
    const bool blocked = rows.boolean(row, 9);
    open = !rows.boolean(row, 8) && (blocked || rows.boolean(row, 10));
    if (!open) continue;
    const bool remembered = front.backlog.add_key(
        std::string(rows.text(row, 5)), std::string(rows.text(row, 6)), rows.integer(row, 7));
    open = remembered || blocked;
  }
  // The last row that a scan reads is never skipped.
  front.backlog.jobs += read - 1;
  return {read, front.end_id};
}

void JobBacklogs::conclude(Range& range, const Scanned& scanned) const {
  range.is_unfinished = scanned.jobs == range.scan_jobs;
  if (range.is_unfinished) {
    range.scan_jobs = std::min(range.scan_jobs * backlog_scan_growth, SerialBacklog::max_read_jobs);
    return;
  }
  if (range.reread) {
    range.skipped = *std::exchange(range.reread, std::nullopt);
    range.skipped.backlog.read_at = now_;
  }
  const bool is_long = range.skipped.backlog.jobs >= SerialBacklog::min_jobs - 1;
  if (!is_long) range.skipped = {};
  range.scan_jobs = SerialBacklog::min_jobs * (is_long ? backlog_scan_growth : 1);
  // Scans do not pass a job that may run. If it stays, as when an open transaction has locked it,
  // only the fetch itself can get to the jobs behind the backlog that follows it.
  const bool has_stayed = scanned.last && scanned.last == range.stopped_at;
  range.max_passed = has_stayed ? std::min(range.max_passed * max_passed_growth, unlimited_jobs)
                                : usual_max_passed;
  range.stopped_at = scanned.last;
}

}  // namespace postrider::store::postgres
