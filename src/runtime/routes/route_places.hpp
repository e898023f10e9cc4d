#pragma once
/// \file
/// Reads, moves and discards the work that waits in a route's place.
///
/// Requires for all that writes: `tables` is the transaction of `change_registry`.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <postrider/store_values.hpp>

#include "core/routes/transfers.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {

/// A page ends with the event that takes its headers beyond this size.
inline constexpr std::size_t max_page_bytes = 8U << 20U;
/// The statements that list a page have this limit too.
inline constexpr std::size_t max_page_events = 500;

struct OwedExtent {
  std::int64_t events = 0;
  std::int64_t first_seq = 0;
  std::int64_t last_seq = 0;
};

/// How many events some routes ask for. Only about 50,000 events are looked at.
struct EventCounts {
  struct OfRoute {
    std::int64_t events = 0;
    std::shared_ptr<const Event> first;
  };

  std::map<std::string, OfRoute> by_route;  ///< It leaves out the routes without events.
  bool is_partial = false;

  [[nodiscard]] std::int64_t of(const std::string& route) const;
  /// Returns words such as "at least 3 events".
  [[nodiscard]] std::string text_of(const std::string& route) const;
};

/// Counts the events up to `last_seq` that no relay has read yet.
[[nodiscard]] Result<EventCounts> count_unread(Tables& tables, const std::vector<Route>& routes,
                                               std::int64_t last_seq);

/// Returns the routes whose destination no running process has.
[[nodiscard]] Result<std::vector<std::string>> unserved_routes(Tables& tables);

[[nodiscard]] Result<std::map<std::string, std::int64_t>> last_owed_events(Tables& tables);
/// Counts the place's owed events above `after_seq`.
[[nodiscard]] Result<OwedExtent> owed_extent(Tables& tables, const std::string& place,
                                             std::int64_t after_seq);
/// Gives those up, audits that, and returns their number.
[[nodiscard]] Result<std::int64_t> discard_owed(Tables& tables, const std::string& place,
                                                std::int64_t after_seq, const Operator& who);

/// Discards the pending deliveries of one page of a side place, and returns their number.
[[nodiscard]] Result<std::int64_t> discard_deliveries(Tables& tables, const std::string& place,
                                                      const core::TransferPage& page);

/// Requires: `tables` is a transaction.
[[nodiscard]] Result<core::TransferPage> read_waiting_events(
    Tables& tables, const Transfer& transfer, std::size_t max_events = max_page_events);
[[nodiscard]] Result<void> move_waiting_events(Tables& tables, const core::TransferStep& step);

/// Gives a routed event its job, unless it has one or the job's unique key is taken. Any
/// transaction will do.
[[nodiscard]] Result<void> add_job_of_event(Tables& tables, const NewDelivery& row,
                                            const Event& event, Timestamp now);

/// Carries out a step that moves jobs to a subscriber, or from one to a job route.
[[nodiscard]] Result<void> move_subscriber_jobs(Tables& tables, const core::TransferStep& step);

}  // namespace postrider::runtime
