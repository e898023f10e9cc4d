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
    route,      ///< `ROUTE`
    side,       ///< `ROUTE@TARGET` has the backlog that the route no longer asks for.
    suspended,  ///< `ROUTE@suspended@TARGET` has what only a target that is not in force asks for.
    held,       ///< `held_place`
  };

  Kind kind = Kind::route;
  std::string route = {};
  std::string target = {};

  [[nodiscard]] static Place parse(const std::string& name);
  [[nodiscard]] std::string name() const;
  /// Tells whether this is a side place or a suspended one.
  [[nodiscard]] bool is_beside_route() const;
  /// The same, if it is kept for this target. A name has only the start of a long target.
  [[nodiscard]] bool is_kept_for(const std::string& whole_target) const;
};

[[nodiscard]] std::string side_place(const std::string& route, const std::string& target);

}  // namespace postrider
