#pragma once
/// \file
/// What the worker cores of many stores have in common when they use one runner: its slots, the
/// limits of its queues, its memory, and the search for a job that crashes it.
///
/// Each core is a *member*. The steps of all members must happen one at a time. After each, the
/// members that `take_woken` names need a `Tick`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/job_store_values.hpp>
#include <postrider/worker_values.hpp>

#include "core/worker/fair_share.hpp"

namespace postrider::core {

class GroupMember;

class WorkerGroup {
 public:
  using MemberId = std::uint64_t;

  WorkerGroup(std::size_t slots, const std::vector<QueueShare>& queues);

  [[nodiscard]] std::vector<MemberId> take_woken();
  /// The whole worker shuts down. Until then, a member that stops leaves the runner to the others.
  void on_stop() { is_stopping_ = true; }
  [[nodiscard]] bool is_stopping() const { return is_stopping_; }
  /// Whether stuck attempts hold all slots, or all that one queue may have.
  [[nodiscard]] bool is_stuck() const;
  /// Returns the size of the running jobs of all stores.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  friend class GroupMember;

  FairShare slots_;
  std::map<std::string, FairShare> queues_;  // those with a limit of their own
  std::map<MemberId, GroupMember*> members_;
  std::map<MemberId, GroupMember*> blocked_;
  MemberId last_id_ = 0;
  const GroupMember* isolating_ = nullptr;  // It has a suspect, so no other starts a job.
  std::size_t bytes_ = 0;
  std::uint64_t shared_crashes_ = 0;
  bool is_stopping_ = false;
};

/// Ownership: borrows the group. Its slots are free again when it is destroyed.
class GroupMember {
 public:
  /// A fetch that takes longer loses its reservation, so that a store which hangs delays no other.
  static constexpr milliseconds reservation_time{200};

  /// `server` is equal for the stores of one database server.
  GroupMember(WorkerGroup& group, const std::string& server);
  ~GroupMember();
  GroupMember(const GroupMember&) = delete;
  GroupMember& operator=(const GroupMember&) = delete;

  [[nodiscard]] WorkerGroup::MemberId id() const { return id_; }
  [[nodiscard]] WorkerGroup& group() const { return group_; }

  /// These two return how many jobs the next fetch may ask for, in all and from one queue.
  [[nodiscard]] std::size_t allowance() const;
  [[nodiscard]] std::size_t allowance(std::string_view queue) const;
  [[nodiscard]] std::size_t room() const { return slots_.room(); }
  void on_fetch(const TakeRequest& request, Instant now);
  /// A fetch that has failed counts as an empty batch. Its reservation lasts until `advance`.
  void on_fetched(const TaskBatch& batch, Instant now);
  /// A call has begun that keeps the store from fetching. It keeps its turn for as long as it would
  /// keep a reservation.
  void on_other_call(Instant now);
  /// Ends the reservation of a fetch that is answered or late. `is_busy` says that a fetch or such
  /// a call is open.
  void advance(Instant now, bool is_busy);
  [[nodiscard]] std::optional<Instant> reserved_until() const { return reserved_until_; }

  /// A fetched job that is not admitted has to return to its queue.
  [[nodiscard]] bool admits(std::string_view queue) const;
  void on_opened(std::string_view queue, std::size_t bytes, Instant now);
  void on_stuck(std::string_view queue);
  void on_closed(std::string_view queue, std::size_t bytes, bool was_stuck);

  /// What a core says at the end of each step.
  struct Wishes {
    bool can_fetch = false;  ///< if it had the allowance, once it is no longer busy
    bool is_busy = false;
    bool is_any_due = false;
    std::function<bool(const std::string& queue)> is_due;
    bool isolates = false;  ///< Its suspect waits to be alone, or runs alone.
    bool has_waiting_suspect = false;
  };
  void publish(const Wishes& wishes);
  [[nodiscard]] bool is_blocked() const { return group_.blocked_.contains(id_); }

  /// Returns how many attempts of other stores are in the runner, and not stuck.
  [[nodiscard]] std::size_t others_running() const;
  [[nodiscard]] Instant last_start_of_others() const;
  /// The runner's process has failed with several attempts in it. Each store hears of its own at
  /// another time, and the last one must not take its job to have been alone.
  void report_shared_crash() { crashes_seen_ = ++group_.shared_crashes_; }
  [[nodiscard]] bool take_shared_crash();

 private:
  friend class WorkerGroup;

  struct LimitedQueue {
    LimitedQueue(FairShare& whole, const std::string& server) : part(whole, server) {}
    FairShare::Part part;
    bool is_asked = false;  // by the open fetch
    bool is_blocked = false;
  };

  [[nodiscard]] bool is_shut_out() const;
  [[nodiscard]] bool is_unblocked() const;

  WorkerGroup& group_;
  const WorkerGroup::MemberId id_;
  FairShare::Part slots_;
  std::map<std::string, LimitedQueue, std::less<>> queues_;
  std::optional<Instant> fetching_since_;
  std::optional<Instant> reserved_until_;
  Instant::duration fetch_time_{};  // what a fetch that brings jobs is expected to take
  Instant last_start_{};
  std::size_t bytes_ = 0;
  std::uint64_t crashes_seen_;
  bool lacks_slots_ = false;
  bool has_waiting_suspect_ = false;
  bool awaits_others_ = false;
};

}  // namespace postrider::core
