#include "observe/receiver_metrics.hpp"

#include <limits>
#include <utility>

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>

namespace postrider::observe {
namespace {

constexpr Metric receiver_source_up{"postrider_receiver_source_up",
                                    "1 while the receiver can read from its broker."};
constexpr Metric receiver_handler_up{
    "postrider_receiver_handler_up",
    "0 while the receiver's handler cannot be started or reached."};
constexpr Metric receiver_overdue{"postrider_receiver_overdue_handlers",
                                  "Handlers that still run after receive.timeout."};
constexpr Metric receiver_lag{
    "postrider_receiver_lag_messages",
    "Messages that the broker has not delivered yet. NaN if it is unknown."};
constexpr Metric receiver_messages{"postrider_receiver_messages_total",
                                   "Received messages and their retries, by outcome."};
constexpr Metric receiver_vanished{"postrider_receiver_vanished_total",
                                   "Messages that the broker deleted before they were handled."};
constexpr Metric receiver_duration{"postrider_receiver_handler_duration_seconds",
                                   "Duration of the handler's attempts."};

void raise_to(prometheus::Counter& counter, std::uint64_t value) {
  counter.Increment(static_cast<double>(value) - counter.Value());
}

}  // namespace

ReceiverMetrics::ReceiverMetrics(Metrics& metrics, Labels labels)
    : metrics_(metrics),
      labels_(std::move(labels)),
      durations_(metrics.histogram(receiver_duration, labels_)) {}

void ReceiverMetrics::observe_attempt(std::chrono::duration<double> duration) {
  durations_.Observe(in_seconds(duration));
}

void ReceiverMetrics::update(const ReceiverSample& sample) {
  metrics_.gauge(receiver_source_up, labels_).Set(sample.source_up ? 1 : 0);
  metrics_.gauge(receiver_handler_up, labels_).Set(sample.handler_up ? 1 : 0);
  metrics_.gauge(receiver_overdue, labels_).Set(static_cast<double>(sample.overdue_handlers));
  metrics_.gauge(receiver_lag, labels_)
      .Set(sample.lag ? static_cast<double>(*sample.lag)
                      : std::numeric_limits<double>::quiet_NaN());
  raise_to(metrics_.counter(receiver_vanished, labels_), sample.vanished);
  auto labels = labels_;
  for (const auto& [outcome, count] : {std::pair{"processed", sample.processed},
                                       {"duplicate", sample.duplicates},
                                       {"stored", sample.stored},
                                       {"failed", sample.failed}}) {
    labels["outcome"] = outcome;
    raise_to(metrics_.counter(receiver_messages, labels), count);
  }
}

}  // namespace postrider::observe
