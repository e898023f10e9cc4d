#pragma once
/// \file
/// An owed event has no row in outbox_deliveries. Operators still list it as a pending delivery,
/// under an id that is derived from the event's number and the route.

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>

#include "base/digest.hpp"

namespace postrider {

/// A row of outbox_owed has a bit for this many numbers.
inline constexpr std::int64_t seqs_per_owed_row = 60;

[[nodiscard]] inline std::int64_t owed_row_of(std::int64_t seq) {
  return seq - seq % seqs_per_owed_row;
}

[[nodiscard]] inline std::int64_t owed_bit_of(std::int64_t seq) {
  return std::int64_t{1} << (seq % seqs_per_owed_row);
}

/// A writer may supply any `created_at`, but every database can store the years 1970 to 9999.
[[nodiscard]] inline Timestamp in_storable_years(Timestamp time) {
  return std::clamp(time, Timestamp(), Timestamp(std::chrono::seconds(253'402'214'400)));
}

/// Returns a UUID of version 8, whose last seven bytes are the low ones of `seq`.
[[nodiscard]] inline DeliveryId owed_delivery_id(std::string_view route, Seq seq) {
  auto bytes = md5({route});
  bytes[6] = bytes[8] = 0x80;
  auto rest = static_cast<std::uint64_t>(seq.value());
  for (const std::size_t at : {15U, 14U, 13U, 12U, 11U, 10U, 9U, 7U}) {
    bytes.at(at) = static_cast<std::uint8_t>(rest);
    rest >>= 8U;
  }
  return DeliveryId(Uuid(bytes));
}

/// Returns nothing for an id that does not have the form of `owed_delivery_id`.
[[nodiscard]] inline std::optional<Seq> seq_of_owed_delivery(const DeliveryId& id) {
  const auto& bytes = id.value().bytes();
  if (bytes[6] != 0x80 || bytes[8] != 0x80 || bytes[7] >= 0x80) return std::nullopt;
  std::uint64_t seq = bytes[7];
  for (std::size_t at = 9; at < bytes.size(); ++at)
    seq = (seq << 8U) | bytes.at(at);
  return Seq(static_cast<std::int64_t>(seq));
}

}  // namespace postrider
