#include "store/sql/jobs/backlog_search.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/try.hpp"

namespace postrider::store::jobs {
namespace {

constexpr auto min_backlog_slice = static_cast<std::size_t>(SerialBacklog::min_jobs);
constexpr auto max_backlog_cost = static_cast<std::size_t>(SerialBacklog::max_read_jobs);
constexpr std::size_t backlog_growth = 4;
/// Asking whether a key is blocked costs about as much as reading this many jobs.
constexpr std::size_t jobs_per_key_lookup = 16;

/// The jobs that one search has found, and the serial keys that it has looked up.
class StartableJobs {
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
      const auto jobs = POSTRIDER_TRY(reads_.first_serial_jobs(kind.first, names, kind.second));
      for (const auto& job : jobs)
        jobs_.try_emplace(job.place, job);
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

  [[nodiscard]] bool are_enough() const { return jobs_.size() >= wanted_; }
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
  std::vector<std::string> own_keys_;
  std::map<JobPlace, WaitingJob> jobs_;
};

}  // namespace

Result<BacklogSearch::Found> BacklogSearch::find(LaneQueries& reads, std::size_t wanted,
                                                 Timestamp last_due_at) {
  const auto now = reads.now();
  if (skipped_.jobs < SerialBacklog::min_jobs || (!is_unfinished_ && skipped_.is_stale(now)))
    *this = {};
  if (is_unfinished_ || skipped_.jobs == 0) skipped_.read_at = now;
  StartableJobs startable(reads, wanted);
  POSTRIDER_TRY(startable.look_up(skipped_.keys));

  const JobPlace settled{now - SerialBacklog::min_age};
  auto from = last_due_at < end_.available_at ? std::nullopt : std::optional(end_);
  auto slice = is_unfinished_ ? max_backlog_cost / backlog_growth : min_backlog_slice + wanted;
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
    end_ = std::min(from.value_or(settled), settled);
    if (from && *from < settled) skipped_.jobs += as_limit(read);
    for (const auto& [key, serial_limit] : keys)
      skipped_.add_key(key.first, key.second, serial_limit);
  }
  is_unfinished_ = from && !startable.are_enough();
  return Found{startable.oldest(), !from};
}

}  // namespace postrider::store::jobs
