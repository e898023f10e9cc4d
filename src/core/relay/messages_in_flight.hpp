#pragma once
/// \file
/// The messages that publishers have been given and have not answered yet.
///
/// Invariant: a message counts against its route's window and bytes until its first outcome, even
/// if the relay has forgotten its delivery meanwhile.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_set>
#include <vector>

#include "base/id_table.hpp"
#include "core/relay/byte_budget.hpp"
#include "core/relay/relay_items.hpp"

namespace postrider::core {

class MessagesInFlight {
 public:
  struct Sent {
    std::optional<ItemId> item;  ///< This is empty if the delivery was forgotten.
    std::size_t route = 0;
    std::size_t bytes = 0;
    /// These stay in their lane until the message's outcome confirms them.
    std::vector<ItemId> followers = {};
  };

  MessagesInFlight(ByteBudget& bytes, std::size_t routes) : bytes_(bytes), counts_(routes) {}

  [[nodiscard]] bool empty() const { return sent_.empty(); }
  /// Returns the number of messages whose deliveries wait for the outcome.
  [[nodiscard]] std::size_t awaited() const { return awaited_; }
  [[nodiscard]] std::size_t messages(std::size_t route) const { return counts_[route].messages; }
  [[nodiscard]] std::size_t followers(std::size_t route) const { return counts_[route].followers; }
  [[nodiscard]] std::unordered_set<ItemId> follower_ids(std::size_t route) const;
  [[nodiscard]] const Sent* find(AttemptId attempt) const { return sent_.find(attempt); }
  [[nodiscard]] ItemId item_of(AttemptId attempt) const { return sent_.at(attempt).item.value(); }
  [[nodiscard]] bool has_room_for(const RelayItem& item) const {
    return bytes_.may_send(item.route, item.bytes);
  }

  AttemptId add(ItemId id, const RelayItem& item);
  void add_follower(AttemptId attempt, ItemId id, const RelayItem& item);
  /// Returns nothing if the message has had an outcome before.
  std::optional<Sent> remove(AttemptId attempt);
  /// The route's publisher has failed, so no outcome will come.
  void remove_route(std::size_t route);
  void forget_delivery(AttemptId attempt);
  void forget_deliveries();

 private:
  struct Counts {
    std::size_t messages = 0;
    std::size_t followers = 0;
  };

  ByteBudget& bytes_;

  std::vector<Counts> counts_;  // by route
  IdTable<AttemptId, Sent> sent_;
  std::size_t awaited_ = 0;
  std::uint64_t last_attempt_ = 0;
};

}  // namespace postrider::core
