// The rule at the end of a time zone's file, compared with the C library's reading of that rule.
#include "schedule/closing_rule.hpp"

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <functional>
#include <string>

#include <gtest/gtest.h>

namespace postrider::schedule {
namespace {

/// The smallest file: it has no transitions, and so its rule always applies.
std::string file_with_rule(const std::string& rule) {
  const auto header = "TZif2" + std::string(39, '\0');
  return header + header + "\n" + rule + "\n";
}

/// Follows the spans of eight years, and checks the first and the last second of each.
void expect_spans_of_libc(const std::string& zone, int from_year,
                          const std::function<ZoneSpan(SystemSeconds)>& span_of) {
  // NOLINTBEGIN(concurrency-mt-unsafe): this test has one thread.
  setenv("TZ", zone.c_str(), 1);
  tzset();
  const auto offset_at = [](SystemSeconds at) {
    const std::time_t time = at.time_since_epoch().count();
    return std::chrono::seconds(std::localtime(&time)->tm_gmtoff);
  };
  constexpr std::chrono::seconds second{1};
  auto span = span_of(std::chrono::sys_days(std::chrono::year(from_year) / 1 / 15));
  for (int change = 0; change < 16; ++change) {
    const auto next = span_of(span.end);
    EXPECT_EQ(next.begin, span.end) << zone;
    EXPECT_EQ(span_of(span.end - second).end, span.end) << zone;
    EXPECT_EQ(span.offset, offset_at(span.end - second)) << zone;
    EXPECT_EQ(next.offset, offset_at(next.begin)) << zone;
    EXPECT_EQ(next.previous_offset, span.offset) << zone;
    EXPECT_NE(next.offset, span.offset) << zone;
    span = next;
  }
  unsetenv("TZ");
  tzset();
  // NOLINTEND(concurrency-mt-unsafe)
}

TEST(ClosingRule, moves_the_clocks_of_a_file_that_lists_no_transitions) {
  for (const auto* const text :
       {"CET-1CEST,M3.5.0,M10.5.0/3", "EST5EDT,M3.2.0,M11.1.0", "IST-1GMT0,M10.5.0,M3.5.0/1",
        "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", "<-02>2<-01>,M3.5.0/-1,M10.5.0/0",
        "IST-2IDT,M3.4.4/26,M10.5.0", "<+0330>-3:30<+0430>,J79/24,J263/24",
        "AAA3BBB,59,300/2:45"}) {
    const auto rule = ClosingRule::of_file(file_with_rule(text)).value();
    ASSERT_TRUE(rule) << text;
    expect_spans_of_libc(text, 2026, [&](SystemSeconds at) {
      return rule->correct({SystemSeconds::min(), SystemSeconds::max()}, at);
    });
  }
}

TEST(ClosingRule, takes_over_from_the_last_transition_of_a_zone) {
  for (const auto* const name : {"Europe/Berlin", "America/New_York", "Australia/Sydney"}) {
    const auto zone = TimeZone::find(name).value();
    expect_spans_of_libc(name, 2034, [&](SystemSeconds at) { return zone.span_of(at); });
  }
}

TEST(ClosingRule, is_absent_if_the_clocks_stay_as_they_are) {
  for (const auto* const text : {"", "JST-9", "<-03>3", "EST5EDT,0/0,J365/25"})
    EXPECT_FALSE(ClosingRule::of_file(file_with_rule(text)).value()) << text;
}

TEST(ClosingRule, is_refused_if_it_cannot_be_read) {
  for (const auto* const text : {"CET", "CET-1CEST", "CET-1CEST,M13.5.0,M10.5.0", "<+03-3",
                                 "CET-1CEST,M3.5.0", "CET-1CEST,M3.5.0,M10.5.0/3x"})
    EXPECT_FALSE(ClosingRule::of_file(file_with_rule(text))) << text;
}

}  // namespace
}  // namespace postrider::schedule
