#pragma once
/// \file
/// Events that no subscriber and no route matches. Each has a delivery with the status `held`, or
/// is owed to `held_place` if only retired routes have matched it.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tables/tables.hpp"

namespace postrider::cli {

struct HeldEvent {
  std::int64_t seq = 0;
  std::string type;
  std::string delivery_id;  ///< It is empty for an event that is owed to `held_place`.
};

/// Counts events by their type. The number of types is bounded.
class HeldTypes {
 public:
  void add(const std::string& type);
  [[nodiscard]] std::int64_t total() const { return total_; }
  /// The most frequent type comes first.
  [[nodiscard]] std::vector<std::pair<std::string, std::int64_t>> by_count() const;
  /// Returns "order.viewed (10), user.deleted (1)", with the most frequent types.
  [[nodiscard]] std::string text() const;

 private:
  std::map<std::string, std::int64_t> counts_;
  std::int64_t total_ = 0;
};

/// Returns the next `limit` events above `after_seq`.
[[nodiscard]] Result<std::vector<HeldEvent>> read_held_events(Tables& tables,
                                                              std::int64_t after_seq,
                                                              std::int64_t limit);

/// Gives each event a discarded delivery of `held_place`, with which it is purged. Both of these
/// functions require a transaction that has locked the partitions.
[[nodiscard]] Result<void> discard_held_events(Tables& tables,
                                               const std::vector<HeldEvent>& events);
/// Turns an owed event into the pending delivery `id`.
[[nodiscard]] Result<void> store_owed_delivery(Tables& tables, const std::string& id,
                                               const std::string& route, std::int64_t seq);

}  // namespace postrider::cli
