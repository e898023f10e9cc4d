#pragma once
/// \file
/// Limits the memory of a relay in bytes.
///
/// Three things keep an event in memory, and each has its own limit:
///
///   - Claimed events that are not decided yet use up to `batch_bytes` together.
///   - Stored deliveries that were read share a pool of half of `batch_bytes`.
///   - Messages in flight share another such pool. A publisher may hold a copy of each.
///
/// Each route also has a reserve of `batch_bytes` divided by the number of routes, so a destination
/// that hangs on to a pool cannot block the others. One event always fits, whatever its size.
/// The owed events of a route take up to another such reserve; see `RouteBacklog`.
///
/// Small events cost more than their content. `batch` bounds that cost only while there are few
/// routes, so `fan_out_bytes` and `route_batch` bound it when there are many.

#include <cstddef>
#include <vector>

#include <postrider/event.hpp>
#include <postrider/route.hpp>

namespace postrider::core {

class ByteBudget {
 public:
  /// Routes are named by their index in `routes`.
  ByteBudget(std::size_t batch_bytes, const std::vector<Route>& routes);

  /// Returns the memory that the payload and the headers of `event` take.
  [[nodiscard]] static std::size_t size_of(const Event& event) noexcept;
  /// Returns what an event costs besides, if it has so many deliveries and jobs.
  [[nodiscard]] static constexpr std::size_t fan_out_bytes(std::size_t deliveries) noexcept {
    constexpr std::size_t few = 8;
    constexpr std::size_t delivery_bytes = 1024;
    return deliveries > few ? (deliveries - few) * delivery_bytes : 0;
  }
  /// Returns how many owed events or stored deliveries, up to `batch`, one route reads at a time.
  [[nodiscard]] std::size_t route_batch(std::size_t batch) const noexcept;

  [[nodiscard]] std::size_t reserve() const noexcept { return reserve_; }
  /// Learns the typical size of events from one that is counted elsewhere.
  void observe(std::size_t bytes) noexcept;

  void add_event(std::size_t bytes) noexcept;
  void remove_event(std::size_t bytes) noexcept { events_ -= bytes; }
  [[nodiscard]] bool has_room_for_events() const noexcept { return events_ <= limit_ / 2; }
  /// Returns the bytes to read next. A relay that reads ahead asks for half of the limit, so that
  /// one half is sent while the other is read. Requires: `has_room_for_events()`.
  [[nodiscard]] std::size_t claim_bytes(bool reads_ahead) const noexcept;
  /// Returns how many events, up to `batch`, are worth asking for. A database may have to read an
  /// event to learn its size, so it should not be asked for far more than will fit.
  [[nodiscard]] std::size_t row_limit(std::size_t batch) const noexcept;

  void add_row(std::size_t route, std::size_t bytes) noexcept;
  void remove_row(std::size_t route, std::size_t bytes) noexcept;
  [[nodiscard]] bool has_room_for_rows(std::size_t route) const noexcept;
  /// Returns the bytes of stored deliveries to read next.
  [[nodiscard]] std::size_t due_bytes() const noexcept;

  void add_in_flight(std::size_t route, std::size_t bytes) noexcept;
  void remove_in_flight(std::size_t route, std::size_t bytes) noexcept;
  [[nodiscard]] bool may_send(std::size_t route, std::size_t bytes) const noexcept;

  /// Forgets events and stored deliveries. Messages in flight still count.
  void clear() noexcept;

 private:
  struct Usage {
    std::size_t rows = 0;
    std::size_t in_flight = 0;
  };

  std::size_t limit_;
  std::size_t reserve_;  // of each route
  std::size_t events_ = 0;
  std::size_t typical_size_ = 0;  // a moving average of the events that were read
  Usage total_;
  std::vector<Usage> routes_;
};

}  // namespace postrider::core
