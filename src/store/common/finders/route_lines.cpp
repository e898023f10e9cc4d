#include "store/common/finders/route_lines.hpp"

#include <algorithm>
#include <iterator>

#include <postrider/route.hpp>

namespace postrider::store {
namespace {

/// The second row tells whether a line is longer than its head.
constexpr std::size_t first_rows_per_key = 2;
constexpr int max_extensions = 3;
/// What a statement costs, counted in rows. No statement of a search asks for fewer.
constexpr std::size_t rows_per_statement = 32;

RouteLines::Line line_of(const OpenRow& row) {
  return {row.key, row.key.empty() ? row.id : ""};
}

bool is_open(const OpenRow& row) {
  return row.status == DeliveryStatus::pending || row.status == DeliveryStatus::dispatched;
}

bool can_be_sent(const DuePoll& poll, const OpenRow& row) {
  return is_open(row) && row.due_at <= poll.now && poll.partitions.contains(row.partition);
}

/// A retry goes ahead of the backlog, and a late result may end an overdue row at any time.
bool can_wait(const OpenRow& head) {
  return head.status == DeliveryStatus::pending && !head.is_retry;
}

/// One more than a batch needs tells whether there is more.
std::size_t wanted_lines(const DuePoll& poll) {
  return std::max(poll.limit + 1, RouteLines::min_lines);
}

/// Retries may take as many places again.
std::size_t max_ready_lines(const DuePoll& poll) {
  return 2 * wanted_lines(poll) + poll.skipped_keys.size();
}

}  // namespace

void RouteLines::expect_retry(Line line, Timestamp at) {
  retries_.emplace(at, std::move(line));
  if (retries_.size() > max_waiting_lines) retries_.erase(std::prev(retries_.end()));
}

void RouteLines::on_returned(const OpenRow& row) {
  auto& returned = watched_[line_of(row)];
  returned = std::max(returned, row.seq);
}

std::size_t RouteLines::room(const DuePoll& poll) const {
  return wanted_lines(poll) - std::min(wanted_lines(poll), runs_.size());
}

Result<RouteLines::Runs> RouteLines::read_lines(const DuePoll& poll, const std::set<Line>& lines,
                                                std::size_t per_key) {
  Runs runs;
  std::vector<std::string> keys;
  std::vector<std::string> ids;
  for (const auto& line : lines) {
    runs[line] = {};
    (line.key.empty() ? ids : keys).push_back(line.key.empty() ? line.id : line.key);
  }
  auto keyed = keys.empty() ? OpenRows() : poll.reader.of_keys(route_, keys, per_key);
  if (!keyed) return keyed.error();
  auto keyless = ids.empty() ? OpenRows() : poll.reader.of_ids(ids);
  if (!keyless) return keyless.error();
  // A delayed event's row has joined a line, in which the cursor meets it again.
  std::erase_if(*keyless, [](const OpenRow& row) { return !row.key.empty(); });
  std::ranges::sort(*keyed, {}, &OpenRow::seq);
  for (auto* rows : {&*keyed, &*keyless}) {
    for (auto& row : *rows) {
      auto& run = runs[line_of(row)];
      run.is_cut = !row.key.empty() && run.rows.size() + 1 >= per_key;
      run.rows.push_back(std::move(row));
    }
  }
  return runs;
}

// A line stays watched while its head can move without anything becoming due: by a late result, or
// in another relay's partition.
RouteLines::Head RouteLines::judge(const DuePoll& poll, const Line& line, const OpenRows& rows) {
  if (rows.empty() || rows.front().status == DeliveryStatus::failed) return Head::forgotten;
  const auto& head = rows.front();
  // A head that has ended while it was read says nothing about the next one.
  if (!is_open(head)) return line.key.empty() ? Head::forgotten : Head::watched;
  if (can_be_sent(poll, head)) return Head::free;
  if (!poll.partitions.contains(head.partition))
    return line.key == global_ordering_key ? Head::watched : Head::forgotten;
  if (head.status == DeliveryStatus::dispatched) {
    const bool has_room = watched_.size() <= max_ready_lines(poll) + max_waiting_lines;
    return has_room && !line.key.empty() ? Head::watched : Head::forgotten;
  }
  if (head.is_retry) expect_retry(line, head.due_at);
  return Head::forgotten;
}

void RouteLines::admit(const DuePoll& poll, const Line& line, Run run) {
  const auto end =
      std::ranges::find_if(run.rows, [&](const OpenRow& row) { return !can_be_sent(poll, row); });
  run.is_cut = run.is_cut && end == run.rows.end();
  run.rows.erase(end, run.rows.end());
  watched_.emplace(line, 0);
  if (!run.rows.empty()) runs_[line] = std::move(run);
}

void RouteLines::leave_to_cursor(const OpenRow& head) {
  if (head.due_at < cursor_.at) cursor_ = {head.due_at};
  if (lap_) lap_->covered_until = std::min(lap_->covered_until, head.due_at);
}

Result<void> RouteLines::read_watched(const DuePoll& poll) {
  runs_.clear();
  // A search is finished first, or a series of commands could keep it from ever reaching its end.
  if ((rewind_is_wanted_ && !is_searching_) || poll.now < cursor_.at) {
    rewind_is_wanted_ = false;
    cursor_ = {};
    lap_.reset();
  }
  const auto max_watched = max_ready_lines(poll);
  while (!retries_.empty() && retries_.begin()->first <= poll.now && watched_.size() < max_watched)
    watched_.emplace(retries_.extract(retries_.begin()).value().second, 0);

  std::set<Line> lines;
  for (const auto& [line, returned] : watched_) {
    if (!poll.skipped_keys.contains(line.key)) lines.insert(line);
  }
  auto read = read_lines(poll, lines, first_rows_per_key);
  if (!read) return read.error();
  for (auto& [line, run] : *read) {
    auto state = judge(poll, line, run.rows);
    if (state == Head::free) {
      // A long line gives its place to the others until the cursor reaches its new head.
      const auto& head = run.rows.front();
      if (head.due_at > cursor_.at && head.seq > watched_[line] && can_wait(head)) {
        leave_to_cursor(head);
        state = Head::forgotten;
      }
    }
    if (state == Head::free) admit(poll, line, std::move(run));
    if (state == Head::forgotten) watched_.erase(line);
  }
  return {};
}

TimeRange RouteLines::next_range(const DuePoll& poll) const {
  const auto wanted = room(poll);
  return {route_, cursor_, poll.now, wanted == 0 ? 1 : std::max(wanted, rows_per_statement)};
}

std::optional<TimeRange> RouteLines::check_range(const DuePoll& poll) {
  if (checked_at_ && poll.now >= *checked_at_ && poll.now < *checked_at_ + check_interval)
    return std::nullopt;
  checked_at_ = poll.now;
  if (cursor_.is_front()) return std::nullopt;
  return TimeRange{route_, {}, cursor_.at, 1};
}

// Returns false if it has stopped before a line for which there is no room.
Result<bool> RouteLines::pass_rows(const DuePoll& poll, const OpenRows& rows) {
  std::set<Line> unknown;
  Runs found;
  for (const auto& row : rows) {
    auto line = line_of(row);
    if (!poll.partitions.contains(row.partition) || watched_.contains(line)) continue;
    if (row.key.empty()) {
      found[line] = {{row}};
    } else if (poll.skipped_keys.contains(row.key)) {
      watched_.emplace(std::move(line), 0);
    } else {
      unknown.insert(std::move(line));
    }
  }
  auto read = read_lines(poll, unknown, first_rows_per_key);
  if (!read) return read.error();
  found.merge(*read);

  for (const auto& row : rows) {
    if (auto line = found.extract(line_of(row))) {
      const auto state = judge(poll, line.key(), line.mapped().rows);
      if (state == Head::free && room(poll) == 0) return false;
      if (state != Head::forgotten) admit(poll, line.key(), std::move(line.mapped()));
    }
    if (row.due_at >= cursor_.at) cursor_ = {row.due_at, row.seq, row.id};
  }
  return true;
}

Result<void> RouteLines::advance(const DuePoll& poll, OpenRows rows, bool has_rows_behind) {
  is_searching_ = false;
  auto range = next_range(poll);
  for (std::size_t passed = 0;;) {
    const auto passed_all = pass_rows(poll, rows);
    if (!passed_all) return passed_all.error();
    // A settle may still add rows that are due at this very time, so the cursor stays before it.
    if (*passed_all && rows.size() < range.limit) cursor_ = {poll.now};
    if (rows.size() < range.limit || room(poll) == 0) break;
    passed += rows.size();
    is_searching_ = passed >= max_step_rows;
    if (is_searching_) return continue_lap(poll, max_step_rows);
    range = {route_, cursor_, poll.now, std::min(2 * range.limit, max_step_rows - passed)};
    auto read = poll.reader.by_time({&range, 1});
    if (!read) return read.error();
    rows = std::move(read->front());
  }
  return has_rows_behind ? continue_lap(poll, check_rows) : Result<void>();
}

// Returns the number of lines in `rows`, which begin with a head.
std::size_t RouteLines::visit_heads(const DuePoll& poll, const OpenRows& rows) {
  std::size_t lines = 0;
  for (const auto& head : rows) {
    if (head.key.empty()) {
      lap_->keyless_seq = head.seq;
    } else if (std::exchange(lap_->key, head.key) == head.key) {
      continue;
    }
    ++lines;
    const auto line = line_of(head);
    if (watched_.contains(line)) continue;
    const auto state = judge(poll, line, {head});
    if (state == Head::forgotten) continue;
    if (poll.skipped_keys.contains(line.key)) {
      watched_.emplace(line, 0);
    } else if (state == Head::free && room(poll) == 0 && head.status == DeliveryStatus::pending) {
      leave_to_cursor(head);
    } else {
      admit(poll, line, {{head}, !line.key.empty()});
    }
  }
  return lines;
}

Result<void> RouteLines::continue_lap(const DuePoll& poll, std::size_t budget) {
  if (!lap_) lap_ = Lap{poll.now};
  for (std::size_t lines = 1; budget >= rows_per_statement;) {
    // Each read skips the rest of its last line, so long lines are read in small pieces.
    const auto limit = std::min(std::max<std::size_t>(lines, 1) * rows_per_statement, budget);
    const auto rows = lap_->keyless_seq ? poll.reader.without_key(route_, *lap_->keyless_seq, limit)
                                        : poll.reader.after_key(route_, lap_->key, limit);
    if (!rows) return rows.error();
    budget -= std::max(rows->size(), rows_per_statement);
    lines = visit_heads(poll, *rows);
    if (rows->size() == limit) continue;
    if (!lap_->keyless_seq) {
      lap_->keyless_seq = 0;
      continue;
    }
    if (lap_->covered_until > cursor_.at) cursor_ = {lap_->covered_until};
    is_searching_ = is_searching_ && lap_->covered_until < poll.now;
    lap_.reset();
    break;
  }
  return {};
}

// Returns the lines whose next row may be among the oldest `limit` + 1.
std::set<RouteLines::Line> RouteLines::lines_to_extend(const DuePoll& poll) const {
  std::vector<std::int64_t> seqs;
  for (const auto& [line, run] : runs_)
    std::ranges::transform(run.rows, std::back_inserter(seqs), &OpenRow::seq);
  std::ranges::sort(seqs);
  std::set<Line> lines;
  for (const auto& [line, run] : runs_) {
    if (run.is_cut && (seqs.size() <= poll.limit || run.rows.back().seq < seqs[poll.limit]))
      lines.insert(line);
  }
  return lines;
}

Result<bool> RouteLines::take_runs(const DuePoll& poll, OpenRows& rows) {
  std::size_t per_key = 0;
  for (int round = 0; round < max_extensions; ++round) {
    const auto lines = lines_to_extend(poll);
    if (lines.empty()) break;
    const auto share = poll.limit / lines.size() + first_rows_per_key;
    if (share <= std::exchange(per_key, share)) break;
    auto read = read_lines(poll, lines, per_key);
    if (!read) return read.error();
    for (auto& [line, run] : *read) {
      runs_.erase(line);
      admit(poll, line, std::move(run));
    }
  }
  bool more = is_searching_ || rewind_is_wanted_;
  for (auto& [line, run] : std::exchange(runs_, {})) {
    more = more || run.is_cut;
    std::ranges::move(run.rows, std::back_inserter(rows));
  }
  return more;
}

}  // namespace postrider::store
