#pragma once
/// \file
/// The jobs for which this worker has no handler. Its fetches pass over them for a while, so that a
/// worker of another service or version can run them at once. For the jobs of subscribers, see
/// subscriber_shares.hpp.

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include <postrider/job_store_values.hpp>

namespace postrider::core {

class MissingHandlers {
 public:
  /// Each name makes a fetch longer. The jobs of further names are put off for all workers.
  static constexpr std::size_t max_names = 200;

  /// The handler has refused the job. Returns true if its name is now passed over until then.
  [[nodiscard]] bool on_refused(const Job& job, Instant until) {
    std::pair name(job.queue, job.job);
    if (until_.size() == max_names && !until_.contains(name)) return false;
    until_.insert_or_assign(std::move(name), until);
    return true;
  }

  /// Adds the jobs that the fetch passes over.
  void on_fetch(TakeRequest& request, Instant now) {
    std::erase_if(until_, [&](const auto& each) { return each.second <= now; });
    for (const auto& [name, until] : until_)
      request.passed_jobs[name.first].push_back(name.second);
  }

 private:
  std::map<std::pair<std::string, std::string>, Instant> until_;  ///< by queue and job
};

}  // namespace postrider::core
