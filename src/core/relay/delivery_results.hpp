#pragma once
/// \file
/// Turns what becomes of a delivery into the rows of the next commit, and moves its lane on. This
/// is the only way in which a single delivery leaves memory.
///
/// Invariant: nothing passes an open row of its lane. The deliveries behind such a row become rows
/// too, and none is committed before its predecessor.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/relay/commits.hpp"
#include "core/relay/route_sender.hpp"

namespace postrider::core {

class DeliveryResults {
 public:
  DeliveryResults(RelayPass& pass, OpenEvents& events, OpenDeliveries& deliveries,
                  RouteSenders& senders, Commits& commits, DuePlan& due)
      : pass_(pass),
        events_(events),
        deliveries_(deliveries),
        senders_(senders),
        commits_(commits),
        due_(due) {}

  void on_outcomes(std::vector<MessageOutcome>& outcomes, MessagesInFlight& in_flight);

  // These require that the delivery is the head of its lane, and was taken from the ready ones.
  /// Stores the row that `RelayItem::row_instead` asks for.
  void store_instead(ItemId id);
  /// Leaves the delivery in the database as a pending row, without using an attempt.
  void park(ItemId id);
  /// If the row is that of a delayed event, which has waited outside its lane, this gives it its
  /// key, forgets it and returns true. A later poll reads it in its turn.
  /// Requires: the item has a row that is due, and is not queued.
  bool rejoin_lane(ItemId id);
  /// Leaves a delivery that has a row in the database as it is.
  void leave_row(ItemId id);
  /// Lets a delivery that was sent await its outcome as a row, so that nothing else waits with it.
  void store_in_flight(ItemId id);

  /// Moves the events whose deliveries are all decided into the next commit.
  void collect();

  // What is forgotten is read again, by this relay or by the next owner.
  void forget(ItemId id);
  /// An operator has changed deliveries. Those in flight stay, as their results compare and set.
  void forget_unsent_rows();
  void drop(Partition lease);

 private:
  void on_outcome(MessageOutcome& arrived, const MessagesInFlight::Sent& sent);
  void apply(ItemId id, const Verdict& verdict);
  void complete(ItemId id);
  void complete_followers(const std::vector<ItemId>& followers, std::size_t confirmed);
  void record_failure(ItemId id, const Verdict& verdict);
  void keep(ItemId id);
  [[nodiscard]] bool postpone_failed_probe(ItemId id);
  void quarantine(ItemId id);
  void stop_route(const RelayItem& item, const std::string& code, const std::string& detail);

  void insert_row(ItemId id, NewDelivery row, bool blocks);
  void update_row(ItemId id, DeliveryUpdate update, bool blocks);
  void await_commit(const RelayItem& item);
  void block_lane(ItemId head);
  void finish_in_lane(ItemId id, const RelayItem& item);
  void move_up_in_blocked_lane(std::optional<ItemId> head);
  std::optional<ItemId> remove(ItemId id);
  [[nodiscard]] const Route& route_of(const RelayItem& item) const {
    return senders_[item.route].route();
  }
  [[nodiscard]] NewDelivery new_row(const RelayItem& item, DeliveryStatus status) {
    return first_row(item, route_of(item), DeliveryId(pass_.new_id()), status);
  }

  RelayPass& pass_;
  OpenEvents& events_;
  OpenDeliveries& deliveries_;
  RouteSenders& senders_;
  Commits& commits_;
  DuePlan& due_;

  std::vector<std::vector<ItemId>> kept_{senders_.size()};  // by route: heads that used no attempt
};

}  // namespace postrider::core
