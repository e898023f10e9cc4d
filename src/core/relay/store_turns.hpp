#pragma once
/// \file
/// Chooses the next call of the store, which takes one at a time. Each part knows whether it wants
/// a call, and this one knows whose turn it is.
///
/// Invariant: the leases come first, and no other call waits for ever, however busy the relay is.
/// The table in store_turns.cpp gives each its place and the reason.

#include <cstdint>
#include <functional>

#include "core/relay/commits.hpp"

namespace postrider::core {

/// What a part may want from the store.
enum class StoreNeed : std::uint8_t {
  leases,
  backoff,  ///< It wants that no call is made.
  position,
  overdue_position,
  deliveries,
  overdue_deliveries,
  hidden_deliveries,
  held_events,
  new_events,
  owed_events,
  commit,
};

class StoreTurns {
 public:
  StoreTurns(const RelayPass& pass, const Commits& commits, const DuePlan& due)
      : pass_(pass), commits_(commits), due_(due) {}

  /// Offers the store to one need after the other, until `serve` returns that it has taken it.
  /// `awaits_held` tells whether held events are still to be read.
  void offer(bool awaits_held, const std::function<bool(StoreNeed)>& serve);
  /// The store has answered a commit, so a loop reads next.
  void on_commit_answered() { is_turn_of_new_ = is_turn_of_owed_ = pass_.is_loop(); }
  void on_new_events_read() { is_turn_of_new_ = false; }

 private:
  const RelayPass& pass_;
  const Commits& commits_;
  const DuePlan& due_;

  bool is_turn_of_new_ = false;
  bool is_turn_of_owed_ = false;
};

}  // namespace postrider::core
