#pragma once
/// \file
/// The rule at the end of a time zone's file (RFC 8536), such as `CET-1CEST,M3.5.0,M10.5.0/3`. It
/// applies after the file's last transition, which in a slim file can be decades ago.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include <postrider/result.hpp>

#include "schedule/time_zone.hpp"

namespace postrider::schedule {

class ClosingRule {
 public:
  /// When the clocks are moved in each year.
  struct Change {
    enum class Form : std::uint8_t { weekday_of_month, day_without_leap_day, day_of_year };

    Form form = Form::day_of_year;
    int month = 0;
    int week = 0;  ///< 5 is the last one
    int day = 0;
    std::chrono::seconds local_time = std::chrono::hours(2);  ///< It can lie in another day.
  };

  /// Returns nothing if the zone's clocks are not moved after its last transition.
  /// Errors: `invalid_argument` if `file` has a rule that cannot be read.
  [[nodiscard]] static Result<std::optional<ClosingRule>> of_file(std::string_view file);

  /// Returns the span that holds `at`. `listed` is that span according to the file's transitions.
  [[nodiscard]] ZoneSpan correct(ZoneSpan listed, SystemSeconds at) const;

 private:
  [[nodiscard]] SystemSeconds summer_begins(std::chrono::year year) const;
  [[nodiscard]] SystemSeconds summer_ends(std::chrono::year year) const;

  SystemSeconds last_transition_ = SystemSeconds::min();
  std::chrono::seconds standard_offset_{0};
  std::chrono::seconds summer_offset_{0};
  Change begin_;
  Change end_;
};

}  // namespace postrider::schedule
