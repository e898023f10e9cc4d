#include <postrider/receiver_values.hpp>

#include <initializer_list>

#include "values/name_check.hpp"
#include "values/range_check.hpp"

namespace postrider {

std::vector<std::string> validate(const ReceiverOptions& options) {
  using namespace std::chrono_literals;
  constexpr std::size_t name_bytes = EventLimits().name_bytes;
  std::vector<std::string> faults;
  for (const auto& named : {check_name("consumer", options.consumer, name_bytes),
                            check_name("source", options.source, name_bytes)}) {
    if (!named) faults.push_back(named.error().message);
  }
  if (const auto named = check_name("queue", options.queue, name_bytes);
      !named && !options.queue.empty()) {
    faults.push_back(named.error().message);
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
