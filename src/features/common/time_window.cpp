#include "features/common/time_window.hpp"

#include <chrono>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

#include "config/duration.hpp"
#include "config/time_text.hpp"

namespace postrider::cli {
namespace {

/// Returns a second, or less if `time` has a fraction: the value of its last digit.
std::chrono::microseconds precision_of(std::string_view time) {
  std::chrono::microseconds unit = std::chrono::seconds(1);
  const auto point = time.find_first_of(".,");
  if (point == std::string_view::npos) return unit;
  for (const char digit : time.substr(point + 1)) {
    if (digit < '0' || digit > '9' || unit.count() == 1) break;
    unit /= 10;
  }
  return unit;
}

}  // namespace

Result<inspect::TimeWindow> time_window_of(const std::string& since, const std::string& until,
                                           Tables& tables) {
  constexpr milliseconds max_age = std::chrono::years(1000);
  inspect::TimeWindow window;
  for (const auto& [given, option, end] : {std::tuple(&since, "--since", &window.since),
                                           std::tuple(&until, "--until", &window.until)}) {
    if (given->empty()) continue;
    if (const auto age = config::parse_duration(*given)) {
      const auto now = POSTRIDER_TRY(tables.now());
      *end = now - std::min(*age, max_age);
    } else if (const auto time = config::parse_time(*given)) {
      *end = *time;
      if (end == &window.until) **end += precision_of(*given) - std::chrono::microseconds(1);
    } else {
      return Error{
          ErrorCode::invalid_argument, Disposition::reject,
          fmt::format("{} is neither a duration nor a time. Write a duration such as 2h, or {}.",
                      option, config::time_advice),
          "cli", ""};
    }
  }
  return window;
}

}  // namespace postrider::cli
