#pragma once
/// \file
/// Notices that the log of a partition was replaced, as when its topic is created again.
///
/// librdkafka notices this only if the new log is shorter than the reader's offset. Otherwise it
/// goes on at that offset and skips the records before it. But within one log, the offset of the
/// first record at or after a given time never decreases. So the watch asks for such an offset, and
/// asks again after more records have come.

#include <atomic>
#include <cstdint>
#include <future>
#include <map>
#include <string>
#include <vector>

#include <postrider/clock.hpp>

#include "connectors/kafka/kafka_client.hpp"

namespace postrider::kafka {

struct ReplacedLog {
  std::int32_t partition = 0;
  std::int64_t resume_at = 0;   ///< the first offset of the new log that was skipped
  std::int64_t former_end = 0;  ///< of the old log, as far as it is known
};

/// Thread safety: one thread at a time. It asks on a thread of its own, because a request waits
/// behind the running fetch. Ownership: `handle` must outlive the watch.
class LogWatch {
 public:
  LogWatch(rd_kafka_t* handle, std::string topic) : handle_(handle), topic_(std::move(topic)) {}
  ~LogWatch() { ending_ = true; }
  LogWatch(const LogWatch&) = delete;
  LogWatch& operator=(const LogWatch&) = delete;

  void note(const rd_kafka_message_t& record);
  void forget(std::int32_t partition);
  /// Returns what the last check has found, and starts the next one if it is due. Never waits.
  [[nodiscard]] std::vector<ReplacedLog> poll();

 private:
  /// The log has no record at or after `time` below `offset`.
  struct Mark {
    std::int64_t time = 0;
    std::int64_t offset = 0;
    std::int64_t log_end = 0;
  };
  using Marks = std::map<std::int32_t, Mark>;
  struct Findings {
    Marks verified;
    std::vector<ReplacedLog> replaced;
  };

  [[nodiscard]] Findings check(const Marks& verified, Marks read) const;
  /// Lowers each offset to the broker's answer. Drops the marks for which there is none.
  [[nodiscard]] Marks look_up(Marks marks) const;

  rd_kafka_t* const handle_;
  const std::string topic_;
  Marks read_;      ///< just behind all records that were read
  Marks verified_;  ///< as the broker has answered
  bool has_news_ = false;
  bool outdated_ = false;  ///< The running check includes a partition that was forgotten.
  Deadline due_ = Deadline::after({});
  std::atomic<bool> ending_ = false;
  std::future<Findings> running_;  // last, as its destructor waits for the check
};

}  // namespace postrider::kafka
