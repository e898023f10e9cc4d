#pragma once
/// \file
/// The series of one receiver.
///
/// Thread safety: any thread, but `update` from one at a time.

#include <chrono>
#include <cstdint>
#include <optional>

#include "observe/metrics.hpp"

namespace postrider::observe {

struct ReceiverSample {
  bool source_up = false;
  bool handler_up = false;
  std::optional<std::int64_t> lag;
  std::uint64_t processed = 0;
  std::uint64_t duplicates = 0;
  std::uint64_t stored = 0;
  std::uint64_t failed = 0;
  std::uint64_t vanished = 0;
  std::uint64_t overdue_handlers = 0;
};

class ReceiverMetrics {
 public:
  /// Ownership: borrows `metrics`.
  ReceiverMetrics(Metrics& metrics, Labels labels);

  void observe_attempt(std::chrono::duration<double> duration);
  /// The counts are totals since the start.
  void update(const ReceiverSample& sample);

 private:
  Metrics& metrics_;
  const Labels labels_;
  prometheus::Histogram& durations_;
};

}  // namespace postrider::observe
