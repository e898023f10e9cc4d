#pragma once
/// \file
/// One job runner for the worker engines of many stores. It passes each attempt's reports and
/// questions to the engine that has started it, and holds the `core::WorkerGroup` of their cores.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>
#include <vector>

#include <postrider/worker.hpp>

#include "base/bounded_queue.hpp"
#include "base/mutex.hpp"
#include "service/executor.hpp"

namespace postrider::core {
class GroupMember;
class WorkerGroup;
}  // namespace postrider::core

namespace postrider::engine {

/// Returns `options` with the limits that the runner asks for, where they set none.
[[nodiscard]] WorkerOptions with_queue_limits(WorkerOptions options, const JobRunnerTraits& runner);

/// Ownership: it must outlive the engines. Thread safety: after `open`, any thread.
class SharedRunner final : public AttemptDesk {
 public:
  class Share;

  SharedRunner();
  /// Closes the runner.
  ~SharedRunner() override;
  SharedRunner(const SharedRunner&) = delete;
  SharedRunner& operator=(const SharedRunner&) = delete;

  /// Makes the runner. Errors: those of `make`.
  [[nodiscard]] Result<void> open(const JobRunnerFactory& make, const WorkerOptions& options);
  [[nodiscard]] JobRunnerTraits traits() const { return runner_->traits(); }
  /// `server` is equal for the stores of one database server.
  [[nodiscard]] std::shared_ptr<Share> join(const std::string& server);
  /// Call it before stopping all engines. One that stops alone waits for its attempts.
  void begin_stop();

  [[nodiscard]] Result<AttemptState> touch(AttemptUpdate update) override;
  void note_starts(const std::vector<StartReport>& reports) override;

 private:
  class StoreRunner;

  [[nodiscard]] std::shared_ptr<Share> owner_of(const DispatchId& dispatch);
  void pass_on(std::vector<RunnerReport> reports);
  void wake_members() POSTRIDER_REQUIRES(group_mutex_);

  Mutex group_mutex_;
  std::unique_ptr<core::WorkerGroup> group_ POSTRIDER_GUARDED_BY(group_mutex_);
  std::map<std::uint64_t, std::function<void()>> wakers_ POSTRIDER_GUARDED_BY(group_mutex_);
  Mutex owners_mutex_;
  std::map<DispatchId, std::shared_ptr<Share>> owners_ POSTRIDER_GUARDED_BY(owners_mutex_);
  std::unique_ptr<JobRunner> runner_;
  std::atomic<bool> is_closing_ = false;
  std::optional<service::Strand> polling_;
};

/// The part of one engine. Attempts that outlive their engine keep it, and so keep their slots.
class SharedRunner::Share : public std::enable_shared_from_this<Share> {
 public:
  Share(SharedRunner& whole, const std::string& server);
  ~Share();
  Share(const Share&) = delete;
  Share& operator=(const Share&) = delete;

  /// Makes the engine's view of the runner. Closing that view leaves the runner open.
  [[nodiscard]] JobRunnerFactory runner();
  /// Only `step` may use it.
  [[nodiscard]] core::GroupMember& member() { return *member_; }
  /// `wake` asks for a step. It must not block, and is not called once the view is closed.
  void on_turn(std::function<void()> wake);
  /// Runs `decide` while no other engine's core takes a step.
  void step(const std::function<void()>& decide);

 private:
  friend class SharedRunner;

  SharedRunner& whole_;
  std::unique_ptr<core::GroupMember> member_;
  BoundedQueue<RunnerReport> reports_;
  std::shared_mutex desk_mutex_;
  AttemptDesk* desk_ = nullptr;
};

}  // namespace postrider::engine
