#pragma once
/// \file
/// Lets the services of many stores wait for their database without a thread.
///
/// Only a few stores step at a time, and the others follow in the order in which they became due. A
/// store counts once, however many of its services run. It stops counting when their steps hang, so
/// that it holds up no other.

#include <cstddef>
#include <list>
#include <optional>

#include <postrider/clock.hpp>

#include "base/mutex.hpp"
#include "service/executor.hpp"

namespace postrider::service {

/// Thread safety: any thread.
class StepLimit {
  struct Entry {
    const void* store;
    Strand* strand;
    Instant begun_at = {};
  };

 public:
  /// One service's place, which is used only by the runs of its strand.
  class Place {
   public:
    /// The services of one store pass the same `store`, which is only compared.
    Place(StepLimit& limit, const void* store, Strand& strand)
        : limit_(limit), entry_{store, &strand} {}
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

    /// Returns nothing if the step may begin. Otherwise the strand must ask again after the
    /// returned pause, or when it is woken.
    [[nodiscard]] std::optional<milliseconds> enter(Instant now);
    /// Ends the step, or the wait. It must be called before the strand finishes.
    void leave();

   private:
    StepLimit& limit_;
    const Entry entry_;
    std::list<Entry>* list_ = nullptr;
    std::list<Entry>::iterator position_;
  };

  explicit StepLimit(std::size_t max_stores = 8, milliseconds hung_after = milliseconds(1000))
      : max_stores_(max_stores), hung_after_(hung_after) {}

 private:
  [[nodiscard]] std::optional<milliseconds> pause_of(const void* store, Instant now) const
      POSTRIDER_REQUIRES(mutex_);
  void wake_first() POSTRIDER_REQUIRES(mutex_);

  const std::size_t max_stores_;
  const milliseconds hung_after_;
  Mutex mutex_;  ///< It guards both lists.
  std::list<Entry> waiting_;
  std::list<Entry> running_;  ///< The oldest step is first.
};

}  // namespace postrider::service
