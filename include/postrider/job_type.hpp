#pragma once
/// \file
/// The definition of a job, which the code that enqueues it shares with its handler.
///
///     struct Mail { std::string to; };
///     POSTRIDER_STRUCT(Mail, to)
///     inline const postrider::JobType<Mail> send_mail{"mail:send", {.queue = "mail"}};

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/job.hpp>
#include <postrider/route.hpp>
#include <postrider/typed_event.hpp>

namespace postrider {

/// A job keeps its id in all attempts, and when an operator retries it.
using JobId = DeliveryId;

/// Retry delays that start at `initial`, and grow by `factor` up to `maximum`.
struct RetryBackoff {
  milliseconds initial = std::chrono::seconds(1);
  double factor = 2;  ///< 1 to 100
  milliseconds maximum = std::chrono::hours(1);
  double jitter = 0.5;  ///< Each delay is shortened by a random share of up to this, from 0 to 1.
};

/// What a call leaves out comes from the `JobType`, and otherwise has the default that is named
/// here. C++ wants designated initializers in this order. docs/reference/job-options.md has the
/// ranges.
struct JobOptions {
  std::optional<std::string> queue = {};  ///< "default"
  OptionalDuration delay = {};            ///< by the database's clock; not together with `at`
  std::optional<std::chrono::system_clock::time_point> at = {};
  std::optional<int> priority = {};  ///< 0; lower numbers run first

  /// While a job with this name and key waits or runs, a second one is skipped.
  std::optional<std::string> unique_key = {};
  /// The new job replaces the one with its unique key, and runs after it if that has started.
  std::optional<bool> replace = {};
  /// Jobs of a queue that have the same key run in order, `serial_limit` at a time.
  std::optional<std::string> serial_key = {};
  std::optional<int> serial_limit = {};  ///< 1
  /// Jobs of a queue that have different keys, such as their tenants, take turns.
  std::optional<std::string> fairness_key = {};
  /// No attempt starts later than this after the job is first due.
  std::optional<milliseconds> expires_after = {};

  std::optional<int> max_attempts = {};  ///< one more than there are retry delays
  /// `default_retry_delays()`. The last one is repeated if `max_attempts` needs more.
  std::vector<milliseconds> retry_delays = {};
  std::optional<RetryBackoff> backoff = {};           ///< instead of `retry_delays`
  std::optional<milliseconds> timeout = {};           ///< 10 minutes for each attempt
  std::optional<milliseconds> timeout_limit = {};     ///< a day; it limits `Attempt::extend`
  std::optional<OnWorkerDeath> on_worker_death = {};  ///< retry
  std::optional<int> max_deaths = {};                 ///< 2
  JobHooks hooks = {};

  Headers headers = {};
  /// A repeated call with this key returns the first job, also after that has finished.
  std::optional<std::string> idempotency_key = {};
  std::optional<std::string> idempotency_scope = {};  ///< "default"
  /// With `halt`, a dead letter holds up the later jobs of its serial key until it is retried or
  /// discarded. That is the default if the limit is 1.
  std::optional<OnFailed> on_failed = {};
};

/// The part of a `JobType` that does not depend on its payload. It is checked when it is used.
class JobDefinition {
 public:
  explicit JobDefinition(std::string name, JobOptions defaults = {})
      : name_(std::move(name)), defaults_(std::move(defaults)) {}

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  [[nodiscard]] std::string queue() const { return defaults_.queue.value_or("default"); }
  [[nodiscard]] const JobOptions& defaults() const noexcept { return defaults_; }

 private:
  std::string name_;
  JobOptions defaults_;
};

struct NoPayload {};
POSTRIDER_STRUCT(NoPayload)

/// Ties a job's name to its default options and its payload, which is a described struct or
/// `JsonText`. `JobType<>` has none.
template <JobPayload Payload = NoPayload>
class JobType : public JobDefinition {
 public:
  using JobDefinition::JobDefinition;
};

}  // namespace postrider
