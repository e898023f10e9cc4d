#pragma once
/// \file
/// What librdkafka's error codes mean. The texts are ours: a broker's may quote what it was sent.

#include <postrider/result.hpp>

#include "connectors/kafka/kafka_handles.hpp"

namespace postrider::kafka {

/// A code that the table does not know is `protocol` and `in_doubt`.
[[nodiscard]] Error error_of(rd_kafka_resp_err_t native);

/// The code to act on for an error event with this `text`. When a broker answers fast enough,
/// librdkafka reports a refused certificate as a failure of the network.
[[nodiscard]] rd_kafka_resp_err_t true_code(rd_kafka_resp_err_t native, std::string_view text);

/// Settings that cannot be used.
[[nodiscard]] Error invalid_settings(std::string message);

/// A failed login with the SASL `mechanism`. `library_version` is that of `rd_kafka_version`.
[[nodiscard]] Error login_error(std::string_view mechanism, int library_version);

}  // namespace postrider::kafka
