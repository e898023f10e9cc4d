#pragma once
/// \file
/// What the table of keys is written with. Only for the files that hold its sections.

#include <string>
#include <string_view>
#include <vector>

#include "config/keys.hpp"

namespace postrider::config::builders {

// A key without its setter and default, which come from the member it sets.
struct Head {
  std::string section;
  std::string name;
  std::string purpose;
};

inline constexpr std::int64_t ms = 1;
inline constexpr std::int64_t second = 1000 * ms;
inline constexpr std::int64_t minute = 60 * second;
inline constexpr std::int64_t hour = 60 * minute;
inline constexpr std::int64_t day = 24 * hour;

// `member` finds the value that the key sets in a target; what it holds in fresh settings is the
// default.
template <class Member>
Key key(Head head, KeyType type, std::int64_t least, std::int64_t most, Member member) {
  Settings settings;
  RouteSettings route;
  ScheduleSettings schedule;
  Key made;
  made.section = std::move(head.section);
  made.name = std::move(head.name);
  made.purpose = std::move(head.purpose);
  made.type = type;
  made.least = least;
  made.most = most;
  made.default_value = shown(member(Target{&settings, &route, &schedule}));
  made.set = [member](const Target& target, const Checked& value) {
    assign(member(target), value);
  };
  return made;
}

// A choice's member is an enum: `parse` reads one of `values`.
template <class Member, class Enum, class Parse>
Key choice(Head head, std::vector<Enum> values, Parse parse, Member member) {
  Settings settings;
  RouteSettings route;
  ScheduleSettings schedule;
  Key made;
  made.section = std::move(head.section);
  made.name = std::move(head.name);
  made.purpose = std::move(head.purpose);
  made.type = KeyType::choice;
  for (const auto value : values)
    made.choices.emplace_back(to_string(value));
  made.default_value = in_quotes(to_string(member(Target{&settings, &route, &schedule})));
  made.set = [member, parse](const Target& target, const Checked& value) {
    member(target) = parse(std::get<std::string>(value)).value();
  };
  return made;
}

inline Key required(Key key) {
  key.required = true;
  return key;
}

inline Key expanding(Key key) {
  key.expands = true;
  return key;
}

inline Key secret(Key key) {
  key.expands = key.secret = true;
  return key;
}

inline Key identifier(Key key) {
  key.identifier = true;
  return key;
}

inline Key publish_only(Key key) {
  key.route_kind = RouteKind::publish;
  return key;
}

inline Key job_only(Key key) {
  key.route_kind = RouteKind::job;
  return key;
}

// What it holds is zero when it is off.
inline Key retention(Key key) {
  key.type = KeyType::retention;
  if (key.default_value == in_quotes("0s")) key.default_value = in_quotes("off");
  return key;
}

using K = KeyType;
#define MEMBER(path)             \
  [](const Target& t) -> auto& { \
    return t.path;               \
  }

// Sections that have a file of their own.
[[nodiscard]] std::vector<Key> receive_keys();
[[nodiscard]] std::vector<Key> scaling_keys();
[[nodiscard]] std::vector<Key> security_keys();
[[nodiscard]] std::vector<Key> telemetry_keys();

}  // namespace postrider::config::builders
