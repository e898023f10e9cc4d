#pragma once
/// \file
/// From what librdkafka reports of a record to the outcome of its attempt.

#include <cstddef>
#include <string_view>

#include <postrider/outcome.hpp>

#include "connectors/kafka/kafka_handles.hpp"

namespace postrider::kafka {

/// The code of records whose batch was refused for the fault of one of them, or for its size.
inline constexpr std::string_view batch_refused = "batch_refused";

struct DeliveryReport {
  rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string_view topic = {};
  std::size_t value_bytes = 0;
  bool possibly_persisted = false;  ///< some try may have been written, whatever the last one met
  bool alone = true;                ///< in its batch; a broker accepts or refuses whole batches
};

[[nodiscard]] Outcome judge(const DeliveryReport& report, bool fail_unknown_topic);

}  // namespace postrider::kafka
