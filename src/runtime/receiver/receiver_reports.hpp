#pragma once
/// \file
/// The table `inbox_receivers`, in which each `postrider receive` tells other commands how it is.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tables/tables.hpp"

namespace postrider::runtime {

namespace receiver_state {
inline constexpr std::string_view up = "up";
inline constexpr std::string_view standby = "standby";  ///< Another consumer reads its queue.
inline constexpr std::string_view down = "down";        ///< It cannot read from its broker.
inline constexpr std::string_view handler_down = "handler_down";
inline constexpr std::string_view overdue = "overdue";  ///< A handler has outlasted its timeout.
/// It works, but its broker has recently deleted messages that nobody had handled.
inline constexpr std::string_view lost_messages = "lost_messages";
inline constexpr std::string_view silent = "silent";  ///< It has stopped reporting. Never stored.
/// Its row only remembers that the consumer has read the queue. Never shown.
inline constexpr std::string_view stopped = "stopped";
}  // namespace receiver_state

inline constexpr milliseconds receiver_report_interval{5'000};
/// A receiver that has not worked for so long needs an operator.
inline constexpr milliseconds receiver_grace{30'000};

struct ReceiverReport {
  std::string id;
  std::string consumer;
  std::string queue;
  std::string process;  ///< host and process id
  std::string state;
  std::string detail;
  milliseconds state_age{0};
  std::optional<std::int64_t> lag;
  std::int64_t processed = 0;
  std::int64_t duplicates = 0;
  std::int64_t failed = 0;
  std::optional<std::int64_t> mean_duration_ms;
};

/// Also deletes the rows of crashed and stopped receivers that this one replaces, and expired ones.
Result<void> write_receiver_report(Tables& tables, const ReceiverReport& report);
/// Returns another consumer that has read the queue of `own`, unless its own consumer has too.
Result<std::optional<std::string>> find_earlier_consumer(Tables& tables, const ReceiverReport& own);
/// Returns none if the table is not there yet, or may not be read.
Result<std::vector<ReceiverReport>> read_receiver_reports(Tables& tables);

}  // namespace postrider::runtime
