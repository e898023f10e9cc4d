#pragma once
/// \file
/// The time at which an id was made.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <postrider/ids.hpp>

namespace postrider {

/// Returns the milliseconds since 1970 that a UUIDv7 begins with, and nothing for any other id.
[[nodiscard]] inline std::optional<std::int64_t> id_time_ms(std::string_view id) {
  const auto uuid = Uuid::parse(id);
  if (!uuid || uuid->bytes()[6] >> 4U != 7) return std::nullopt;
  std::int64_t time = 0;
  for (std::size_t i = 0; i < 6; ++i)
    time = time * 256 + uuid->bytes().at(i);
  return time;
}

}  // namespace postrider
