#include "checker/table_checks.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include <postrider/event.hpp>

#include "base/timestamp_text.hpp"
#include "values/lease_bounds.hpp"

namespace postrider::checker {
namespace {

/// The highest `store_timeout`: a row with an older time than this has been committed.
constexpr std::chrono::minutes longest_transaction{10};

bool is_held(const StoredDelivery& row) {
  return row.status == "held";
}

// A redrive does not count: it may have been made after its successors had left.
bool blocks_its_lane(const StoredDelivery& row) {
  return row.halts && row.current && row.generation == 1 &&
         (row.status == "pending" || row.status == "dispatched" || row.status == "failed");
}

}  // namespace

void TableChecks::see(const StoredPartitions& table) {
  began_at_ = table.now;
  heads_.clear();
  std::int64_t missing = 0;
  for (const auto& partition : table.partitions) {
    if (partition.partition == missing) ++missing;
    check_partition(partition, table.last_seq);
  }
  if (table.partitions.empty() || missing < std::ssize(table.partitions)) {
    report_(rules::partition_missing, fmt::format("partition {} has no row", missing));
  }
}

void TableChecks::see(const StoredEvent& event) {
  const auto& rows = event.deliveries;
  const bool held = std::ranges::any_of(rows, is_held);
  if (event.passed && !event.routed_at && !held) {
    report_(rules::event_passed_over,
            fmt::format("event {} is not routed, but the relays have read past it", event.seq));
  }
  if (event.routed_at && held) {
    report_(rules::held_but_routed,
            fmt::format("event {} waits for a route, but is marked as routed", event.seq));
  }
  check_slot(event);
  for (auto row = rows.begin(); row != rows.end(); ++row) {
    const auto next = std::next(row);
    check_delivery(event, *row, next == rows.end() || next->route != row->route);
    check_order(event, *row);
  }
}

void TableChecks::see(const OrphanDelivery& delivery) {
  report_(rules::delivery_without_event,
          fmt::format("event {} is gone, but has a delivery on {}", delivery.seq, delivery.route));
}

void TableChecks::see(const OrphanLock& lock) {
  report_(rules::lock_without_saga,
          fmt::format("{} is locked by saga {}, which has ended", lock.resource, lock.instance_id));
}

void TableChecks::check_partition(const StoredPartition& partition,
                                  std::optional<std::int64_t> last_seq) {
  const auto& [number, position, leased_until] = partition;
  if (!position) {
    report_(rules::mark_unreadable,
            fmt::format("the read mark of partition {} cannot be decoded", number));
  } else if (last_seq && *position > *last_seq) {
    report_(rules::position_ahead,
            fmt::format("partition {} is read up to {}, which the sequence has not reached", number,
                        *position));
  }
  if (leased_until > began_at_ + most_lease_time) {
    report_(rules::lease_far_ahead,
            fmt::format("partition {} is leased until {}", number, timestamp_text(*leased_until)));
  }
}

void TableChecks::check_slot(const StoredEvent& event) {
  if (!event.slot || !event.aggregate_type || !event.aggregate_id) return;
  const auto expected = slot_of(Aggregate{*event.aggregate_type, *event.aggregate_id});
  if (*event.slot == expected) return;
  report_(rules::wrong_slot, fmt::format("event {} is in slot {}, but its aggregate in slot {}",
                                         event.seq, *event.slot, expected));
}

void TableChecks::check_delivery(const StoredEvent& event, const StoredDelivery& row, bool latest) {
  const auto violate = [&](const Rule& rule, std::string_view what) {
    report_(rule, fmt::format("the delivery of {} on {} {}", event.seq, row.route, what));
  };
  if (row.event_id != event.id) violate(rules::wrong_event, "belongs to event " + row.event_id);
  if (!event.routed_at && !is_held(row)) {
    violate(rules::delivery_before_routing, "exists, but its event is not routed");
  }
  if (row.attempts > 0 && row.attempts - 1 > row.retries) {
    violate(rules::too_many_attempts,
            fmt::format("has {} attempts, but {} retry delays", row.attempts, row.retries));
  }
  if (row.finished_at && row.dispatched_at > row.finished_at) {
    violate(rules::attempt_after_end, "was dispatched after it had " + row.status);
  }
  if (row.current != latest) {
    violate(rules::generations_broken,
            fmt::format("has generation {}, which is {}", row.generation,
                        latest ? "the latest but not current" : "current but not the latest"));
  }
}

void TableChecks::check_order(const StoredEvent& event, const StoredDelivery& row) {
  if (!row.ordering_key || !event.routed_at) return;
  const std::pair lane(row.route, *row.ordering_key);
  if (blocks_its_lane(row) && heads_.size() < most_heads) {
    heads_.try_emplace(lane, Head{event.seq, *event.routed_at});
  }
  const auto head = heads_.find(lane);
  if (head == heads_.end() || row.status != "completed") return;
  // An older event may have passed the head while that was held. And a recent completion proves
  // nothing: the head may have completed too since it was read.
  if (event.created_at <= head->second.since) return;
  if (row.finished_at > began_at_ - longest_transaction) return;
  report_(rules::head_overtaken, fmt::format("{} is completed on {}, but had to wait for {}",
                                             event.seq, row.route, head->second.seq));
}

}  // namespace postrider::checker
