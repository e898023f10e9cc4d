#include "stores/memory/memory_lane.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace postrider::testing {

void MemoryLane::add(store::WaitingJob job, bool may_start) {
  if (!may_start) held_back_.insert(job.place.id);
  jobs_.push_back(std::move(job));
}

Result<store::WaitingJobs> MemoryLane::front(std::size_t limit) {
  const auto count = static_cast<std::ptrdiff_t>(std::min(limit, jobs_.size()));
  return store::WaitingJobs(jobs_.begin(), jobs_.begin() + count);
}

Result<std::vector<std::string>> MemoryLane::keys_after(store::KeyKind kind,
                                                        const std::string& after,
                                                        std::size_t limit) {
  std::set<std::string> all;
  for (const auto& job : jobs_)
    all.insert(job.key(kind).value_or(""));
  std::vector<std::string> keys(all.upper_bound(after), all.end());
  keys.resize(std::min(limit, keys.size()));
  return keys;
}

Result<store::WaitingJobs> MemoryLane::first_jobs(store::KeyKind kind,
                                                  const std::vector<std::string>& keys,
                                                  std::size_t per_key) {
  std::map<std::string, std::size_t> left;
  for (const auto& key : keys)
    left[key] = per_key;
  store::WaitingJobs found;
  for (const auto& job : jobs_) {
    if (job.is_passed) continue;
    if (kind == store::KeyKind::serial && held_back_.contains(job.place.id)) continue;
    const auto key = left.find(job.key(kind).value_or(""));
    if (key == left.end() || key->second == 0) continue;
    --key->second;
    found.push_back(job);
  }
  return found;
}

Result<std::optional<store::JobPlace>> MemoryLane::place_after(const store::JobPlace& from,
                                                               std::size_t jobs) {
  std::optional<store::JobPlace> place;
  for (const auto& job : jobs_) {
    if (job.place < from || jobs-- > 0) continue;
    place = job.place;
    break;
  }
  return place;
}

Result<store::WaitingJobs> MemoryLane::keyless(const store::JobPlace& from, std::size_t jobs,
                                               std::size_t limit) {
  store::WaitingJobs found;
  for (const auto& job : jobs_) {
    if (job.place < from) continue;
    if (jobs-- == 0 || found.size() == limit) break;
    if (!job.has_key() && !job.is_passed) found.push_back(job);
  }
  return found;
}

}  // namespace postrider::testing
