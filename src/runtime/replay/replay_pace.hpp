#pragma once
/// \file
/// Decides when a replay may read its next batch. Live traffic goes first: a replay leaves the
/// database alone for as long as it has used it, and makes one batch per second while the relays
/// are behind with new events.

#include <cstddef>
#include <cstdint>

#include "tables/tables.hpp"

namespace postrider::replay {

class ReplayPace {
 public:
  /// `rate` is the maximum number of events per second.
  explicit ReplayPace(std::int64_t rate) : rate_(rate) {}

  [[nodiscard]] std::size_t batch_size() const;
  [[nodiscard]] Instant next_batch() const { return next_batch_; }

  void begin_batch(Instant began, std::int64_t events);
  /// `used` is the time for which the batch has used the database.
  [[nodiscard]] Result<void> end_batch(Tables& tables, const Clock& clock, Instant::duration used);

 private:
  std::int64_t rate_;
  std::int64_t newest_seq_ = 0;
  Instant next_batch_;
  Instant next_probe_;
};

}  // namespace postrider::replay
