#include "connectors/common/option_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace postrider::broker {

void check_count(std::string_view name, std::size_t value, std::size_t least, std::size_t most,
                 std::vector<std::string>& faults) {
  if (value >= least && value <= most) return;
  faults.push_back(fmt::format("{} is {}; set it to between {} and {}.", name, value, least, most));
}

void check_timeout(std::string_view name, milliseconds value, std::vector<std::string>& faults) {
  if (value >= milliseconds(100) && value <= std::chrono::minutes(10)) return;
  faults.push_back(
      fmt::format("{} is {} ms; set it to between 100 ms and 10 min.", name, value.count()));
}

Result<void> require_none(const std::vector<std::string>& faults) {
  if (faults.empty()) return {};
  return Error{ErrorCode::config_invalid, Disposition::stop, fmt::to_string(fmt::join(faults, " ")),
               "config", ""};
}

}  // namespace postrider::broker
