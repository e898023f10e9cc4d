#pragma once
/// \file
/// The size of an event, for limits in bytes.

#include <cstddef>

#include <postrider/event.hpp>

namespace postrider {

/// The longest JSON text of headers that a relay decodes, and so the longest that may be written.
/// Source: 64 headers of 8 KiB (`EventLimits`) in which every byte is a six-character escape.
inline constexpr std::size_t most_header_text_bytes = 4U << 20U;

/// Returns the size of the payload and the headers. All other fields have small fixed limits.
[[nodiscard]] inline std::size_t content_bytes(const Event& event) noexcept {
  std::size_t bytes = event.payload.size();
  for (const auto& [name, value] : event.headers)
    bytes += name.size() + value.size();
  return bytes;
}

}  // namespace postrider
