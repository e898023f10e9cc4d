#include "runtime/adoption/adopted_rows.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/adoption/mover_connections.hpp"
#include "runtime/adoption/row_mover.hpp"
#include "runtime/monitoring/service_reporter.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {
namespace {

using adoption::AdoptionRecord;
using adoption::MovedBatch;
using adoption::MoverConnections;
using service::Next;

constexpr milliseconds adoptions_refresh_interval{10'000};
/// It also bounds how long a relay without adopted tables waits for this service when it stops.
constexpr milliseconds adoptions_read_timeout{2000};
constexpr milliseconds mover_minimum_pause{10};
constexpr milliseconds mover_maximum_pause{200};
/// An idle mover pauses this many times as long as its poll took, which matters without an index.
constexpr int mover_idle_factor = 10;
/// A table whose batch takes this long is slow. It is shorter than any wait for a lock.
constexpr milliseconds slow_batch_time{200};
/// Rows that stay locked for this long are reported, because their table may have no time column.
constexpr milliseconds max_blocked_time{60'000};
/// How long a single pass waits for progress while the table is locked, or a row is suspected of
/// causing failures.
constexpr milliseconds max_pass_stall{15'000};

/// Returns the tables whose rows the relay moves.
Result<std::vector<AdoptionRecord>> list_moved_tables(const Session& session, Deadline deadline) {
  const auto reader = session.backend().database();
  Tables reading(*reader, deadline);
  auto records = adoption::list_adoptions(reading);
  if (records) {
    std::erase_if(*records, [](const auto& record) {
      return record.method == adoption::AdoptionMethod::trigger;
    });
  }
  return records;
}

/// A role from before this table existed must still be able to run a relay.
bool may_not_list_adoptions(const Error& error) {
  return error.code == ErrorCode::permission_denied;
}

void warn_of_unreadable_adoptions(observe::Log& log) {
  log.write(Severity::warning, "adoptions_unreadable",
            {{"detail",
              "this role may not read outbox_adoptions, so no adopted table is relayed. Run "
              "`postrider migrate --grants`."}});
}

/// Moves the rows of one table, and logs what goes wrong.
class TableMover final : public service::Service {
 public:
  TableMover(const Session& session, MoverConnections& connections, observe::Log& log,
             const AdoptionRecord& record)
      : Service("adoption:" + record.table),
        session_(session),
        log_(log),
        connections_(connections),
        mover_(record, *random_) {}

  [[nodiscard]] const AdoptionRecord& record() const { return mover_.record(); }
  /// Thread safety: any thread.
  void retire() {
    is_retired_ = true;
    wake();
  }

  Result<Next> step(const service::Context& context) override {
    if (is_retired_) return Next::done();
    const auto start = context.now();
    if (start >= next_refresh_) {
      mover_.forget_table();
      next_refresh_ = start + adoptions_refresh_interval;
    }
    const auto batch = move_batch(context.clock, context.stop);
    const auto end = context.now();
    pause_ = std::max(pause_after(batch), time_until_retry(end));
    if (failure_) return *failure_;
    return Next::at(end + pause_);
  }

  /// The mover has decided how long to wait.
  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {pause_, pause_};
  }

  /// Moves what is unsent now.
  Result<void> drain(const Clock& clock, const AwaitStop& await_stop) {
    for (auto last_progress = clock.steady();;) {
      const auto batch = move_batch(clock, {});
      const auto now = clock.steady();
      if (batch.moved > 0 || !batch.invalid.empty()) last_progress = now;
      if (batch.lock_timeout) {
        if (now - last_progress >= max_pass_stall || await_stop(mover_maximum_pause))
          return *batch.lock_timeout;
        continue;
      }
      // A row may be the cause, and the others must not wait for it at every run.
      const bool probes = failure_ && now - last_progress < max_pass_stall &&
                          core::failure_cause(*failure_) == core::FailureCause::unclear;
      const auto pause = batch.more ? milliseconds(0) : mover_maximum_pause;
      if ((!batch.more && !probes) || await_stop(std::max(pause, time_until_retry(now))))
        return failure_ ? Result<void>(*failure_) : Result<void>();
    }
  }

 private:
  MovedBatch move_batch(const Clock& clock, const std::stop_token& stop) {
    MovedBatch batch;
    const bool had_turn =
        connections_.use(spent_ >= slow_batch_time, stop, [&](Database& database) {
          const auto start = clock.steady();
          batch = mover_.move(database, clock, session_.deadline());
          spent_ = std::chrono::ceil<milliseconds>(clock.steady() - start);
        });
    if (!had_turn) return batch;
    for (const auto& row : batch.invalid) {
      log_.write(Severity::error, "adopted_row_invalid",
                 {{"table", record().table}, {"key", row.key}, {"detail", row.problem}});
    }
    log_ids(batch);
    if (!batch.is_blocked || !blocked_since_)
      blocked_since_ = batch.is_blocked ? std::optional(clock.steady()) : std::nullopt;
    auto failure = batch.failure;
    // Rows that wait for their next try have not recovered.
    if (!failure && batch.is_blocked) failure = failure_;
    if (!failure && blocked_since_ && clock.steady() - *blocked_since_ > max_blocked_time) {
      failure = adoption::adoption_refused(
          "the table or its unsent rows have been locked for over a minute. End the transaction "
          "that holds the lock, such as that of the application's own poller.",
          ErrorCode::busy);
    }
    if (failure && (!failure_ || failure_->code != failure->code)) {
      log_.write(Severity::error, "adopted_table_failed",
                 {{"table", record().table}, {"detail", failure->message}});
    }
    failure_ = std::move(failure);
    return batch;
  }

  void log_ids(const MovedBatch& batch) {
    for (const auto& row : batch.reused_ids) {
      observe::Fields fields{{"table", record().table}, {"key", row.key}, {"id", row.id}};
      if (row.sent_id != row.id) fields.emplace_back("new_id", row.sent_id);
      if (row.ruling == adoption::IdRuling::resent) {
        log_.write(Severity::info, "adopted_row_resent", fields);
      } else if (row.ruling == adoption::IdRuling::on_its_way) {
        fields.emplace_back("detail",
                            "the row's event is still being delivered, so no second one was made. "
                            "Routes that have it already get it again with `postrider replay`.");
        log_.write(Severity::warning, "adopted_row_not_repeated", fields);
      } else {
        fields.emplace_back("detail",
                            "another event has the row's id, so the row is sent with a new one. "
                            "Consumers will not take it for a duplicate.");
        log_.write(Severity::warning, "adopted_row_id_changed", fields);
      }
    }
    if (!batch.key_without_uuid || std::exchange(warned_of_derived_ids_, true)) return;
    log_.write(Severity::warning, "adopted_ids_derived",
               {{"table", record().table},
                {"key", *batch.key_without_uuid},
                {"detail",
                 "this row's id is not a UUID, so its event has an id that is derived from the "
                 "row. This is logged once. If it is expected, repeat the adoption with --map "
                 "id=."}});
  }

  [[nodiscard]] milliseconds time_until_retry(Instant now) const {
    return std::chrono::ceil<milliseconds>(std::max(mover_.retry_at(), now) - now);
  }

  milliseconds pause_after(const MovedBatch& batch) {
    const auto longest = std::min(mover_maximum_pause, session_.settings().relay.sleep);
    idle_pause_ = batch.moved > 0
                      ? mover_minimum_pause
                      : std::max(std::min(2 * idle_pause_, longest), mover_minimum_pause);
    if (batch.more) return milliseconds(0);
    if (batch.moved > 0 || batch.failure || batch.lock_timeout) return idle_pause_;
    return std::clamp(mover_idle_factor * spent_, idle_pause_, adoptions_refresh_interval);
  }

  const Session& session_;
  observe::Log& log_;
  MoverConnections& connections_;
  std::unique_ptr<Random> random_ = system_random();
  adoption::RowMover mover_;
  std::atomic<bool> is_retired_ = false;
  Instant next_refresh_;
  milliseconds idle_pause_ = mover_minimum_pause;
  milliseconds pause_{0};
  milliseconds spent_{0};  // in the last batch, without the wait for a connection
  std::optional<Instant> blocked_since_;
  std::optional<Error> failure_;
  bool warned_of_derived_ids_ = false;
};

/// Starts and retires movers as tables are adopted and released.
class AdoptedTables final : public service::Service {
 public:
  AdoptedTables(const Session& session, observe::Log& log)
      : Service("adopted_tables"),
        session_(session),
        log_(log),
        connections_(session.backend().database) {}

  Result<Next> step(const service::Context& context) override {
    const auto next = Next::at(context.now() + adoptions_refresh_interval);
    const auto records = list_moved_tables(session_, Deadline::after(adoptions_read_timeout));
    if (!records && !may_not_list_adoptions(records.error())) return records.error();
    if (!records) {
      if (!std::exchange(warned_of_privileges_, true)) warn_of_unreadable_adoptions(log_);
      return next;
    }
    std::erase_if(movers_, [&](const auto& mover) {
      const bool is_wanted = std::ranges::find(*records, mover->record()) != records->end();
      if (!is_wanted) mover->retire();
      return !is_wanted;
    });
    if (!runner_) runner_.emplace(context.clock, service_reporter(log_, session_.failures()));
    for (const auto& record : *records) {
      if (std::ranges::find(movers_, record, &TableMover::record) != movers_.end()) continue;
      auto mover = std::make_shared<TableMover>(session_, connections_, log_, record);
      if (auto started = runner_->start(mover); !started) return started.error();
      movers_.push_back(std::move(mover));
    }
    return next;
  }

  void finish(const service::Context& /*context*/) override {
    runner_.reset();
    movers_.clear();
  }

  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {milliseconds(1000), adoptions_refresh_interval};
  }

 private:
  const Session& session_;
  observe::Log& log_;
  MoverConnections connections_;
  std::vector<std::shared_ptr<TableMover>> movers_;
  std::optional<service::Runner> runner_;
  bool warned_of_privileges_ = false;
};

}  // namespace

Result<void> move_adopted_rows(const Session& session, const AwaitStop& await_stop,
                               observe::Log& log) {
  const auto records = list_moved_tables(session, session.deadline());
  if (!records && !may_not_list_adoptions(records.error())) return records.error();
  if (!records) {
    warn_of_unreadable_adoptions(log);
    return {};
  }
  MoverConnections connections(session.backend().database);
  Result<void> first;
  for (const auto& record : *records) {
    if (await_stop(milliseconds(0))) break;
    auto drained = TableMover(session, connections, log, record).drain(system_clock(), await_stop);
    if (first) first = std::move(drained);
  }
  return first;
}

std::shared_ptr<service::Service> adopted_rows_service(const Session& session, observe::Log& log) {
  return std::make_shared<AdoptedTables>(session, log);
}

}  // namespace postrider::runtime
