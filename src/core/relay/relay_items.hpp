#pragma once
/// \file
/// The events and deliveries that a relay has in memory, and the rows, notices and reports that
/// describe them.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <postrider/message.hpp>
#include <postrider/notice.hpp>
#include <postrider/relay_values.hpp>
#include <postrider/route.hpp>

#include "core/failure/verdict.hpp"
#include "core/relay/reading.hpp"
#include "core/relay/route_queue.hpp"

namespace postrider::core {

using EntryId = std::uint64_t;

/// One event that was claimed, or that a route is owed, and whose result is not settled.
struct RelayEntry {
  EntryId id = 0;
  std::shared_ptr<const Event> event;
  Partition partition;
  std::size_t bytes = 0;
  Reading::BatchNumber batch = 0;
  std::optional<DeliveryId> held_row;  ///< it was held; then it is in no batch
  bool stays_unrouted = false;         ///< it becomes held
  bool was_sent = false;               ///< on any route
  FewItems undecided;
  std::vector<NewDelivery> rows;  ///< to be stored when all is decided
  bool has_jobs = false;          ///< as rows or owed: workers wait for them
  /// The items of `rows` that block their lanes once these are drafted.
  std::vector<ItemId> lane_heads;
  std::vector<std::size_t> owed_to;  ///< The settle owes the event to the routes of these numbers.
  Partition event_partition;         ///< It differs from `partition` under a route lease.
  /// Of an owed event: the entry under which it was claimed, which may not be complete yet.
  EntryId claimed_entry = 0;

  /// Tells whether workers, other processes or a route that is behind wait for its commit.
  [[nodiscard]] bool is_awaited() const { return has_jobs || !owed_to.empty(); }
};

/// Why an item is not sent when its turn comes: a row of it is stored instead.
struct RowInstead {
  std::optional<Outcome> outcome{};  ///< it cannot be sent, or its result did not come in time
  milliseconds delay{0};             ///< it is not to be sent before this time has passed
  bool kills_relays = false;         ///< it is not to be sent any more
};

/// One delivery in memory.
struct RelayItem {
  std::shared_ptr<const Event> event;
  Partition partition;
  std::size_t bytes = 0;
  std::size_t route = 0;
  std::optional<std::string> key;                 ///< of its lane
  std::optional<EntryId> entry;                   ///< of a delivery that has no row yet
  std::shared_ptr<const Delivery> row;            ///< of one that has; large, and most have none
  std::shared_ptr<const RowInstead> row_instead;  ///< the same
  bool queued = false;                            ///< it stands in its route's queue
  int attempts = 0;
  bool ambiguous = false;
  bool maybe_duplicate = false;      ///< it was ambiguous already when its last attempt left
  std::optional<AttemptId> attempt;  ///< set while in flight
  std::optional<DispatchId> dispatch_id;

  [[nodiscard]] bool kills_relays() const { return row_instead && row_instead->kills_relays; }
};

[[nodiscard]] NewDelivery first_row(const RelayItem& item, const Route& route, DeliveryId id,
                                    DeliveryStatus status);
/// Requires: the item has a row.
[[nodiscard]] DeliveryUpdate new_update(const RelayItem& item, DeliveryStatus status);
/// Returns what the relay needs to know of a row that it is about to store.
[[nodiscard]] std::shared_ptr<const Delivery> as_stored(const NewDelivery& row);
[[nodiscard]] OwedEvent as_owed(const RelayEntry& entry, const std::string& route);
[[nodiscard]] NewDelivery held_row_of(const RelayEntry& entry, DeliveryId id);
[[nodiscard]] NewDelivery unrouted_dead_letter(const RelayEntry& entry, DeliveryId id);

[[nodiscard]] Notice item_notice(NoticeKind kind, const RelayItem& item, const Route& route);
/// Requires: the verdict is a retry or a failure.
[[nodiscard]] Notice verdict_notice(const RelayItem& item, const Route& route,
                                    const Verdict& verdict);
[[nodiscard]] Notice entry_notice(NoticeKind kind, const RelayEntry& entry);
[[nodiscard]] Notice failure_notice(const RelayEntry& entry, const NewDelivery& row);
[[nodiscard]] Notice dropped_hooks_notice(const RelayEntry& entry, const NewDelivery& row);
[[nodiscard]] Notice missing_owed_notice(const Route& route, std::size_t events);
[[nodiscard]] Notice stale_result_notice(const DeliveryId& id);
/// Returns one notice for all partitions, because a relay may gain hundreds at once.
[[nodiscard]] std::optional<Notice> partitions_notice(NoticeKind kind,
                                                      std::span<const Partition> partitions,
                                                      int crashes = 0);

void add_sent(PassReport& report, const RelayItem& item, const Route& route);
void add_error(PassReport& report, const RelayItem& item, const Route& route,
               const Outcome& outcome);
/// Adds a row that is a dead letter from the start.
void add_failure(PassReport& report, const NewDelivery& row);

}  // namespace postrider::core
