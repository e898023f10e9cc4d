#include "observe/metrics.hpp"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

namespace postrider::observe {

Metrics::Metrics() : registry_(std::make_unique<prometheus::Registry>()) {}
Metrics::~Metrics() = default;

prometheus::Counter& Metrics::counter(Metric metric, const Labels& labels) {
  auto& family =
      prometheus::BuildCounter().Name(metric.name).Help(metric.help).Register(*registry_);
  return family.Add(labels);
}

prometheus::Gauge& Metrics::gauge(Metric metric, const Labels& labels) {
  auto& family = prometheus::BuildGauge().Name(metric.name).Help(metric.help).Register(*registry_);
  return family.Add(labels);
}

prometheus::Histogram& Metrics::histogram(Metric metric, const Labels& labels) {
  static const prometheus::Histogram::BucketBoundaries seconds{
      0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600};
  auto& family =
      prometheus::BuildHistogram().Name(metric.name).Help(metric.help).Register(*registry_);
  return family.Add(labels, seconds);
}

std::string Metrics::text() const {
  return prometheus::TextSerializer().Serialize(registry_->Collect());
}

}  // namespace postrider::observe
