#include "store/common/schema_change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <thread>

namespace postrider::store {
namespace {

/// Writers that queued behind an attempt need time to catch up before the next one.
constexpr milliseconds first_schema_pause{2000};
constexpr milliseconds longest_schema_pause{8000};

/// PostgreSQL's 55006 is a replication slot that a relay is reading, which does not end by itself.
bool gave_way(const Error& error) {
  return error.disposition == Disposition::retry && error.native_code != "55006" &&
         (error.code == ErrorCode::busy || error.code == ErrorCode::conflict);
}

}  // namespace

Result<void> retry_schema_change(const std::function<Result<void>()>& attempt,
                                 const SchemaRetry& retry) {
  std::optional<Deadline> deadline;
  for (auto pause = first_schema_pause;; pause = std::min(2 * pause, longest_schema_pause)) {
    auto done = attempt();
    if (!deadline) deadline = Deadline::after(retry.timeout);
    if (done || !gave_way(done.error()) || deadline->remaining() < pause) return done;
    if (retry.report) {
      retry.report(fmt::format(
          "an open transaction is using a table that has to be changed. Writers go first; trying "
          "again in {} s.",
          pause.count() / 1000));
    }
    if (retry.pause) {
      retry.pause(pause);
    } else {
      std::this_thread::sleep_for(pause);
    }
  }
}

}  // namespace postrider::store
