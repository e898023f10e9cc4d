#pragma once
/// \file
/// The reads of a lane of jobs in memory.

#include <set>
#include <string>
#include <vector>

#include "store/common/finders/lane_reads.hpp"

namespace postrider::testing {

class MemoryLane final : public store::LaneReads {
 public:
  /// Adds a due job of the lane, in order. `may_start` is false if its serial key holds it back.
  void add(store::WaitingJob job, bool may_start);

  Result<store::WaitingJobs> front(std::size_t limit) override;
  Result<std::vector<std::string>> keys_after(store::KeyKind kind, const std::string& after,
                                              std::size_t limit) override;
  Result<store::WaitingJobs> first_jobs(store::KeyKind kind, const std::vector<std::string>& keys,
                                        std::size_t per_key) override;
  Result<std::optional<store::JobPlace>> place_after(const store::JobPlace& from,
                                                     std::size_t jobs) override;
  Result<store::WaitingJobs> keyless(const store::JobPlace& from, std::size_t jobs,
                                     std::size_t limit) override;

 private:
  store::WaitingJobs jobs_;
  std::set<Uuid> held_back_;
};

}  // namespace postrider::testing
