#pragma once
/// \file
/// How a relay finds new events and marks settled ones, and what the database needs for that.
///
/// All sources give the same guarantees; docs/operate/scale.md compares their latency and cost.

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/diagnosis.hpp>
#include <postrider/operations.hpp>
#include <postrider/result.hpp>
#include <postrider/store.hpp>
#include <postrider/waker.hpp>

namespace postrider {

enum class EventSource : std::uint8_t {
  poll,      ///< reads the table once per `RelayOptions::sleep` when idle
  adaptive,  ///< see `RelayOptions::adaptive_polling`
  notify,    ///< as `adaptive`, and is woken by writers while they write little
  wal,       ///< uses PostgreSQL's logical replication, or is woken by the binary log
  /// As `notify` where that needs no setup, and else as `adaptive`; "auto" as text.
  automatic,
};

/// What settling does to the row of an event.
enum class Mark : std::uint8_t {
  row,         ///< sets `routed_at`; retention deletes it later
  delete_row,  ///< deletes it as soon as it is delivered; "delete" as text
  cursor,      ///< leaves it unchanged, and records the ranges of `seq` that are routed
};

[[nodiscard]] std::string_view to_string(EventSource source) noexcept;
[[nodiscard]] std::optional<EventSource> parse_event_source(std::string_view text) noexcept;
[[nodiscard]] std::string_view to_string(Mark mark) noexcept;
[[nodiscard]] std::optional<Mark> parse_mark(std::string_view text) noexcept;

struct ReadOptions {
  EventSource source = EventSource::poll;
  Mark mark = Mark::row;
  /// With `wal` on PostgreSQL: how often the table is read as well, 10 ms to 1 h. A larger value
  /// leaves more rows to pass over after a restart.
  milliseconds wal_sweep{1000};
  /// With `wal`: after so much silence either end drops the replication connection, 1 s to 1 h.
  milliseconds wal_timeout{30'000};
};

/// A store and the waker that belongs to it. Give both to the same relay.
struct RelayStore {
  std::unique_ptr<Store> store;
  std::shared_ptr<Waker> waker = nullptr;  ///< null for a source that only polls
};

/// Creates and removes the database objects of a source. A relay never does that by itself.
///
/// Thread safety: one thread at a time per object.
class SourceSetup {
 public:
  virtual ~SourceSetup() = default;

  /// Creates what `source` needs, or replaces it if it is broken. False when all was in order.
  ///
  /// Blocking: until transactions that are writing now have ended.
  virtual Result<bool> create(EventSource source, const Operator& who, Deadline deadline) = 0;

  /// Removes it. False when there was nothing. Errors: `busy` while a relay reads the slot.
  virtual Result<bool> drop(EventSource source, const Operator& who, Deadline deadline) = 0;

  /// What keeps `configured` from working, and what other sources have left behind.
  virtual Result<Diagnosis> examine(EventSource configured, Deadline deadline) = 0;
};

}  // namespace postrider
