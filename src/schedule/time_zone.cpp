#include "schedule/time_zone.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string_view>
#include <system_error>

// Debian 12's Abseil includes <ciso646>, which warns that it has left the standard.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <absl/time/time.h>
#pragma GCC diagnostic pop
#include <fmt/format.h>

#include "base/mutex.hpp"

namespace postrider::schedule {
namespace {

/// A name starts with a capital, unlike `localtime` and the other files beside the zones.
bool has_form_of_zone(std::string_view name) {
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  const auto is_allowed = [&](char c) {
    return is_capital(c) || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
           std::string_view("/_+-").contains(c);
  };
  return !name.empty() && is_capital(name.front()) && !name.contains("//") &&
         std::ranges::all_of(name, is_allowed);
}

/// Debian 13 and Ubuntu 24.04 have no files for former names, although browsers still report them.
/// Their tzdata.zi has a line such as `L Asia/Kolkata Asia/Calcutta` for each.
std::optional<std::string> file_of_zone(const std::string& name, const std::string& folder) {
  if (!has_form_of_zone(name)) return std::nullopt;
  std::error_code ignored;
  if (auto own = folder + '/' + name; std::filesystem::is_regular_file(own, ignored)) return own;
  std::ifstream source(folder + "/tzdata.zi");
  const auto ending = ' ' + name;
  for (std::string line; std::getline(source, line);) {
    if (line.starts_with("L ") && line.ends_with(ending))
      return folder + '/' + line.substr(2, line.size() - ending.size() - 2);
  }
  return std::nullopt;
}

Error unusable_zone(const std::string& name, std::string_view reason) {
  return {ErrorCode::invalid_argument, Disposition::reject,
          fmt::format("the time zone '{}' {}", name, reason), "schedule", ""};
}

std::chrono::seconds since_epoch(absl::CivilSecond reading) {
  return std::chrono::seconds(reading - absl::CivilSecond(1970));
}

}  // namespace

struct TimeZone::Rules {
  absl::TimeZone zone;
};

Result<TimeZone> TimeZone::find(const std::string& name, const std::string& folder) {
  if (name == "UTC") return TimeZone(nullptr);
  static auto& mutex = *new Mutex();
  static auto& loaded = *new std::map<std::string, Rules>();
  const MutexLock lock(mutex);
  const auto key = folder + '/' + name;
  if (const auto known = loaded.find(key); known != loaded.end()) return TimeZone(&known->second);

  // Abseil remembers every name that it is given, and would open any path.
  const auto file = file_of_zone(name, folder);
  if (!file) {
    return unusable_zone(name,
                         "is unknown on this machine. Give a name such as Europe/Berlin or UTC, "
                         "and check that the package tzdata is installed.");
  }
  Rules rules;
  if (!absl::LoadTimeZone(*file, &rules.zone))
    return unusable_zone(name, "cannot be read from its file. Reinstall the package tzdata.");
  return TimeZone(&loaded.emplace(key, rules).first->second);
}

ZoneSpan TimeZone::span_of(SystemSeconds at) const {
  ZoneSpan span{SystemSeconds::min(), SystemSeconds::max()};
  if (rules_ == nullptr) return span;
  // Callers add the offset to the beginning, which must not overflow.
  span.begin = std::chrono::sys_days(std::chrono::year::min() / 1 / 1);
  const auto& zone = rules_->zone;
  const auto seconds = at.time_since_epoch().count();
  const auto time = absl::FromUnixSeconds(seconds);
  span.offset = span.previous_offset = std::chrono::seconds(zone.At(time).offset);
  // A transition is given as the local readings before and after the clocks are moved.
  absl::TimeZone::CivilTransition change;
  if (zone.NextTransition(time, &change))
    span.end = SystemSeconds(since_epoch(change.from) - span.offset);
  if (zone.PrevTransition(absl::FromUnixSeconds(seconds + 1), &change)) {
    span.begin = SystemSeconds(since_epoch(change.to) - span.offset);
    span.previous_offset += std::chrono::seconds(change.from - change.to);
  }
  return span;
}

}  // namespace postrider::schedule
