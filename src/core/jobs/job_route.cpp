#include "core/jobs/job_route.hpp"

#include <algorithm>

#include <postrider/outcome.hpp>

#include "base/utf8.hpp"
#include "values/job_expiry.hpp"
#include "values/job_hooks.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

// Without a part, or empty, it is no key: such a job waits for nobody, as a delivery of an event
// without an aggregate does.
std::string fill_in(const EventTemplate& key, const Event& event) {
  return key.has_parts(event) ? key.render(event).value() : std::string();
}

std::string too_long(std::string_view name, const std::string& key) {
  return std::string(name) + " has " + std::to_string(key.size()) + " bytes and the maximum is " +
         std::to_string(JobPolicy::most_key_bytes) +
         "; shorten the template or the values that it uses";
}

}  // namespace

JobRoute::JobRoute(const Route& route)
    : serial_key_(EventTemplate::parse("serial_key", route.job->serial_key).value()),
      unique_key_(EventTemplate::parse("unique_key", route.job->unique_key).value()),
      fairness_key_(EventTemplate::parse("fairness_key", route.job->fairness_key).value()) {
  pattern_.route = route.name;
  own_key_prefix_ = own_key_prefix(subscriber_route_name(route.job->job));
  pattern_.retry_delays = route.retry_delays;
  pattern_.timeout = route.timeout;
  pattern_.on_failed = route.on_failed;
  pattern_.job =
      NewJob{*route.job, route.destination.empty() ? JobTransport::database : JobTransport::broker};
}

NewDelivery JobRoute::delivery_of(const Event& event, DeliveryId id) const {
  auto delivery = pattern_;
  delivery.id = id;
  delivery.event_seq = event.seq;
  delivery.event_id = event.id;
  auto& policy = delivery.job->policy;
  if (drops_hooks(event)) policy.hooks = {};
  const auto set_key = [&](std::string_view name, const EventTemplate& from, std::string& key) {
    key = fill_in(from, event);
    // Aggregates whose long ids begin alike then share a key, which still keeps each one's order.
    if (key.starts_with(own_key_prefix_))
      key.resize(utf8_prefix(key, own_key_prefix_.size() + max_own_key_bytes).size());
    if (key.size() <= JobPolicy::most_key_bytes) return;
    fail(delivery, job_code::key_too_long, too_long(name, key));
    key.clear();
  };
  set_key("fairness_key", fairness_key_, policy.fairness_key);
  set_key("serial_key", serial_key_, policy.serial_key);
  set_key("unique_key", unique_key_, policy.unique_key);
  // The time counts from the event, so that an outage of the relay is part of it.
  delivery.job->expires_at =
      expiry_of(policy, std::max(event.created_at, event.available_at.value_or(event.created_at)));
  return delivery;
}

bool JobRoute::drops_hooks(const Event& event) const {
  return !pattern_.job->policy.hooks.empty() && hook_depth(event.headers) >= JobHooks::most_depth;
}

void fail(NewDelivery& delivery, std::string_view code, std::string_view detail) {
  delivery.status = DeliveryStatus::failed;
  delivery.failure_code = code;
  delivery.failure_detail = clean_text(detail, Outcome::detail_bytes);
}

}  // namespace postrider::core
