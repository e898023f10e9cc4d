#pragma once
/// \file
/// Makes events in the memory of earlier ones, so that a steady stream of them allocates nothing.
///
/// Each event is given back by itself. A block for a whole batch would stay in memory for as long
/// as its slowest event does, which the relay's limits in bytes could not account for.
///
/// Thread safety: any thread may make or release an event.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include <postrider/event.hpp>

namespace postrider::store {

/// The fields of an `Event`, with texts that still belong to the database's client library.
struct EventView {
  Seq seq;
  EventId id;
  bool has_aggregate = false;
  std::string_view aggregate_type;
  std::string_view aggregate_id;
  std::optional<std::int64_t> aggregate_version;
  std::string_view type;
  std::string_view payload;
  std::string_view content_type;
  Headers headers;
  Timestamp created_at;
  std::optional<Timestamp> available_at;
};

/// An event whose texts are larger than this together is not reused. So this is also the most that
/// a small event can hold beyond its own size.
inline constexpr std::size_t max_pooled_event_bytes = 2048;
/// The most memory that the process keeps for events to come.
inline constexpr std::size_t max_event_pool_bytes = 8U << 20U;

[[nodiscard]] std::shared_ptr<const Event> make_event(EventView view);

/// The memory that is kept now.
[[nodiscard]] std::size_t event_pool_bytes();

}  // namespace postrider::store
