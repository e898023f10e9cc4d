#pragma once
/// \file
/// The state of the database for metrics and the dashboard, counted once for all who ask.
///
/// Counting reads whole tables, so the sampler rests ten times as long as a count took. When nobody
/// has asked for a while, it stops, or it rests a hundred times as long to keep the history.
/// The stores of a process share these budgets, except for one whose own page somebody has open.

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <postrider/job_operations.hpp>
#include <postrider/operations.hpp>

#include "base/mutex.hpp"
#include "observe/backlog.hpp"
#include "observe/health.hpp"
#include "observe/job_flow.hpp"
#include "observe/problem.hpp"
#include "observe/route_health.hpp"
#include "service/service.hpp"
#include "store/sql/database.hpp"
#include "store/sql/inbox/inbox_operations.hpp"

namespace postrider::observe {

class Metrics;

struct SagaCount {
  std::string saga;
  std::string state;
  std::string stuck_reason;  ///< empty: they are not stuck
  std::int64_t instances = 0;
};

/// The dead letters of one route and job name.
struct DeadLetterCount {
  std::string route;
  std::string queue;  ///< This and `job` are empty for a route that publishes.
  std::string job;
  std::int64_t count = 0;
  std::int64_t halted_keys = 0;  ///< The aggregates and serial keys that they block.
};

/// A worker that has not been declared dead, although its heartbeats have stopped.
struct SilentWorker {
  std::string name;
  std::string host;
  milliseconds silence{0};
};

/// The database session that has waited longest for an aggregate's lock.
struct LockWait {
  milliseconds age{0};
  std::int64_t waiter = 0;
  std::optional<std::int64_t> holder;
};

/// Sentences for a problem whose wording needs more than counts.
struct Explanation {
  std::string text;
  std::string advice;
};

struct Sample {
  Timestamp at;
  Status status;
  JobStatus jobs;
  std::int64_t newest_seq = 0;  ///< 0 without events
  std::vector<InboxBacklog> inbox = {};
  std::vector<SagaCount> sagas = {};
  std::map<std::int64_t, std::int64_t> partition_backlog = {};  ///< of those that have one
  std::vector<RouteHealth> route_health = {};
  std::map<std::string, double> confirmed = {};  ///< Messages per route, in this process.
  std::vector<Backlog> backlogs = {};
  bool needs_relay = true;  ///< It is false where there are only jobs or only an inbox.
  JobFlow flow = {};
  std::vector<RouteHealth> routes_behind = {};  ///< They work, but are slower than their events.
  /// The configured and the stored routes, each with its queue. One that publishes has none.
  std::map<std::string, std::string> route_queues = {};
  std::vector<DeadLetterCount> dead_letters = {};  ///< It may be incomplete.
  std::vector<std::string> paused_schedules = {};
  std::vector<SilentWorker> silent_workers = {};
  std::optional<LockWait> lock_wait = {};
  Explanation held_events = {};     ///< It names their types.
  Explanation missing_reader = {};  ///< It names the process that should read the events.
  /// Faults that have no limit and that their readers have established, such as an emptied table.
  std::vector<Problem> faults = {};
  std::vector<Problem> problems = {};  ///< What `runtime::assess` has made of all the rest.
};

[[nodiscard]] Result<Sample> take_sample(Operations& operations, JobOperations& jobs,
                                         Deadline deadline);

/// How long the oldest event or delivery that should be on its way has waited.
[[nodiscard]] std::optional<milliseconds> lag_of(const Status& status);

/// Tells whether events or their deliveries wait for a relay.
[[nodiscard]] bool has_relay_work(const Status& status);

/// The gauges of a sample in the Prometheus text format; without one, only that there is none.
[[nodiscard]] std::string metrics_text(const std::optional<Sample>& sample);
void add_gauges(const std::optional<Sample>& sample, Metrics& metrics);

struct RouteTrend {
  milliseconds lag{0};
  std::int64_t waiting = 0;
  std::int64_t dead = 0;
  std::optional<double> delivered_per_second = {};  ///< By this process, if it is a relay.
};

/// What happened between two samples, over all relays. Rates follow `seq`, which purging does not
/// disturb; numbers drawn by transactions that rolled back are counted too.
struct Trend {
  Timestamp at;
  milliseconds lag{0};
  double written_per_second = 0;
  double routed_per_second = 0;
  std::map<std::string, RouteTrend> routes = {};
};

[[nodiscard]] Trend trend_between(const Sample& earlier, const Sample& later);

/// What the samplers of a process's stores share.
struct SampledStores {
  std::atomic<int> count = 1;
  std::atomic<Instant> busy_until = Instant();  ///< by the count that has begun last
};

struct SamplerOptions {
  milliseconds interval;
  milliseconds store_timeout;
  /// For a process without other database calls: sampling never stops, and is reported here.
  Health* health = nullptr;
  /// For inbox, sagas and partitions; without it they are not counted.
  std::shared_ptr<Database> tables = {};
  /// For the throughput of each route. It is borrowed.
  const Metrics* metrics = nullptr;
  /// Adds the figures of the features to a full count. It needs `tables`.
  std::function<void(const std::shared_ptr<Database>&, Deadline, Sample&)> add_figures = {};
  SampledStores* stores = nullptr;  ///< It is borrowed.
};

/// Ownership: borrows the clock. Thread safety: any thread.
class Sampler final : public service::Service {
 public:
  struct Snapshot {
    std::optional<Sample> sample;  ///< nothing when the last count failed or the first still runs
    std::string error;             ///< why it failed
    std::deque<Trend> history;     ///< oldest first
  };

  Sampler(std::unique_ptr<Operations> operations, std::unique_ptr<JobOperations> jobs,
          SamplerOptions options, const Clock& clock);

  Result<service::Next> step(const service::Context& context) override;

  /// Blocking: only while the first count, or the one after `invalidate`, runs; at most 2 s.
  [[nodiscard]] Snapshot snapshot();
  /// The same without the history, for those who ask every store.
  [[nodiscard]] Snapshot latest();
  /// Starts the count that `latest` would wait for, so that the waits for many stores overlap.
  void watch();
  /// Tells whether the last count has failed. It never blocks.
  [[nodiscard]] bool is_failing() const { return is_failing_; }
  /// Ends the service after its running step.
  void retire();
  /// Somebody has changed the database and expects to see it: count again now.
  void invalidate();
  /// From now on, samples are also taken while nobody asks, so that a first viewer sees the past.
  void keep_history();

 private:
  /// The time of the next count while somebody asks for `snapshot`, for `latest`, or for neither.
  struct Due {
    Instant followed;
    Instant watched;
    Instant unwatched;
  };
  enum class Turn { full_count, history_only };

  /// Returns the count that is due, or else when to ask again.
  [[nodiscard]] std::variant<Turn, service::Next> take_turn();
  [[nodiscard]] bool may_begin() POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] int stores() const { return options_.stores ? options_.stores->count.load() : 1; }
  void count(Turn turn);
  [[nodiscard]] bool has_passed(Instant instant) const { return clock_.steady() >= instant; }
  void publish(Result<Sample> sample, Turn turn);
  void request_count() POSTRIDER_REQUIRES(mutex_);

  const std::unique_ptr<Operations> operations_;
  const std::unique_ptr<JobOperations> jobs_;
  const SamplerOptions options_;
  const Clock& clock_;
  Due due_;
  std::atomic<bool> is_failing_ = false;
  std::atomic<bool> is_retired_ = false;
  Mutex mutex_;
  Condition changed_;
  Snapshot snapshot_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Sample> trend_base_ POSTRIDER_GUARDED_BY(mutex_);
  Instant wanted_until_ POSTRIDER_GUARDED_BY(mutex_);
  Instant followed_until_ POSTRIDER_GUARDED_BY(mutex_);
  Instant readers_wait_until_ POSTRIDER_GUARDED_BY(mutex_);
  bool keeps_history_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool requested_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

}  // namespace postrider::observe
