// Time zones, compared with the C library's reading of them.
#include "schedule/time_zone.hpp"

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/servers/loopback.hpp"

namespace postrider::schedule {
namespace {

/// A tz database of the test's own.
class ZoneFolder {
 public:
  [[nodiscard]] std::string path() const { return folder_.path(); }

  /// The slimmest file (RFC 8536): one transition in 1970, and then the rule at its end.
  Result<TimeZone> zone_with_rule(const std::string& rule, const std::string& abbreviation = "AAA",
                                  int offset_seconds = 0) {
    const auto word = [](int value) {
      std::string bytes;
      for (const unsigned shift : {24U, 16U, 8U, 0U})
        bytes += static_cast<char>(static_cast<unsigned>(value) >> shift);
      return bytes;
    };
    const auto start = "TZif2" + std::string(15 + 3 * 4, '\0');
    const auto type = word(offset_seconds) + std::string(2, '\0') + abbreviation + '\0';
    const auto counts = word(1) + word(static_cast<int>(abbreviation.size()) + 1);
    const auto name = "Zone" + std::to_string(++zones_);
    std::ofstream(path() + '/' + name, std::ios::binary)
        << start << word(0) << counts << type << start << word(1) << counts
        << std::string(8 + 1, '\0') << type << '\n'
        << rule << '\n';
    return TimeZone::find(name, path());
  }

 private:
  testing::TemporaryFolder folder_{"zones"};
  int zones_ = 0;
};

constexpr SystemSeconds summer_2026 = std::chrono::sys_days(std::chrono::year(2026) / 7 / 1);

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

TEST(TimeZone, follows_the_rule_at_the_end_of_a_slim_file) {
  ZoneFolder folder;
  for (const auto* const text :
       {"CET-1CEST,M3.5.0,M10.5.0/3", "EST5EDT,M3.2.0,M11.1.0", "IST-1GMT0,M10.5.0,M3.5.0/1",
        "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0", "<-02>2<-01>,M3.5.0/-1,M10.5.0/0",
        "IST-2IDT,M3.4.4/26,M10.5.0", "<+0330>-3:30<+0430>,J79/24,J263/24",
        "AAA3BBB,59,300/2:45"}) {
    const auto zone = folder.zone_with_rule(text).value();
    expect_spans_of_libc(text, 2026, [&](SystemSeconds at) { return zone.span_of(at); });
  }
}

TEST(TimeZone, goes_on_after_the_last_transition_of_its_file) {
  for (const auto* const name : {"Europe/Berlin", "America/New_York", "Australia/Sydney"}) {
    const auto zone = TimeZone::find(name).value();
    expect_spans_of_libc(name, 2034, [&](SystemSeconds at) { return zone.span_of(at); });
  }
}

TEST(TimeZone, has_one_endless_span_if_the_clocks_stay_as_they_are) {
  ZoneFolder folder;
  for (const auto& zone :
       {folder.zone_with_rule(""), folder.zone_with_rule("JST-9", "JST", 9 * 3600),
        folder.zone_with_rule("<-03>3", "-03", -3 * 3600), TimeZone::find("Etc/GMT+5")}) {
    const auto span = zone.value().span_of(summer_2026);
    EXPECT_EQ(span.end, SystemSeconds::max());
    EXPECT_EQ(span.previous_offset, span.offset);
    EXPECT_LT(span.begin + span.offset, summer_2026);
  }
}

TEST(TimeZone, is_refused_if_its_rule_cannot_be_read) {
  ZoneFolder folder;
  for (const auto* const text :
       {"CET", "CET-1CEST", "CET-1CEST,M13.5.0,M10.5.0", "<+03-3", "CET-1CEST,M3.5.0,M10.5.0/3x"}) {
    const auto zone = folder.zone_with_rule(text);
    ASSERT_FALSE(zone) << text;
    EXPECT_THAT(zone.error().message, ::testing::HasSubstr("Reinstall the package tzdata"));
  }
}

TEST(TimeZone, knows_every_former_name_without_its_file) {
  // Like Debian 13's tzdata, the folder has the list of links, and files only for their targets.
  const std::filesystem::path system = "/usr/share/zoneinfo";
  const ZoneFolder folder;
  const std::filesystem::path own = folder.path();
  std::filesystem::copy(system / "tzdata.zi", own);
  std::ifstream source(own / "tzdata.zi");
  int links = 0;
  for (std::string line; std::getline(source, line);) {
    if (!line.starts_with("L ")) continue;
    const auto target = line.substr(2, line.rfind(' ') - 2);
    const auto name = line.substr(line.rfind(' ') + 1);
    std::filesystem::create_directories((own / target).parent_path());
    std::filesystem::copy(system / target, own / target,
                          std::filesystem::copy_options::skip_existing);
    const auto zone = TimeZone::find(name, own);
    ASSERT_TRUE(zone) << name;
    EXPECT_EQ(zone->span_of(summer_2026).offset,
              TimeZone::find(target).value().span_of(summer_2026).offset)
        << name;
    ++links;
  }
  EXPECT_GT(links, 100);
  EXPECT_EQ(TimeZone::find("Asia/Calcutta", own).value().span_of(summer_2026).offset,
            std::chrono::minutes(5 * 60 + 30));
  EXPECT_FALSE(TimeZone::find("Calcutta", own));
}

TEST(TimeZone, takes_no_name_that_only_its_library_or_the_file_system_understands) {
  for (const auto* const name :
       {"localtime", "posixrules", "right/Europe/Berlin", "Fixed/UTC+01:00:00", "UTC0",
        "file:Europe/Berlin", "libc:UTC", "Europe//Berlin", "Europe/../Europe/Berlin",
        "/usr/share/zoneinfo/Europe/Berlin"})
    EXPECT_FALSE(TimeZone::find(name)) << name;
}

}  // namespace
}  // namespace postrider::schedule
