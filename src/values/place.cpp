#include "values/place.hpp"

#include <cstddef>
#include <string_view>

namespace postrider {
namespace {

constexpr std::string_view suspended_mark = "@suspended@";
constexpr std::size_t longest_target = 128;  // The tables take names of up to 255 bytes.

}  // namespace

Place Place::parse(const std::string& name) {
  if (name == held_place) return {Kind::held};
  const auto mark = name.find('@');
  if (mark == std::string::npos) return {Kind::route, name};
  const bool is_suspended = std::string_view(name).substr(mark).starts_with(suspended_mark);
  return {is_suspended ? Kind::suspended : Kind::side, name.substr(0, mark),
          name.substr(mark + (is_suspended ? suspended_mark.size() : 1))};
}

std::string Place::name() const {
  if (!is_beside_route()) return kind == Kind::held ? held_place : route;
  return route + std::string(kind == Kind::side ? "@" : suspended_mark) +
         target.substr(0, longest_target);
}

bool Place::is_beside_route() const {
  return kind == Kind::side || kind == Kind::suspended;
}

bool Place::is_kept_for(const std::string& whole_target) const {
  return is_beside_route() && target == whole_target.substr(0, longest_target);
}

std::string side_place(const std::string& route, const std::string& target) {
  return Place{Place::Kind::side, route, target}.name();
}

}  // namespace postrider
