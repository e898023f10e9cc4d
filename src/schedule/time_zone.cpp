#include "schedule/time_zone.hpp"

#include <exception>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>

#include <date/tz.h>
#include <fmt/format.h>

#include "base/mutex.hpp"
#include "schedule/closing_rule.hpp"

namespace postrider::schedule {
namespace {

/// Without a tz database there is still this one.
constexpr std::string_view utc = "UTC";

const date::time_zone* located(const std::string& name) {
  try {
    const auto* zone = date::locate_zone(name);
    // Its file is read when it is first asked, and that must not fail later.
    static_cast<void>(zone->get_info(SystemSeconds()));
    return zone;
  } catch (const std::exception&) {  // not there, unreadable, or no database at all
    return nullptr;
  }
}

/// The date library reads only the transitions of a zone's file. Requires: it knows the name.
Result<const ClosingRule*> closing_rule_of(const std::string& name) {
  static auto& mutex = *new Mutex();
  static auto& rules = *new std::map<std::string, std::optional<ClosingRule>>();
  const MutexLock lock(mutex);
  auto known = rules.find(name);
  if (known == rules.end()) {
    std::ifstream file("/usr/share/zoneinfo/" + name, std::ios::binary);
    const auto rule = ClosingRule::of_file(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!rule) return rule.error();
    known = rules.emplace(name, *rule).first;
  }
  const auto& rule = known->second;
  return rule ? &*rule : static_cast<const ClosingRule*>(nullptr);
}

}  // namespace

Result<TimeZone> TimeZone::find(const std::string& name) {
  if (name == utc) return TimeZone(nullptr, nullptr);
  const auto* zone = located(name);
  if (zone != nullptr) {
    const auto rule = closing_rule_of(name);
    if (rule) return TimeZone(zone, *rule);
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 fmt::format("the time zone '{}' cannot be used: {}. Reinstall the package tzdata.",
                             name, rule.error().message),
                 "schedule", ""};
  }
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               fmt::format("the time zone '{}' is unknown on this machine. Give a name such as "
                           "Europe/Berlin or UTC, and check that the package tzdata is installed.",
                           name),
               "schedule", ""};
}

ZoneSpan TimeZone::span_of(SystemSeconds at) const {
  if (zone_ == nullptr) return {SystemSeconds::min(), SystemSeconds::max()};
  const auto* zone = static_cast<const date::time_zone*>(zone_);
  const auto info = zone->get_info(at);
  const auto before = zone->get_info(info.begin - std::chrono::seconds(1));
  const ZoneSpan listed{info.begin, info.end, info.offset, before.offset};
  return rule_ != nullptr ? rule_->correct(listed, at) : listed;
}

}  // namespace postrider::schedule
