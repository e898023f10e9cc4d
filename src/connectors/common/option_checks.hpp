#pragma once
/// \file
/// Parts of `validate`. Each appends one sentence when its value is out of range.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::broker {

void check_count(std::string_view name, std::size_t value, std::size_t least, std::size_t most,
                 std::vector<std::string>& faults);
/// Every timeout has the range 100 ms to 10 min.
void check_timeout(std::string_view name, milliseconds value, std::vector<std::string>& faults);

/// Errors: `config_invalid` with all of `faults`, if there is any.
[[nodiscard]] Result<void> require_none(const std::vector<std::string>& faults);

}  // namespace postrider::broker
