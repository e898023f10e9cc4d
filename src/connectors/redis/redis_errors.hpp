#pragma once
/// \file
/// The only place that reads Redis's error replies.

#include <string_view>

#include "connectors/common/error_row.hpp"

namespace postrider::redis {

/// By how `reply` begins. One that is not in the table is `in_doubt`.
[[nodiscard]] const broker::ErrorRow& find_error(std::string_view reply);

/// Whether the user may not run a command, or the server lacks it.
[[nodiscard]] inline bool is_withheld(ErrorCode code) noexcept {
  return code == ErrorCode::permission_denied || code == ErrorCode::unsupported;
}

/// Whether the server as a whole has not taken a message, so that its stream is not at fault.
[[nodiscard]] bool is_outage_of_server(const Outcome& outcome);

/// For a node that has fewer replicas in sync than the route demands.
[[nodiscard]] Error too_few_replicas();

/// For a primary that Sentinel may have replaced.
[[nodiscard]] Error failover_error();

/// For a connection that the server or the network has closed.
[[nodiscard]] Error connection_ended();

}  // namespace postrider::redis
