#pragma once

#include <optional>
#include <string>

#include <postrider/clock.hpp>

namespace postrider::observe {

/// What a relay has reported about a route whose destination is in trouble.
struct RouteHealth {
  std::string route;
  std::string state;
  std::string code;
  std::string detail;
  std::string address;  ///< without secrets
  std::string relay;    ///< the name of the relay that reported it
  Timestamp since;
  std::optional<Timestamp> next_probe_at;
  Timestamp reported_at;
  milliseconds age{0};  ///< the time from `since` until the row was read
  bool stale = false;   ///< no relay holds a lease, so the destination may be back
};

}  // namespace postrider::observe
