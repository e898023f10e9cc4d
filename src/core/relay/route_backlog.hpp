#pragma once
/// \file
/// The events that one route is owed: those in memory, and where the others begin.
///
///   current ──(an owed event is not in memory)──▶ behind ──(a read reaches the end)──▶ current
///
/// The new events of a current route join its lanes behind the owed ones. Those of a route that is
/// behind are only owed. See docs/internals/routes.md.

#include <cstddef>
#include <optional>
#include <vector>

#include <postrider/relay_values.hpp>

#include "base/id_table.hpp"
#include "core/relay/byte_budget.hpp"
#include "core/relay/relay_items.hpp"

namespace postrider::core {

class RouteBacklog {
 public:
  RouteBacklog(const RelayOptions& options, const ByteBudget& bytes);
  RouteBacklog(const RouteBacklog&) = delete;
  RouteBacklog(RouteBacklog&&) = default;
  RouteBacklog& operator=(const RouteBacklog&) = delete;
  RouteBacklog& operator=(RouteBacklog&&) = default;
  ~RouteBacklog() = default;

  // An owed event has an entry with one item, and the entry's id names that item and its route.
  [[nodiscard]] static EntryId entry_id(std::size_t route, ItemId item) noexcept {
    return ((EntryId{route} + 1) << item_bits) | item;
  }
  [[nodiscard]] static bool is_owed(EntryId id) noexcept { return (id >> item_bits) != 0; }
  [[nodiscard]] static std::size_t route_of(EntryId id) noexcept { return (id >> item_bits) - 1; }

  RelayEntry& add(EntryId id, const RelayItem& item);
  void erase(EntryId id);
  /// Forgets the entries, and that the route was behind.
  void clear() noexcept;
  [[nodiscard]] RelayEntry* find(EntryId id) { return entries_.find(id); }
  [[nodiscard]] const IdTable<EntryId, RelayEntry>& entries() const noexcept { return entries_; }

  /// A route whose window is full reads one more batch ahead, as the relay does with new events.
  [[nodiscard]] bool has_room(bool reads_ahead) const noexcept;
  [[nodiscard]] bool exceeds_share() const noexcept;
  [[nodiscard]] std::size_t batch() const noexcept { return batch_; }
  [[nodiscard]] std::size_t read_bytes() const noexcept { return max_bytes_ / 2; }

  [[nodiscard]] bool is_behind() const noexcept { return unread_after_.has_value(); }
  /// Events from `first` on may be owed without being in memory.
  void fall_behind(Seq first = Seq(1)) noexcept;
  /// Returns the number after which to read. Requires: `is_behind()`.
  [[nodiscard]] Seq begin_read() noexcept;
  /// Returns false if the page must be dropped, because it skips events that have left memory.
  [[nodiscard]] bool end_read(const HeldBatch& page, Instant now) noexcept;

  /// Under a route lease, other processes add owed events, so the relay has to poll for them.
  [[nodiscard]] Instant poll_at() const noexcept;
  /// New events are likely, so the next polls come quickly.
  void expect_events(Instant now) noexcept { active_at_ = now; }
  [[nodiscard]] Instant last_read_at() const noexcept { return read_at_; }

 private:
  static constexpr unsigned item_bits = 48;

  std::size_t batch_;
  std::size_t max_bytes_;
  milliseconds max_pause_;
  IdTable<EntryId, RelayEntry> entries_;
  std::size_t bytes_ = 0;
  std::optional<Seq> unread_after_;
  bool read_is_valid_ = false;
  Instant read_at_{};
  Instant active_at_{};
};

}  // namespace postrider::core
