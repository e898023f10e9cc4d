#include "store/sql/jobs/serial_slots.hpp"

#include <vector>

#include "base/try.hpp"
#include "store/sql/jobs/key_lists.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::jobs {

void SerialSlots::ask_for(const WaitingJob& job) {
  if (!job.serial_key) return;
  auto& line = lines_[{job.queue, *job.serial_key}];
  if (job.serial_limit <= line.limit) return;
  line.limit = job.serial_limit;
  line.is_read = false;
}

Result<void> SerialSlots::read_lists(FetchSession& session, Timestamp now) {
  struct OpenJob {
    std::pair<std::int64_t, std::string> place;
    bool is_halted = false;
    std::optional<std::int64_t> slot;
  };
  const auto read_job = [](const Query& row) {
    constexpr int slot_column = waiting_job_columns + 1;
    return OpenJob{
        {row.integer(event_seq_column), row.text(1)},
        row.integer(waiting_job_columns) != 0,
        row.is_null(slot_column) ? std::nullopt : std::optional(row.integer(slot_column))};
  };
  std::map<std::string, std::vector<std::string>> unread;
  for (const auto& [key, line] : lines_) {
    if (!line.is_read) unread[key.first].push_back(key.second);
  }
  for (const auto& [queue, keys] : unread) {
    const auto listed = POSTRIDER_TRY(list_open_jobs<OpenJob>(session, queue, keys, now, read_job));
    for (const auto& [key, jobs] : listed.jobs) {
      auto& line = lines_.at({queue, key});
      line.is_read = true;
      for (const auto& job : jobs) {
        if (!job.is_halted) line.first.insert(job.place);
        if (!job.slot) continue;
        line.running.insert(job.place.second);
        line.occupied.insert(*job.slot);
      }
    }
  }
  return {};
}

Result<void> SerialSlots::read(FetchSession& session, Timestamp now) {
  POSTRIDER_TRY(read_lists(session, now));
  std::vector<decltype(lines_)::pointer> unread;
  for (auto& entry : lines_) {
    if (!std::exchange(entry.second.is_read, true)) unread.push_back(&entry);
  }
  const auto bind = [&](AnyQuery& rows, std::size_t i) {
    const auto& [key, line] = *unread[i];
    rows.bind(":queue", key.first).bind(":key", key.second).bind(":limit", line.limit);
    rows.bind(":now", now);
  };
  const auto read_line = [&](Query& rows, std::size_t i) {
    auto& line = unread[i]->second;
    while (rows.next()) {
      if (rows.is_null(2)) {
        line.first.emplace(rows.integer(0), rows.text(1));
      } else {
        line.running.insert(rows.text(1));
        line.occupied.insert(rows.integer(2));
      }
    }
    return rows.result();
  };
  return session.run_each("fetch_serial_line", unread.size(), bind, read_line);
}

// Another fetch may be dispatching the pending jobs before this one, so it leaves them the first
// free slots.
std::optional<std::int64_t> SerialSlots::take(const WaitingJob& job) {
  auto& line = lines_.at({job.queue, job.serial_key.value_or("")});
  const auto id = job.place.id.to_string();
  std::int64_t ahead = 0;
  std::int64_t pending_ahead = 0;
  auto open = line.first.begin();
  for (; open != line.first.end() && open->second != id; ++open, ++ahead)
    pending_ahead += line.running.contains(open->second) ? 0 : 1;
  if (open == line.first.end() || ahead >= job.serial_limit) return std::nullopt;

  std::optional<std::int64_t> free;
  for (std::int64_t slot = 0; slot < job.serial_limit && pending_ahead >= 0; ++slot) {
    if (line.occupied.contains(slot)) continue;
    free = slot;
    --pending_ahead;
  }
  if (!free) return std::nullopt;
  line.running.insert(id);
  line.occupied.insert(*free);
  return free;
}

}  // namespace postrider::store::jobs
