#pragma once
/// \file
/// A *place* is a name under which work waits. The tables keep it in their column `route`.

#include <cstdint>
#include <string>

namespace postrider {

/// It holds the events that only retired routes have matched, until another route does.
inline constexpr const char* held_place = "@unrouted";

struct Place {
  enum class Kind : std::uint8_t {
    route,  ///< `ROUTE`
    side,  ///< `ROUTE@TARGET` has what the filter in force excludes, but that target has asked for.
    held,  ///< `held_place`
  };

  Kind kind = Kind::route;
  std::string route = {};
  std::string target = {};

  [[nodiscard]] static Place parse(const std::string& name);
  [[nodiscard]] bool is_beside_route() const { return kind == Kind::side; }
  /// Tells whether this is a side place of the target, in any variant. A name has only the start of
  /// a long target.
  [[nodiscard]] bool is_kept_for(const std::string& other_target) const;
};

[[nodiscard]] std::string side_place(const std::string& route, const std::string& target);

/// A webhook's target ends with this mark and its *variant*, which covers its secrets and headers.
inline constexpr const char* variant_mark = ".~";
[[nodiscard]] std::string without_variant(const std::string& target);

}  // namespace postrider
