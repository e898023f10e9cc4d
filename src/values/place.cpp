#include "values/place.hpp"

#include <cstddef>
#include <string_view>

namespace postrider {
namespace {

/// Version 0.7.0 has named some side places in this way.
constexpr std::string_view suspended_mark = "@suspended@";
constexpr std::size_t longest_target = 128;  // The tables take names of up to 255 bytes.

}  // namespace

Place Place::parse(const std::string& name) {
  if (name == held_place) return {Kind::held};
  const auto mark = name.find('@');
  if (mark == std::string::npos || mark == 0) return {Kind::route, name};  // as `enqueue_route`
  const bool is_suspended = std::string_view(name).substr(mark).starts_with(suspended_mark);
  return {Kind::side, name.substr(0, mark),
          name.substr(mark + (is_suspended ? suspended_mark.size() : 1))};
}

bool Place::is_kept_for(const std::string& other_target) const {
  return is_beside_route() &&
         without_variant(target) == without_variant(other_target).substr(0, longest_target);
}

std::string side_place(const std::string& route, const std::string& target) {
  return route + '@' + target.substr(0, longest_target);
}

std::string without_variant(const std::string& target) {
  return target.substr(0, target.find(variant_mark));
}

}  // namespace postrider
