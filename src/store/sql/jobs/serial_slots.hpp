#pragma once
/// \file
/// Decides which locked jobs their serial keys admit, and in which slots.
///
/// Only the first `serial_limit` open jobs of a key may run. That keeps their order, and keeps one
/// that waits for its retry in front. The unique index on the slots enforces the limit. A job
/// behind a dead letter that halts its key is not among those that are read.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

class SerialSlots {
 public:
  /// Notes the job's key, if it has one, for the next `read`.
  void ask_for(const WaitingJob& job);
  /// Reads all keys that were asked for: in one round trip for each queue, and one more.
  Result<void> read(FetchSession& session, Timestamp now);
  /// Returns nothing if the job has to wait. Requires: its key has been read.
  std::optional<std::int64_t> take(const WaitingJob& job);

 private:
  struct Line {
    std::int64_t limit = 0;
    bool is_read = false;
    std::set<std::pair<std::int64_t, std::string>> first;  ///< the event's seq and the job's id
    std::set<std::string> running;
    std::set<std::int64_t> occupied;
  };

  Result<void> read_lists(FetchSession& session, Timestamp now);

  std::map<std::pair<std::string, std::string>, Line> lines_;  ///< by queue and key
};

}  // namespace postrider::store::jobs
