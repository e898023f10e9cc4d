#pragma once
/// \file
/// Tests an app's handlers on the test's thread, with a real database and any test framework.
///
///     app.transact([](sqlite3* db) { postrider::enqueue(db, ship, {17}); });
///     postrider::testing::run_jobs(app);
///     EXPECT_EQ(postrider::testing::emitted<Shipped>(app).at(0).order, 17);

#include <cstddef>
#include <postrider/app.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace postrider::testing {

struct RunJobsOptions {
  /// Makes all waiting jobs due that much earlier. What falls due on the way runs in order,
  /// including retries and the timers of a saga's function. For a builder's, use `SagaBench`.
  SaturatedDuration advance = {};
  /// A handler's unexpected exception, and a job's final failure, are recorded and then thrown.
  bool throw_failures = true;
  std::size_t max_runs = 10'000;  ///< More attempts than this are thrown as an endless loop.
};

/// One attempt.
struct JobRun {
  JobId id;
  std::string job;
  JobOutcome outcome;
  DeliveryStatus status = DeliveryStatus::completed;  ///< of the job afterwards
};

/// Runs the committed jobs, messages and saga steps one at a time, until none is due. Nothing goes
/// to a destination, no schedule fires and no attempt times out. Events in the outbox reach the
/// app's handlers even if it has a broker.
///
/// Requires: the app does not run, and the database is the test's own.
/// Errors: also `not_found` for a due job without a handler in one of the app's queues.
std::vector<JobRun> run_jobs(App& app, const RunJobsOptions& options = {});

/// Returns the payloads of all events or enqueued jobs of a type, in the order of their writing.
[[nodiscard]] std::vector<std::string> payloads_of(const Transaction& tx, std::string_view type);
[[nodiscard]] std::vector<std::string> payloads_of(App& app, std::string_view type);

template <JobPayload Payload>
[[nodiscard]] std::vector<Payload> decode_all(const std::vector<std::string>& payloads) {
  std::vector<Payload> decoded;
  decoded.reserve(payloads.size());
  for (const auto& payload : payloads)
    decoded.push_back(decode_payload<Payload>(payload).value());
  return decoded;
}

/// Returns the events of type `T`. `source` is an app, or a transaction that need not commit.
template <IntegrationEvent T, class Source>
[[nodiscard]] std::vector<T> emitted(Source&& source) {
  return decode_all<T>(payloads_of(source, event_name<T>()));
}

/// The same for the jobs of `type`, whether or not they have run.
template <class Payload, class Source>
[[nodiscard]] std::vector<Payload> enqueued(Source&& source, const JobType<Payload>& type) {
  return decode_all<Payload>(payloads_of(source, type.name()));
}

}  // namespace postrider::testing
