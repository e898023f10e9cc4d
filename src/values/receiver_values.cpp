#include <postrider/receiver_values.hpp>

#include <charconv>
#include <initializer_list>
#include <utility>

#include "values/name_check.hpp"
#include "values/range_check.hpp"

namespace postrider {
namespace {

/// The value of the first of `names` that is there; empty when none is.
std::string first_of(const Headers& headers, std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    if (const auto found = headers.find(name); found != headers.end()) return found->second;
  }
  return {};
}

std::optional<Aggregate> aggregate_of(const IncomingMessage& message) {
  const auto& headers = message.headers;
  Aggregate named{first_of(headers, {"postrider-aggregate-type"}),
                  first_of(headers, {"postrider-aggregate-id"})};
  if (!named.type.empty() || !named.id.empty()) return named;
  auto key = first_of(headers, {"ce_partitionkey", "ce-partitionkey", "cloudEvents_partitionkey"});
  if (key.empty()) key = message.key;
  if (key.empty()) return std::nullopt;
  return Aggregate{"key", std::move(key)};
}

Result<std::optional<std::int64_t>> version_of(const Headers& headers) {
  const auto text = first_of(headers, {"postrider-aggregate-version"});
  if (text.empty()) return std::optional<std::int64_t>();
  std::int64_t version = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, version);
  if (read.ec != std::errc() || read.ptr != end) {
    return invalid_value(
        "the header postrider-aggregate-version is not an integer. Fix the sender.");
  }
  return std::optional(version);
}

}  // namespace

Result<ReceivedEvent> decode_message(const IncomingMessage& message) {
  const auto& headers = message.headers;
  ReceivedEvent event;
  event.id = first_of(headers, {"postrider-id", "ce_id", "ce-id", "cloudEvents_id", "id"});
  if (event.id.empty()) {
    return invalid_value(
        "the message has no id, so its duplicates cannot be detected. Set an id in the sender, or "
        "give the receiver a decode function.");
  }
  const auto version = version_of(headers);
  if (!version) return version.error();
  event.type = first_of(headers, {"postrider-type", "ce_type", "ce-type", "cloudEvents_type"});
  event.aggregate = aggregate_of(message);
  event.aggregate_version = *version;
  event.content_type = first_of(headers, {"content-type", "Content-Type"});
  event.headers = headers;
  event.payload = message.body;
  return event;
}

std::vector<std::string> validate(const ReceiverOptions& options) {
  using namespace std::chrono_literals;
  constexpr std::size_t name_bytes = EventLimits().name_bytes;
  std::vector<std::string> faults;
  for (const auto& named : {check_name("consumer", options.consumer, name_bytes),
                            check_name("source", options.source, name_bytes)}) {
    if (!named) faults.push_back(named.error().message);
  }
  check_count(faults, "concurrency", options.concurrency, 1, 64);
  check_count(faults, "prefetch", options.prefetch, 1, 10'000);
  check_count(faults, "prefetch_bytes", options.prefetch_bytes, 1, 1U << 30U);
  check_count(faults, "the number of retry_delays", options.retry_delays.size(), 0, 100);
  for (const auto delay : options.retry_delays)
    check_duration(faults, "one of retry_delays", delay, 1ms, 24h * 30);
  check_duration(faults, "poll_interval", options.poll_interval, 10ms, 1h);
  check_duration(faults, "broker_timeout", options.broker_timeout, 100ms, 10min);
  if (options.first_version < 0) faults.emplace_back("first_version is negative; give 0 or more.");
  if (!options.decode) faults.emplace_back("decode is empty; give a function, or decode_message.");
  return faults;
}

std::string_view to_string(InboxStatus status) noexcept {
  return status == InboxStatus::failed ? "failed" : "pending";
}

}  // namespace postrider
