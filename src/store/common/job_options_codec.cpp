#include "store/common/job_options_codec.hpp"

#include <nlohmann/json.hpp>

#include "base/timestamp_text.hpp"
#include "values/job_hooks.hpp"

namespace postrider::store {
namespace {

nlohmann::json options_of(const EnqueueRequest& request) {
  const auto& policy = request.policy;
  nlohmann::json options{{"priority", policy.priority},
                         {"retry_delays", nlohmann::json::array()},
                         {"timeout_ms", request.timeout.count()},
                         {"timeout_limit_ms", policy.timeout_limit.count()},
                         {"on_worker_death", to_string(policy.on_worker_death)},
                         {"max_deaths", policy.max_deaths}};
  for (const auto delay : request.retry_delays)
    options["retry_delays"].push_back(delay.count());
  if (!policy.serial_key.empty()) {
    options["serial_key"] = policy.serial_key;
    options["serial_limit"] = policy.serial_limit;
  }
  if (request.on_failed) options["on_failed"] = to_string(*request.on_failed);
  if (!policy.unique_key.empty()) options["unique_key"] = policy.unique_key;
  if (!policy.fairness_key.empty()) options["fairness_key"] = policy.fairness_key;
  if (policy.expires_after.count() > 0) options["expires_after_ms"] = policy.expires_after.count();
  for (const auto& [name, member] : hook_members) {
    if (!(policy.hooks.*member).empty()) options["hooks"][std::string(name)] = policy.hooks.*member;
  }
  for (const auto& [name, value] : request.event.headers)
    options["headers"][name] = value;
  return options;
}

}  // namespace

std::string encode_job_options(const EnqueueRequest& request) {
  return options_of(request).dump();
}

std::string encode_enqueue_options(const EnqueueRequest& request) {
  auto options = options_of(request);
  options["job"] = request.policy.job;
  options["queue"] = request.policy.queue;
  if (request.replace) options["replace"] = true;
  if (request.due.at) {
    options["run_at"] = timestamp_text(*request.due.at);
  } else if (request.due.in.count() > 0) {
    options["delay_ms"] = request.due.in.count();
  }
  return options.dump();
}

}  // namespace postrider::store
