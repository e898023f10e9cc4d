#pragma once
/// \file
/// Tries the destination of a route, for `route test` and `doctor --deep`.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <postrider/diagnosis.hpp>
#include <postrider/event.hpp>

#include "cli/session.hpp"

namespace postrider::cli {

struct RouteProbe {
  enum class Status : std::uint8_t { ok, failed, not_tested };

  std::string route;
  std::string destination;  ///< without secrets
  Status status = Status::ok;
  std::string code;    ///< of the failure
  std::string detail;  ///< what was verified, or what is wrong
  milliseconds duration{0};
};

[[nodiscard]] std::string_view to_string(RouteProbe::Status status) noexcept;

// All of these require a session that has looked up the secrets of its routes.

/// Connects, logs in and looks for the exchange, topic or stream. `event` may be null.
[[nodiscard]] RouteProbe probe_route(const Session& session, const config::RouteSettings& route,
                                     const Event* event, milliseconds timeout);

/// Sends `event` once, past the outbox, and waits for the destination's answer.
[[nodiscard]] RouteProbe send_test_event(const Session& session, const config::RouteSettings& route,
                                         std::shared_ptr<const Event> event, milliseconds timeout);

/// Probes every route, and adds a fact or a finding for each.
void examine_routes(const Session& session, Diagnosis& diagnosis);

}  // namespace postrider::cli
