#pragma once

#include <bit>
#include <cstdint>

namespace postrider {

/// Converts between the machine's byte order and big-endian order, in either direction.
[[nodiscard]] constexpr std::uint32_t network_order(std::uint32_t value) noexcept {
  return std::endian::native == std::endian::big ? value : std::byteswap(value);
}

[[nodiscard]] constexpr std::uint64_t network_order(std::uint64_t value) noexcept {
  return std::endian::native == std::endian::big ? value : std::byteswap(value);
}

}  // namespace postrider
