#pragma once
/// \file
/// Puts names, ages and counts into sentences for a terminal.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>

namespace postrider {

/// `text` without what could steer a terminal.
[[nodiscard]] std::string harmless(std::string_view text);

/// Returns `text` as one harmless word of a shell's command line.
[[nodiscard]] std::string shell_word(std::string_view text);

/// "-", "850ms", "12s", "3m 20s", "5h 2m", "3d 4h".
[[nodiscard]] std::string age_text(std::optional<milliseconds> age);

/// "1 event", "2 events".
[[nodiscard]] std::string counted(std::int64_t count, std::string_view noun);

}  // namespace postrider
