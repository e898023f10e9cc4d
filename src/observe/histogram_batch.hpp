#pragma once
/// \file
/// Collects observations, and adds them to a histogram together, which takes its lock only once.

#include <algorithm>
#include <cstddef>
#include <vector>

#include <prometheus/histogram.h>

namespace postrider::observe {

/// Thread safety: one thread at a time.
class HistogramBatch {
 public:
  explicit HistogramBatch(prometheus::Histogram& histogram) : histogram_(histogram) {
    const auto collected = histogram.Collect();
    for (const auto& bucket : collected.histogram.bucket)
      bounds_.push_back(bucket.upper_bound);
    counts_.resize(bounds_.size());
  }

  void add(double value) {
    // The last bound is infinite.
    const auto bucket = std::lower_bound(bounds_.begin(), bounds_.end() - 1, value);
    ++counts_[static_cast<std::size_t>(bucket - bounds_.begin())];
    sum_ += value;
    is_empty_ = false;
  }

  void flush() {
    if (is_empty_) return;
    histogram_.ObserveMultiple(counts_, sum_);
    std::ranges::fill(counts_, 0);
    sum_ = 0;
    is_empty_ = true;
  }

 private:
  prometheus::Histogram& histogram_;
  std::vector<double> bounds_;
  std::vector<double> counts_;
  double sum_ = 0;
  bool is_empty_ = true;
};

}  // namespace postrider::observe
