#include "client/job_request.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "client/events.hpp"
#include "values/job_hooks.hpp"
#include "values/name_check.hpp"

namespace postrider::client {
namespace {

void check_backoff(const RetryBackoff& backoff) {
  const bool has_delays = backoff.initial.count() > 0 && backoff.initial <= backoff.maximum &&
                          backoff.maximum <= JobOutcome::most_delay;
  if (has_delays && backoff.factor >= 1 && backoff.factor <= 100 && backoff.jitter >= 0 &&
      backoff.jitter <= 1)
    return;
  refuse(
      "the backoff is out of range. Give ascending delays from 1 ms to 30 days, a factor from 1 "
      "to 100, and a jitter from 0 to 1.");
}

milliseconds delay_before(int retry, const RetryBackoff& backoff) {
  const auto grown = static_cast<double>(backoff.initial.count()) * std::pow(backoff.factor, retry);
  return milliseconds(std::llround(std::min(grown, static_cast<double>(backoff.maximum.count()))));
}

std::vector<milliseconds> retry_delays_of(const JobOptions& options) {
  auto delays = options.retry_delays.empty() ? default_retry_delays() : options.retry_delays;
  if (const auto attempts = options.max_attempts) {
    constexpr int limit = Route::most_retry_delays + 1;
    if (*attempts < 1 || *attempts > limit)
      refuse(fmt::format("max_attempts is {}. Give 1 to {}.", *attempts, limit));
    delays.resize(static_cast<std::size_t>(*attempts - 1), delays.back());
  }
  if (!options.backoff) return delays;
  if (!options.retry_delays.empty())
    refuse("both retry_delays and backoff are set. Give one of them.");
  check_backoff(*options.backoff);
  int retry = 0;
  for (auto& delay : delays)
    delay = delay_before(retry++, *options.backoff);
  return delays;
}

/// An empty key would silently count as none.
std::string given_key(std::string_view option, const std::optional<std::string>& key) {
  if (key) check_name(option, *key, JobPolicy::most_key_bytes).value();
  return key.value_or("");
}

JobPolicy policy_of(const JobOptions& options, milliseconds timeout) {
  JobPolicy policy;
  policy.queue = options.queue.value_or("default");
  policy.priority = options.priority.value_or(0);
  policy.unique_key = given_key("unique_key", options.unique_key);
  policy.serial_key = given_key("serial_key", options.serial_key);
  policy.serial_limit = options.serial_limit.value_or(1);
  policy.fairness_key = given_key("fairness_key", options.fairness_key);
  if (options.expires_after == milliseconds::zero())
    refuse("expires_after is 0 ms. Give at least 1 ms.");
  policy.expires_after = options.expires_after.value_or(milliseconds::zero());
  policy.timeout_limit = options.timeout_limit.value_or(std::max(policy.timeout_limit, timeout));
  policy.on_worker_death = options.on_worker_death.value_or(OnWorkerDeath::retry);
  if (policy.on_worker_death == OnWorkerDeath::fail) policy.max_deaths = 0;
  policy.max_deaths = options.max_deaths.value_or(policy.max_deaths);
  policy.hooks = options.hooks;
  return policy;
}

}  // namespace

JobOptions with_defaults(JobOptions options, const JobOptions& defaults) {
  const auto inherit = [&](auto... member) {
    ((options.*member ? void() : void(options.*member = defaults.*member)), ...);
  };
  using O = JobOptions;
  inherit(&O::queue, &O::priority, &O::unique_key, &O::replace, &O::serial_key, &O::serial_limit,
          &O::fairness_key, &O::expires_after, &O::max_attempts, &O::timeout, &O::timeout_limit,
          &O::on_worker_death, &O::max_deaths, &O::idempotency_key, &O::idempotency_scope,
          &O::on_failed);
  if (!options.delay && !options.at) inherit(&O::delay, &O::at);
  if (options.retry_delays.empty() && !options.backoff) {
    options.retry_delays = defaults.retry_delays;
    options.backoff = defaults.backoff;
  }
  for (const auto& [name, hook] : hook_members) {
    if ((options.hooks.*hook).empty()) options.hooks.*hook = defaults.hooks.*hook;
  }
  options.headers.insert(defaults.headers.begin(), defaults.headers.end());
  return options;
}

EnqueueRequest attempt_options_of(const JobOptions& options) {
  EnqueueRequest request;
  request.timeout = options.timeout.value_or(JobPolicy::default_timeout);
  request.policy = policy_of(options, request.timeout);
  request.retry_delays = retry_delays_of(options);
  return request;
}

EnqueueRequest request_of(const std::string& job, const JobOptions& options) {
  if (options.unique_key && options.idempotency_key)
    refuse("both unique_key and idempotency_key are set. Give one of them.");
  auto request = attempt_options_of(options);
  request.policy.job = job;
  request.due = due_of(options.delay, options.at).value_or(DueTime());
  request.replace = options.replace.value_or(false);
  request.on_failed = options.on_failed;
  request.event.type = job;
  request.event.headers = options.headers;
  if (const auto jitter = options.backoff ? std::lround(100 * options.backoff->jitter) : 0)
    request.event.headers[std::string(retry_jitter_header)] = std::to_string(jitter);
  check(request).value();
  for (const auto& [name, value] : options.headers) {
    // PostgreSQL gets a job's headers as jsonb.
    if (!is_text(value))
      refuse(fmt::format("the header {} has a NUL or is not UTF-8. Encode its value.", name));
  }
  return request;
}

}  // namespace postrider::client
