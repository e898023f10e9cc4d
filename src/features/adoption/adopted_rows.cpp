#include "features/adoption/adopted_rows.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <utility>

#include "features/adoption/row_mover.hpp"
#include "features/common/statements.hpp"

namespace postrider::cli {
namespace {

using MoverClock = std::chrono::steady_clock;

constexpr milliseconds adoptions_refresh_interval{10'000};
/// It also bounds how long a relay without adopted tables waits for this thread when it stops.
constexpr milliseconds adoptions_read_timeout{2000};
constexpr milliseconds mover_retry_interval{1000};
constexpr milliseconds mover_minimum_pause{10};
constexpr milliseconds mover_maximum_pause{200};
/// An idle mover pauses this many times as long as its poll took, which matters without an index.
constexpr int mover_idle_factor = 10;

/// The movers of all adopted tables, and their connection.
class AdoptedTables {
 public:
  AdoptedTables(const Session& session, observe::Log& log) : session_(session), log_(log) {}

  [[nodiscard]] bool empty() const { return movers_.empty(); }

  /// Reads which tables are adopted.
  Result<void> refresh(Deadline deadline) {
    if (!database_) database_ = session_.backend().saga_store();
    const auto records = maintenance::in_transaction<std::vector<maintenance::AdoptionRecord>>(
        *database_, deadline, maintenance::list_adoptions);
    if (records) {
      movers_.clear();
      for (const auto& record : *records) {
        if (record.method != maintenance::AdoptionMethod::trigger) movers_.emplace_back(record);
      }
    }
    if (movers_.empty()) database_.reset();
    if (records) return {};
    // A role from before this table existed must still be able to run a relay.
    if (records.error().code != ErrorCode::permission_denied) return records.error();
    if (!std::exchange(warned_of_privileges_, true)) {
      log_.write(Severity::warning, "adoptions_unreadable",
                 {{"detail",
                   "this role may not read outbox_adoptions, so no adopted table is relayed. Run "
                   "`postrider migrate --grants`."}});
    }
    return {};
  }

  struct Round {
    bool moved = false;
    bool more = false;
    Result<void> result;
  };

  /// Moves one batch of each table.
  Round move() {
    Round round;
    for (auto& mover : movers_) {
      const auto batch = mover.move(*database_, session_.deadline());
      if (!batch) {
        log_.write(Severity::error, "adopted_table_failed",
                   {{"table", mover.table_name()}, {"detail", batch.error().message}});
        if (round.result) round.result = batch.error();
        continue;
      }
      for (const auto& row : batch->invalid) {
        log_.write(Severity::error, "adopted_row_invalid",
                   {{"table", mover.table_name()}, {"key", row.key}, {"detail", row.problem}});
      }
      round.moved |= batch->moved > 0;
      round.more |= batch->more;
    }
    return round;
  }

 private:
  const Session& session_;
  observe::Log& log_;
  std::unique_ptr<SagaStore> database_;
  std::vector<maintenance::RowMover> movers_;
  bool warned_of_privileges_ = false;
};

void run_movers(const Session& session, observe::Log& log, const std::stop_token& stop) {
  AdoptedTables tables(session, log);
  const auto longest_pause = std::min(mover_maximum_pause, session.settings().relay.sleep);
  auto next_refresh = MoverClock::now();
  auto idle_pause = mover_minimum_pause;
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any sleeper;
  while (!stop.stop_requested()) {
    if (MoverClock::now() >= next_refresh) {
      // The relay itself reports a database that fails.
      const bool refreshed = tables.refresh(Deadline::after(adoptions_read_timeout)).ok();
      next_refresh =
          MoverClock::now() + (refreshed ? adoptions_refresh_interval : mover_retry_interval);
    }
    const auto start = MoverClock::now();
    const auto round = tables.move();
    if (round.more) continue;
    const auto end = MoverClock::now();
    idle_pause = round.moved
                     ? mover_minimum_pause
                     : std::max(std::min(2 * idle_pause, longest_pause), mover_minimum_pause);
    auto wake = end + idle_pause;
    if (!round.moved) {
      wake = std::max(wake, end + mover_idle_factor * (end - start));
      if (!round.result) wake = end + mover_retry_interval;
    }
    if (tables.empty() || wake > next_refresh) wake = next_refresh;
    sleeper.wait_until(lock, stop, wake, [] { return false; });
  }
}

}  // namespace

Result<void> move_adopted_rows(const Session& session, StopSignals& signals, observe::Log& log) {
  AdoptedTables tables(session, log);
  if (auto read = tables.refresh(session.deadline()); !read) return read;
  for (;;) {
    const auto round = tables.move();
    if (!round.more || signals.wait_for(milliseconds(0))) return round.result;
  }
}

std::jthread keep_moving_adopted_rows(const Session& session, observe::Log& log) {
  return std::jthread(
      [&session, &log](const std::stop_token& stop) { run_movers(session, log, stop); });
}

}  // namespace postrider::cli
