#pragma once
/// \file
/// What the errors of SQS, SNS and STS mean. Their messages can quote a payload, so only their
/// codes are passed on.

#include <string_view>

#include <postrider/outcome.hpp>
#include <postrider/result.hpp>

#include "connectors/http/http_transfer.hpp"

namespace postrider::aws {

[[nodiscard]] inline bool has_succeeded(const http::Response& response) noexcept {
  return !response.fault && response.status == 200;
}

/// Why a request has failed. Throttling is `ErrorCode::busy`, and a fault of a message is
/// `Disposition::reject`. Requires: it has not succeeded.
[[nodiscard]] Error error_of(const http::Response& response);

/// What a failed request means for each of its messages.
[[nodiscard]] Outcome outcome_of_failed_request(const http::Response& response);

/// What it means that one entry of a successful batch request has failed.
[[nodiscard]] Outcome outcome_of_failed_entry(std::string_view code, bool sender_fault,
                                              std::string_view message);

}  // namespace postrider::aws
