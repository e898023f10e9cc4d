#pragma once
/// \file
/// The events that a relay was given and has not settled, and from them the position in the log
/// that may be confirmed: the last boundary before the first of them that the stream has passed.
///
/// Memory: follows the events that the relay holds. Thread safety: one thread at a time.

#include <algorithm>
#include <optional>
#include <unordered_map>

#include <postrider/ids.hpp>

#include "store/postgres/wal/pgoutput.hpp"

namespace postrider::store::postgres {

class WalLedger {
 public:
  /// The relay gets an event, from the table or the stream.
  void hand_out(Seq seq, Partition partition) { open_.emplace(seq, Open{partition}); }
  [[nodiscard]] bool is_open(Seq seq) const { return open_.contains(seq); }
  void settle(Seq seq) { open_.erase(seq); }

  /// The stream is read past an event. Requires: it is open, or settled in the table.
  void pass(Seq seq) {
    if (const auto found = open_.find(seq); found != open_.end()) found->second.after = boundary_;
  }
  void pass(WalBoundary boundary) { boundary_ = std::max(boundary_, boundary.lsn); }

  [[nodiscard]] Lsn confirmable() const {
    auto lsn = boundary_;
    for (const auto& [seq, event] : open_)
      lsn = std::min(lsn, event.after.value_or(lsn));
    return lsn;
  }

  /// The stream starts over, and will pass every unsettled event again.
  void restart() { boundary_ = 0; }

  /// The relay has dropped the events of the partitions for which `dropped` is true. If there were
  /// any this returns true, and the stream has to start over before anything more is confirmed.
  template <class Predicate>
  [[nodiscard]] bool forget(Predicate dropped) {
    return std::erase_if(open_, [&](const auto& one) { return dropped(one.second.partition); }) > 0;
  }

 private:
  struct Open {
    Partition partition;
    std::optional<Lsn> after = std::nullopt;  // the boundary before it, once the stream got here
  };

  std::unordered_map<Seq, Open> open_;
  Lsn boundary_ = 0;
};

}  // namespace postrider::store::postgres
