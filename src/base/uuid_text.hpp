#pragma once
/// \file
/// The text of a UUID without an allocation, for code that runs for each event.

#include <array>

#include <postrider/ids.hpp>

namespace postrider {

/// Returns the characters of `Uuid::to_string`.
[[nodiscard]] std::array<char, Uuid::text_size> uuid_text(const Uuid& uuid) noexcept;

}  // namespace postrider
