#pragma once
/// \file
/// What a worker or a job reaper could not write, because another transaction has locked the job's
/// row. It waits here, out of the way of all other jobs.
///
///   on_locked ─▶ waiting ─▶ take_due ─▶ being tried ─▶ forget
///       ▲                                    │
///       └────────────────────────────────────┘ still locked: the pause doubles
///
/// Each item is due at a multiple of its pause, so that those which have waited long share a call.

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>

namespace postrider::core {

template <class Item>
class LockedRows {
 public:
  static constexpr milliseconds first_pause{2};
  static constexpr milliseconds max_pause{512};
  static constexpr std::size_t max_bytes = 64U << 20U;
  /// What each item counts in addition to its own size.
  static constexpr std::size_t item_bytes = 4096;

  /// Keeps `item` until its next try.
  void on_locked(const DispatchId& dispatch, Item item, std::size_t bytes, Instant now) {
    const auto [entry, is_new] = locks_.try_emplace(dispatch, Lock{now, bytes + item_bytes});
    auto& lock = entry->second;
    if (is_new) {
      bytes_ += lock.bytes;
    } else if (lock.pause < max_pause) {
      lock.pause *= 2;
      if (lock.pause == lasting_pause) ++lasting_;
    }
    waiting_.emplace(now - now.time_since_epoch() % lock.pause + lock.pause, std::move(item));
  }

  /// Ends the wait of an item that `take_due` has returned. It ignores any other dispatch.
  void forget(const DispatchId& dispatch) {
    const auto found = locks_.find(dispatch);
    if (found == locks_.end()) return;
    bytes_ -= found->second.bytes;
    if (found->second.pause >= lasting_pause) --lasting_;
    locks_.erase(found);
  }

  [[nodiscard]] std::vector<Item> take_due(Instant now) {
    std::vector<Item> due;
    while (!waiting_.empty() && waiting_.begin()->first <= now)
      due.push_back(std::move(waiting_.extract(waiting_.begin()).mapped()));
    return due;
  }

  [[nodiscard]] std::optional<Instant> next_at() const {
    return waiting_.empty() ? std::nullopt : std::optional(waiting_.begin()->first);
  }
  [[nodiscard]] std::size_t waiting() const noexcept { return waiting_.size(); }
  [[nodiscard]] bool contains(const DispatchId& dispatch) const {
    return locks_.contains(dispatch);
  }
  [[nodiscard]] bool has_waited(const DispatchId& dispatch, milliseconds time, Instant now) const {
    const auto found = locks_.find(dispatch);
    return found != locks_.end() && now - found->second.since >= time;
  }
  /// Whether a lock has lasted longer than those that workers hold for each other.
  [[nodiscard]] bool has_lasting_lock() const noexcept { return lasting_ > 0; }
  /// The caller must then start no more work that could end up here.
  [[nodiscard]] bool is_full() const noexcept { return bytes_ >= max_bytes; }

 private:
  static constexpr milliseconds lasting_pause{64};

  struct Lock {
    Instant since;
    std::size_t bytes = 0;
    milliseconds pause = first_pause;
  };

  std::map<DispatchId, Lock> locks_;  // of the items that wait or are being tried
  std::multimap<Instant, Item> waiting_;
  std::size_t bytes_ = 0;
  std::size_t lasting_ = 0;
};

}  // namespace postrider::core
