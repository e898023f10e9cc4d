#pragma once
/// \file
/// A set of Prometheus series. docs/reference/metrics.md lists them all; a test compares it with
/// real output. Label values are names and fixed words, never ids.
///
/// Thread safety: any thread. A returned series lives as long as its `Metrics`.

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace prometheus {
class Counter;
class Gauge;
class Histogram;
class Registry;
}  // namespace prometheus

namespace postrider::observe {

struct Metric {
  const char* name;
  const char* help;
};

using Labels = std::map<std::string, std::string>;

class Metrics {
 public:
  Metrics();
  ~Metrics();

  /// These find or create a series under a lock: on a hot path, keep the reference.
  prometheus::Counter& counter(Metric metric, const Labels& labels = {});
  prometheus::Gauge& gauge(Metric metric, const Labels& labels = {});
  /// Of durations, with buckets from 1 ms to 1 h.
  prometheus::Histogram& histogram(Metric metric, const Labels& labels = {});
  /// Sets a gauge to 1 or 0.
  void set(Metric metric, bool value);

  /// The number of messages that each route's destination has confirmed to this process.
  [[nodiscard]] std::map<std::string, double> confirmed_by_route() const;

  /// In the Prometheus text exposition format.
  [[nodiscard]] std::string text() const;
  /// Merges the sets of several stores. Each name that is not empty becomes the label `store`.
  [[nodiscard]] static std::string text_of(
      const std::vector<std::pair<std::string, const Metrics*>>& stores);

 private:
  std::unique_ptr<prometheus::Registry> registry_;
};

[[nodiscard]] constexpr double in_seconds(std::chrono::duration<double> duration) {
  return duration.count();
}

}  // namespace postrider::observe
