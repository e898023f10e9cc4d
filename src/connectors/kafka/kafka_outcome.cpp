#include "connectors/kafka/kafka_outcome.hpp"

#include <fmt/format.h>

#include "connectors/kafka/kafka_errors.hpp"

namespace postrider::kafka {
namespace {

constexpr milliseconds full_queue_pause{100};

}  // namespace

Outcome judge(const DeliveryReport& report, bool fail_unknown_topic) {
  if (report.error == RD_KAFKA_RESP_ERR_NO_ERROR) return Outcome::confirmed();
  const auto error = error_of(report.error);
  const auto code = to_string(error.code);
  const auto detail =
      fmt::format("{:.60}, {} bytes: {}", report.topic, report.value_bytes, error.message);

  if (report.possibly_persisted || error.disposition == Disposition::in_doubt) {
    return Outcome::unknown(code, detail);
  }
  if (error.disposition == Disposition::stop) return Outcome::unavailable(code, detail);
  if (error.code == ErrorCode::busy) return Outcome::throttled(full_queue_pause, detail);
  if (error.code == ErrorCode::not_found) {
    return fail_unknown_topic ? Outcome::rejected("unknown_topic", detail)
                              : Outcome::refused("unknown_topic", detail);
  }
  if (error.code == ErrorCode::config_invalid) return Outcome::refused(code, detail);
  // No leader, no connection or no permission. If only this record's topic is affected, the relay
  // finds that out from other messages.
  if (error.disposition == Disposition::retry) return Outcome::unavailable(code, detail);
  if (report.alone) return Outcome::rejected(code, detail);
  // The fault may be a neighbour's, which must not make a dead letter of this record.
  auto refusal = Outcome::refused(
      batch_refused,
      fmt::format("{:.60}: the record's batch was refused with {}. Its retry is sent by itself.",
                  report.topic, error.native_code));
  refusal.target_only = true;
  return refusal;
}

}  // namespace postrider::kafka
