#pragma once
/// \file
/// Which subscribers a fetch passes over, and how many jobs it may bring, so that no subscriber
/// waits for another. A fetch passes over a subscriber for one of four reasons:
///
///   paused  An operator has paused it. This holds in every queue, as its jobs may be moving.
///   lacked  The handler has refused a job of it. Its jobs are left for other workers for a while.
///   full    It holds its share of the slots; see `fair_room`. Other jobs have no share. The
///           slots that they get while it is passed over still count as free, or their backlog
///           would leave it a single one. Where several subscribers are in a queue with a limit,
///           the share is one of that limit.
///   turn    It has a backlog, behind which another subscriber of its queue and priority may wait.
///           Those get every second fetch while they can fill it. Such a *turn* also passes over
///           jobs that are less urgent or belong to no subscriber, as it is not meant for them.
///
/// The last two apply only in a worker that has several subscribers. A fetch cannot know whose jobs
/// it will bring, so it asks for no more than each subscriber that it does not pass over may get.
///
/// Invariant: in such a worker, no subscriber holds more than four fifths of the slots, or one.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/job_store_values.hpp>
#include <postrider/worker_values.hpp>

#include "core/worker/worker_steps.hpp"

namespace postrider::core {

class SubscriberShares {
 public:
  /// A fetch that has passed over a subscriber and found no more is not repeated for so long.
  /// Otherwise every job of a busy subscriber would cost two fetches.
  static constexpr milliseconds rest{50};

  SubscriberShares(const std::vector<QueueShare>& queues, std::size_t slots);

  /// Subscribers in queues that the worker does not serve are ignored.
  void declare(const std::vector<DeclaredSubscriber>& subscribers);
  [[nodiscard]] bool knows_subscribers() const { return !shares_.empty() || !paused_.empty(); }
  [[nodiscard]] bool is_paused(const Job& job) const { return paused_.contains(job.route); }
  /// `routes` are all that are paused. Returns true if a subscriber has been resumed.
  [[nodiscard]] bool follow_pauses(const std::vector<std::string>& routes);

  /// Decides about a fetch into `free` slots. The next four functions answer for that fetch.
  void plan(std::size_t free, Instant now);
  [[nodiscard]] Instant ready_at() const;
  [[nodiscard]] std::size_t limit() const;
  [[nodiscard]] std::size_t room(std::string_view queue) const;
  /// The fetch is made. This adds the routes that it passes over.
  void on_fetch(TakeRequest& request);
  /// Returns true if the queues must be asked again, although the batch may be empty.
  [[nodiscard]] bool on_fetched(const TaskBatch& batch, Instant now);
  /// The last fetch has left jobs that may start as soon as a slot is free.
  [[nodiscard]] bool has_left_jobs() const { return has_left_jobs_; }

  void on_opened(const Job& job);
  void on_closed(const Job& job, bool was_stuck);
  /// Returns true if stuck attempts now fill the share of the job's subscriber.
  [[nodiscard]] bool on_stuck(const Job& job);
  /// The handler has refused the job. Returns true if its subscriber is now passed over until then.
  [[nodiscard]] bool on_refused(const Job& job, Instant until);

 private:
  enum class Reason : std::uint8_t { none, paused, lacked, full, turn };

  struct Queue {
    std::size_t concurrency = 0;  ///< 0: no limit of its own
    std::size_t subscribers = 0;  ///< as declared
    std::size_t running = 0;      ///< apart from `borrowers_`
    std::size_t stuck = 0;
    std::set<std::string> other_routes;  ///< that have had a job here
    bool has_turn = false;               ///< as planned

    [[nodiscard]] bool divides_limit() const { return subscribers > 1 && concurrency > 0; }
  };
  /// It exists from the declaration or the first job of a subscriber on.
  struct Share {
    std::string queue;
    std::optional<int> priority;  ///< if the worker has the subscriber
    bool is_former_name = false;
    std::size_t running = 0;
    std::size_t stuck = 0;
    Instant lacked_until = Instant::min();
    bool is_served = false;  ///< since the last turn of the others
    Reason planned = Reason::none;
    bool was_passed = false;  ///< The last fetch passed over it for its share or a turn.
  };

  [[nodiscard]] bool are_several() const { return declared_ > 1; }
  /// Returns null unless it is a subscriber's job in a queue of this worker.
  [[nodiscard]] Share* share_of(const Job& job);
  /// Returns how many of `free` slots the subscribers of a queue divide, while it has `running`.
  [[nodiscard]] static std::size_t free_in(const Queue& queue, std::size_t free,
                                           std::size_t running);
  [[nodiscard]] std::size_t room_of(std::string_view queue, std::size_t held) const;
  [[nodiscard]] std::size_t equal_part() const;
  bool plan_turn_in(const std::string& queue);
  void begin_round(Instant turn_at);

  const std::size_t slots_;
  std::map<std::string, Queue, std::less<>> queues_;
  std::size_t declared_ = 0;
  std::map<std::string, Share> shares_;             ///< by route
  std::map<std::string, std::string> other_names_;  ///< of those that are being renamed
  std::set<std::string> paused_;                    ///< routes
  std::multiset<DeliveryId> borrowers_;  ///< other jobs in the slots that subscribers have left
  std::size_t stuck_ = 0;
  std::size_t free_ = 0;              ///< as planned
  std::size_t equal_part_ = 0;        ///< as planned
  Instant turn_at_ = Instant::max();  ///< It is never while there is no backlog.
  Instant empty_turn_at_ = Instant::min();
  Instant rests_until_ = Instant::min();
  bool is_turn_due_ = false;  ///< as planned
  bool is_turn_ = false;      ///< of the last fetch
  bool has_left_jobs_ = false;
};

}  // namespace postrider::core
