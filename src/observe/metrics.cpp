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

std::map<std::string, double> Metrics::confirmed_by_route() const {
  std::map<std::string, double> confirmed;
  for (const auto& family : registry_->Collect()) {
    if (family.name != "postrider_publish_attempts_total") continue;
    for (const auto& series : family.metric) {
      Labels labels;
      for (const auto& label : series.label)
        labels[label.name] = label.value;
      if (labels["outcome"] == "confirmed") confirmed[labels["route"]] = series.counter.value;
    }
  }
  return confirmed;
}

std::string Metrics::text() const {
  return prometheus::TextSerializer().Serialize(registry_->Collect());
}

}  // namespace postrider::observe
