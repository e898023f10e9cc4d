#pragma once
/// \file
/// The deliveries of one route in memory: which may leave now, and which wait behind a head.
///
/// Deliveries with the same ordering key form a *lane*; only the head of a lane may leave, so that
/// one attempt is in flight at a time. A delivery without a key waits for nobody.
///
/// When a head has turned into a row that is still open, its lane is *blocked*: what follows has to
/// become rows too, strictly one after the other, because a row must never be committed before the
/// row of its predecessor: after a crash it would be sent first. The lane stays blocked until the
/// last of these rows is committed; from then on claims see them in the database.
///
/// On a store without owed events, a slow route's new events become rows in a blocked
/// *parking lane* of their key. They need not wait for the stored deliveries that the key's
/// ordinary lane is sending.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <boost/container/small_vector.hpp>
#if __has_include(<boost/unordered/unordered_flat_map.hpp>)
#include <boost/unordered/unordered_flat_map.hpp>
#else
#include <boost/unordered/unordered_map.hpp>
#endif

namespace postrider::core {

/// Number of a delivery within one relay process.
using ItemId = std::uint64_t;

/// Mostly there is one, and then nothing is allocated.
using FewItems = boost::container::small_vector<ItemId, 1>;
void erase(FewItems& items, ItemId item);

class RouteQueue {
 public:
  using Key = std::optional<std::string>;

  /// Where a pushed delivery stands.
  enum class Place : std::uint8_t {
    ready,    ///< it may leave
    waiting,  ///< behind the head of its lane
    behind,   ///< it is the head of a blocked lane and has to become a row
  };

  /// Tells whether the parking lane of `key` has deliveries or uncommitted rows.
  [[nodiscard]] bool is_parking(const std::string& key) const {
    return has_parked_ && lanes_.contains(parking_lane(key));
  }
  /// Blocks the parking lane of `key`, and returns that lane's key.
  [[nodiscard]] std::string start_parking(const std::string& key);

  /// Appends to the lane of `key`.
  Place push(ItemId item, const Key& key);

  [[nodiscard]] bool has_ready() const noexcept { return !ready_.empty(); }
  [[nodiscard]] const std::deque<ItemId>& ready() const noexcept { return ready_; }
  [[nodiscard]] ItemId next_ready() const { return ready_.front(); }
  /// Takes the next delivery that may leave. It stays the head of its lane.
  ItemId take_ready();
  [[nodiscard]] bool is_ready(ItemId item) const;
  /// Takes this one, if it may leave; false when it waits behind a head or was taken before.
  [[nodiscard]] bool take(ItemId item);
  /// The same for a delivery that has just become the head of its lane, without a search.
  [[nodiscard]] bool take_newest(ItemId item);
  /// Who stands first in the lane of `key`.
  [[nodiscard]] std::optional<ItemId> head(const std::string& key) const;
  /// Returns the lane of `key`, its head first. Requires: the lane exists.
  [[nodiscard]] const FewItems& lane(const std::string& key) const { return lanes_.at(key).items; }
  /// Moves so many of those that may leave to the end.
  void rotate(std::size_t heads);
  /// Makes a delivery that may leave the next one to do so.
  void move_to_front(ItemId head);
  /// Returns copies of the lanes with at least `length` deliveries, the oldest head first.
  [[nodiscard]] std::vector<FewItems> lanes_of_length(std::size_t length) const;
  /// Puts heads that were taken back to the front, in the order given.
  void give_back(const std::vector<ItemId>& heads);

  /// The head is done. The next of its lane may leave, but in a blocked lane the caller has to say
  /// what becomes of the one returned: `make_ready` if it has a row, else it has to become one.
  [[nodiscard]] std::optional<ItemId> finish(ItemId head, const Key& key);
  void make_ready(ItemId head) { ready_.push_back(head); }
  /// The head is an open row now: blocks the lane and returns the next head, which has to become a
  /// row behind it, if there is one.
  [[nodiscard]] std::optional<ItemId> block(ItemId head, const Key& key);
  /// Blocks the lane because of a row in the database.
  void block(const std::string& key) { lanes_[key].blocked = true; }
  [[nodiscard]] bool blocked(const Key& key) const;

  /// A row of the lane goes into a settle, and: that settle is committed.
  void on_row_drafted(const std::string& key);
  void on_row_committed(const std::string& key);

  /// Takes out an item wherever it stands. If it was a head, the next one moves up as in `finish`.
  std::optional<ItemId> remove(ItemId item, const Key& key);
  void clear();

 private:
  struct Lane {
    FewItems items;  // the head first
    bool blocked = false;
    std::size_t uncommitted_rows = 0;
  };
  // Flat, as most lanes live for one event: nodes were the dearest thing in a drain.
#if __has_include(<boost/unordered/unordered_flat_map.hpp>)  // Boost 1.81 or later
  using Lanes = boost::unordered_flat_map<std::string, Lane, std::hash<std::string>>;
#else
  using Lanes = boost::unordered_map<std::string, Lane, std::hash<std::string>>;
#endif

  // An ordering key is UTF-8, so none starts like this.
  [[nodiscard]] static std::string parking_lane(const std::string& key) {
    return '\xff' + key;
  }
  [[nodiscard]] std::optional<ItemId> move_up(Lanes::iterator found);
  void erase_if_idle(Lanes::iterator lane);

  std::deque<ItemId> ready_;
  Lanes lanes_;              // its order is arbitrary, so no decision may depend on it
  bool has_parked_ = false;  // spares other routes a lookup per event
};

}  // namespace postrider::core
