#include "store/sql/jobs/job_ends.hpp"

#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "store/common/brief_lock_waits.hpp"
#include "store/common/job_results.hpp"
#include "store/common/storable_text.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {
namespace {

/// Each try of a result that meets a locked gap costs all others a second.
constexpr milliseconds gap_retry_interval{5000};

/// The piece `last_dispatch` of jobs.sql.
struct LastDispatch {
  std::string dispatch_id;
  std::optional<std::string> result;
  bool is_running = false;
  bool is_started = false;
  bool cancel_requested = false;
  std::string unique_job;  ///< the job's name, if it has a unique key
  bool is_locked = false;  ///< by us
};

RecordAnswer judge_end(const JobUpdate& update, const LastDispatch& row, bool may_write) {
  if (row.dispatch_id != update.dispatch_id.value().to_string()) return RecordAnswer::stale;
  if (!row.is_running) {
    if (!row.result) return RecordAnswer::stale;
    return row.result == storable_text(update.result) ? RecordAnswer::repeated
                                                      : RecordAnswer::conflict;
  }
  if (row.cancel_requested && update.status == DeliveryStatus::pending)
    return RecordAnswer::cancel_requested;
  if (!may_write) return RecordAnswer::locked;
  return update.unless_started && row.is_started ? RecordAnswer::stale : RecordAnswer::recorded;
}

/// Ends that are equal in this share a statement.
auto recorded_values(const JobUpdate& end) {
  return std::tie(end.status, end.attempts, end.deaths, end.snoozes, end.interruptions,
                  end.keeps_place, end.available_in, end.failure_code, end.failure_detail,
                  end.result);
}

/// One transaction.
class EndWriting {
 public:
  /// With `apart`, no two ends share a statement, so that a lock timeout names a single one.
  EndWriting(Connection& connection, const RecordRequest& request,
             const std::map<std::string, Deadline>& passed_over, bool apart)
      : connection_(connection),
        request_(request),
        passed_over_(passed_over),
        apart_(apart),
        now_(request.now.value_or(Timestamp())) {}

  Result<std::vector<RecordAnswer>> run(IdGenerator& ids) {
    POSTRIDER_TRY(read_rows(request_.skip_locked ? "jobs_lock_free_ends" : "jobs_lock_ends", true));
    if (request_.skip_locked) POSTRIDER_TRY(read_rows("jobs_recorded", false));
    std::vector<RecordAnswer> answers;
    Ends ends;
    for (const auto& update : request_.updates) {
      POSTRIDER_ASSERT(update.status != DeliveryStatus::dispatched &&
                       update.status != DeliveryStatus::held);
      auto& row = rows_[update.delivery_id];
      const bool is_passed_over = request_.skip_locked && passed_over_.contains(name_of(update));
      answers.push_back(judge_end(update, row, row.is_locked && !is_passed_over));
      if (answers.back() != RecordAnswer::recorded) continue;
      row.is_running = false;
      row.result = storable_text(update.result);
      ends.push_back(&update);
    }
    POSTRIDER_TRY(update_jobs(ends));
    for (const auto* end : ends)
      POSTRIDER_TRY(write_details(*end));
    POSTRIDER_TRY(write_events(ends, ids));
    return answers;
  }

  /// After a failure: the keys for `passed_over` of the ends whose statement has failed.
  std::set<std::string> suspects() {
    std::set<std::string> names;
    for (auto& [query, ends] : queued_) {
      if (query.run()) continue;
      for (const auto* end : ends)
        names.insert(name_of(*end));
      break;
    }
    return names;
  }

 private:
  using Ends = std::vector<const JobUpdate*>;

  [[nodiscard]] std::string name_of(const JobUpdate& end) const {
    const auto& job = rows_.at(end.delivery_id).unique_job;
    return job.empty() ? end.delivery_id.value().to_string() : job;
  }

  /// Reads the rows that are not known yet, and the clock.
  Result<void> read_rows(std::string_view statement, bool locks) {
    std::vector<Uuid> ids;
    for (const auto& update : request_.updates) {
      if (!rows_.contains(update.delivery_id)) ids.push_back(update.delivery_id.value());
    }
    if (ids.empty()) return {};
    auto rows = connection_.named(statement);
    rows.bind_ids(":ids", ids);
    while (rows.next()) {
      rows_[id_in<DeliveryId>(rows, 0).value_or(DeliveryId())] = {rows.text(1),
                                                                  rows.optional_text(2),
                                                                  rows.text(3) == "dispatched",
                                                                  !rows.is_null(4),
                                                                  !rows.is_null(5),
                                                                  rows.text(6),
                                                                  locks};
      if (!request_.now) now_ = rows.time(7).value_or(now_);
    }
    return rows.result();
  }

  Result<void> send(AnyQuery query, Ends ends) {
    if (!query.queue(Then::more)) return query.run();
    queued_.emplace_back(std::move(query), std::move(ends));
    return {};
  }

  Result<void> update_jobs(const Ends& ends) {
    std::map<std::pair<std::string, decltype(recorded_values(JobUpdate()))>, Ends> groups;
    for (const auto* end : ends) {
      auto name = apart_ ? name_of(*end) : rows_.at(end->delivery_id).unique_job;
      groups[{std::move(name), recorded_values(*end)}].push_back(end);
    }
    for (const auto& [values, alike] : groups)
      POSTRIDER_TRY(update_alike(alike));
    return {};
  }

  Result<void> update_alike(const Ends& ends) {
    std::vector<Uuid> ids;
    for (const auto* each : ends)
      ids.push_back(each->delivery_id.value());
    const auto& end = *ends.front();
    auto rows = connection_.named("jobs_record");
    rows.bind_ids(":ids", ids)
        .bind(":status", to_string(end.status))
        .bind(":attempts", std::int64_t{end.attempts})
        .bind(":deaths", std::int64_t{end.deaths})
        .bind(":snoozes", std::int64_t{end.snoozes})
        .bind(":interruptions", std::int64_t{end.interruptions})
        .bind(":failure_code", storable_text(end.failure_code))
        .bind(":failure_detail", storable_text(end.failure_detail))
        .bind(":result", storable_text(end.result));
    if (end.status != DeliveryStatus::pending) {
      rows.bind(":finished_at", now_);
    } else if (!end.keeps_place) {
      rows.bind(":available_at", now_ + end.available_in);
    }
    return send(std::move(rows), ends);
  }

  AnyQuery about(const JobUpdate& end, std::string_view statement) {
    auto row = connection_.named(statement);
    row.bind_id(":id", end.delivery_id.value());
    if (row.has(":dispatch_id")) row.bind_id(":dispatch_id", end.dispatch_id.value());
    return row;
  }

  Result<void> write_details(const JobUpdate& end) {
    if (end.keeps_failure) POSTRIDER_TRY(keep_failure(end));
    if (end.keeps_place) POSTRIDER_TRY(send(about(end, "queues_return_token"), {&end}));
    if (stores_error(end)) {
      auto error = about(end, "jobs_keep_errors");
      error.bind(":type", storable_text(end.error.type))
          .bind(":message", storable_text(end.error.message))
          .bind(":stack", storable_text(end.error.stack));
      POSTRIDER_TRY(send(std::move(error), {&end}));
    }
    if (end.result_json.empty()) return {};
    auto result = about(end, "jobs_keep_results");
    result.bind(":result", end.result_json);
    return send(std::move(result), {&end});
  }

  Result<void> keep_failure(const JobUpdate& end) {
    auto row = about(end, "jobs_keep_failures");
    row.bind(":attempt", std::int64_t{end.attempts})
        .bind(":now", now_)
        .bind(":code", storable_text(end.failure_code))
        .bind(":detail", storable_text(end.failure_detail));
    if (end.worker) row.bind_id(":worker", end.worker->value());
    POSTRIDER_TRY(send(std::move(row), {&end}));
    if (end.attempts <= JobFailure::most_kept) return {};
    auto old = about(end, "jobs_drop_failures");
    old.bind(":attempt", std::int64_t{end.attempts} - JobFailure::most_kept);
    return send(std::move(old), {&end});
  }

  Result<void> write_events(const Ends& ends, IdGenerator& ids) {
    std::vector<NewEvent> events;
    std::vector<EventId> event_ids;
    for (const auto* end : ends) {
      for (const auto& event : end->events) {
        events.push_back(event);
        event_ids.push_back(event.id ? *event.id : EventId(ids.next()));
      }
    }
    return events.empty() ? Result<void>() : connection_.insert_events(events, event_ids);
  }

  Connection& connection_;
  const RecordRequest& request_;
  const std::map<std::string, Deadline>& passed_over_;
  bool apart_;
  Timestamp now_;
  std::map<DeliveryId, LastDispatch> rows_;
  std::vector<std::pair<AnyQuery, Ends>> queued_;
};

}  // namespace

Result<std::vector<RecordAnswer>> EndRecorder::record(Connection& connection,
                                                      const RecordRequest& request,
                                                      IdGenerator& ids, Deadline deadline) {
  std::erase_if(passed_over_, [](const auto& entry) { return entry.second.passed(); });
  const BriefLockWaits waits(connection, request.skip_locked);
  for (bool apart = false;; apart = true) {
    std::optional<EndWriting> writing;
    auto answers = connection.write(deadline, [&] {
      return writing.emplace(connection, request, passed_over_, apart).run(ids);
    });
    if (answers || !writing || !request.skip_locked || answers.error().code != ErrorCode::busy)
      return answers;
    const auto suspects = writing->suspects();
    if (suspects.empty()) return answers;
    if (suspects.size() == 1)
      passed_over_.emplace(*suspects.begin(), Deadline::after(gap_retry_interval));
  }
}

}  // namespace postrider::store::jobs
