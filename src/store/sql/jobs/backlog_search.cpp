#include "store/sql/jobs/backlog_search.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/try.hpp"

namespace postrider::store::jobs {
namespace {

constexpr auto min_backlog_slice = static_cast<std::size_t>(SerialBacklog::min_jobs);
constexpr auto max_backlog_cost = static_cast<std::size_t>(SerialBacklog::max_read_jobs);
constexpr std::size_t backlog_growth = 4;
/// Asking whether a key is blocked costs about as much as reading this many jobs.
constexpr std::size_t jobs_per_key_lookup = 16;

}  // namespace

/// The jobs that one search has found, and the serial keys that it has looked up.
class BacklogSearch::StartableJobs {
 public:
  using Keys = decltype(SerialBacklog::keys);

  StartableJobs(LaneQueries& reads, std::size_t wanted) : reads_(reads), wanted_(wanted) {}

  /// Adds what the keys admit. Returns how many of them were new.
  Result<std::size_t> look_up(const Keys& keys) {
    std::map<std::pair<std::string, std::size_t>, std::vector<std::string>> alike;
    const auto known = seen_.size();
    for (const auto& [key, serial_limit] : keys) {
      if (!seen_.insert(key).second) continue;
      alike[{key.first, serial_limit == 1 ? 2 : wanted_ + 1}].push_back(key.second);
      if (key.first == reads_.queue()) own_keys_.push_back(key.second);
    }
    for (const auto& [kind, names] : alike) {
      const auto found = POSTRIDER_TRY(reads_.first_serial_jobs(kind.first, names, kind.second));
      for (const auto& job : found.jobs)
        jobs_.try_emplace(job.place, job);
      for (const auto& name : found.idle_keys)
        idle_.emplace(kind.first, name);
      has_halted_keys_ = has_halted_keys_ || found.has_halted_keys;
    }
    return seen_.size() - known;
  }

  /// Adds the jobs that have no serial key, and returns the keys of the others.
  Keys sort_out(const WaitingJobs& page) {
    Keys keys;
    for (const auto& job : page) {
      if (job.serial_key) {
        keys[{job.queue, *job.serial_key}] = job.serial_limit;
      } else {
        jobs_.try_emplace(job.place, job);
      }
    }
    return keys;
  }

  [[nodiscard]] std::size_t wanted() const { return wanted_; }
  [[nodiscard]] bool are_enough() const { return jobs_.size() >= wanted_; }
  [[nodiscard]] bool is_idle(const Keys::key_type& key) const { return idle_.contains(key); }
  [[nodiscard]] bool has_halted_keys() const { return has_halted_keys_; }
  /// The keys that have been looked up in the lane's own queue.
  [[nodiscard]] const std::vector<std::string>& own_keys() const { return own_keys_; }
  /// With one more than is wanted, which tells that there are more.
  [[nodiscard]] WaitingJobs oldest() const {
    WaitingJobs jobs;
    for (auto job = jobs_.begin(); job != jobs_.end() && jobs.size() <= wanted_; ++job)
      jobs.push_back(job->second);
    return jobs;
  }

 private:
  LaneQueries& reads_;
  std::size_t wanted_;
  std::set<Keys::key_type> seen_;
  std::set<Keys::key_type> idle_;
  bool has_halted_keys_ = false;
  std::vector<std::string> own_keys_;
  std::map<JobPlace, WaitingJob> jobs_;
};

Result<BacklogSearch::Found> BacklogSearch::find(LaneQueries& reads, std::size_t wanted,
                                                 Timestamp last_due_at) {
  const auto now = reads.now();
  if (current_.skipped.jobs < SerialBacklog::min_jobs) {
    current_ = {};
  } else if (!current_.is_unfinished && current_.skipped.is_stale(now)) {
    POSTRIDER_TRY(begin_reading(reads));
  }
  StartableJobs startable(reads, wanted);
  const bool reached_end = POSTRIDER_TRY(current_.read_on(reads, last_due_at, startable));
  if (reached_end) former_.reset();
  if (current_.is_unfinished) {
    if (!former_) {
      former_ = Pass{};
      former_->end = {now - SerialBacklog::min_age};
    }
    POSTRIDER_TRY(former_->read_on(reads, last_due_at, startable));
  }

  Found found{startable.oldest(), reached_end};
  // The successors of these jobs may have been skipped, as they are behind a retried dead letter.
  for (const auto& job : found.jobs) {
    current_.skipped.on_found(job.place.available_at, now);
    if (job.serial_key && current_.skipped.jobs > 0)
      current_.skipped.add_key(job.queue, *job.serial_key, job.serial_limit);
  }
  return found;
}

Result<void> BacklogSearch::begin_reading(LaneQueries& reads) {
  const auto halts = POSTRIDER_TRY(reads.halt_checksum());
  if (std::exchange(halts_, halts) != halts || !halts) current_.skipped.has_changed = true;
  former_ = current_;
  if (const auto due_at = current_.skipped.begin_reading(reads.now())) {
    current_.go_back({*due_at});
  } else {
    current_ = {};
  }
  return {};
}

Result<bool> BacklogSearch::Pass::read_on(LaneQueries& reads, Timestamp last_due_at,
                                          StartableJobs& startable) {
  const auto now = reads.now();
  if (is_unfinished || skipped.jobs == 0) skipped.read_at = now;
  POSTRIDER_TRY(startable.look_up(skipped.keys));
  // A key that is halted and released before the next reading leaves the checksum as it was.
  if (startable.has_halted_keys()) skipped.has_changed = true;
  std::erase_if(skipped.keys, [&](const auto& each) { return startable.is_idle(each.first); });

  const JobPlace settled{now - SerialBacklog::min_age};
  const auto start = start_for(reads);
  auto from = last_due_at < start.available_at ? std::nullopt : std::optional(start);
  auto slice =
      is_unfinished ? max_backlog_cost / backlog_growth : min_backlog_slice + startable.wanted();
  for (std::size_t cost = 0; from && !startable.are_enough() && cost < max_backlog_cost;) {
    const auto limit = std::min(slice, SerialBacklog::max_keys);
    const auto page = POSTRIDER_TRY(reads.without_keys(startable.own_keys(), *from, slice, limit));
    const auto keys = startable.sort_out(page);
    const auto new_keys = POSTRIDER_TRY(startable.look_up(keys));
    const auto read = page.size() == limit ? limit : slice;
    const bool is_settled = *from < settled;
    if (page.size() == limit) {
      from = page.back().place;
    } else {
      from = POSTRIDER_TRY(reads.place_after(*from, slice));
    }
    cost += read + new_keys * jobs_per_key_lookup;
    slice = std::min(read * backlog_growth, max_backlog_cost / 2);
    // The fetch tries all jobs of a search that finds too few, so only then are they skipped.
    if (startable.are_enough() || !is_settled) continue;
    if (from && *from < settled && counted < *from) skipped.jobs += as_limit(read);
    skip_to(std::min(from.value_or(settled), settled), reads);
    for (const auto& [key, serial_limit] : keys)
      skipped.add_key(key.first, key.second, serial_limit);
  }
  is_unfinished = from && !startable.are_enough();
  return !from;
}

JobPlace BacklogSearch::Pass::earliest(const Places& behind,
                                       const std::vector<std::string>& passed) const {
  auto start = end;
  for (const auto& [name, place] : behind) {
    if (!std::ranges::contains(passed, name)) start = std::min(start, place);
  }
  return start;
}

JobPlace BacklogSearch::Pass::start_for(const LaneQueries& reads) const {
  const auto& passed = reads.passed();
  return std::min(earliest(routes_behind, passed.routes), earliest(names_behind, passed.names));
}

// A job has both a route and a name. While a route catches up, the jobs of a passed name are
// skipped from the place of that route on, and the other way round.
void BacklogSearch::Pass::skip_to(const JobPlace& place, const LaneQueries& reads) {
  const auto& passed = reads.passed();
  const auto routes_start = earliest(routes_behind, passed.routes);
  const auto names_start = earliest(names_behind, passed.names);
  end = std::max(end, place);
  counted = std::max(counted, end);
  const auto advance = [&](Places& behind, const auto& names, const JobPlace& skipped_from) {
    for (auto& [name, own] : behind) {
      if (!std::ranges::contains(names, name)) own = std::max(own, place);
    }
    std::erase_if(behind, [&](const auto& each) { return !(each.second < end); });
    for (const auto& name : names) {
      auto& own = behind.try_emplace(name, skipped_from).first->second;
      own = std::min(own, skipped_from);
    }
  };
  advance(routes_behind, passed.routes, names_start);
  advance(names_behind, passed.names, routes_start);
}

void BacklogSearch::Pass::go_back(const JobPlace& place) {
  end = std::min(end, place);
  for (auto* const behind : {&routes_behind, &names_behind}) {
    for (auto& [name, own] : *behind)
      own = std::min(own, place);
  }
}

}  // namespace postrider::store::jobs
