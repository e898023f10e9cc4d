// Gives the open jobs of a subscriber the name, queue and serial key of their new route.
#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "core/jobs/job_route.hpp"
#include "runtime/routes/route_places.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

/// A long line of jobs moves in pages, oldest first. Its rest must not start before the jobs that
/// have moved, so the first job of the rest is put off by this time until it moves too.
constexpr std::chrono::days hold_of_line{200'000};
constexpr int max_held_jobs_of_line = 8;

class JobMover {
 public:
  JobMover(Tables& tables, const core::TransferStep& step, Timestamp now)
      : tables_(tables),
        former_(step.from),
        route_(step.job_route.value()),
        jobs_(route_),
        held_after_(now + hold_of_line / 2) {}

  [[nodiscard]] SqlParameters names_of(std::int64_t seq) const {
    return {{":seq", seq},
            {":former", former_},
            {":route", route_.name},
            {":job", route_.job->job},
            {":queue", route_.job->queue}};
  }

  /// Call it before the job moves or is cancelled.
  Result<void> leave_line(const core::WaitingEvent& job, const std::string& queue,
                          const std::string& key, Timestamp due) {
    if (!key.empty() && (key_of(job, key) != key || queue != route_.job->queue))
      left_lines_.emplace(queue, key);
    return due > held_after_ ? set_due_time(job.seq, due - hold_of_line) : Result<void>();
  }

  Result<void> hold_left_lines() {
    const std::int64_t heads = std::clamp<int>(route_.job->serial_limit, 1, max_held_jobs_of_line);
    std::vector<SqlParameters> each;
    each.reserve(left_lines_.size());
    for (const auto& [queue, key] : left_lines_)
      each.push_back({{":queue", queue}, {":key", key}, {":route", former_}, {":limit", heads}});
    if (each.empty()) return {};
    const auto found = POSTRIDER_TRY(
        tables_.run_each("places_line_heads", each, {SqlType::integer, SqlType::time}));
    for (const auto& line : found) {
      for (const auto& row : line.rows) {
        const auto due = std::get<Timestamp>(row.at(1));
        if (due <= held_after_)
          POSTRIDER_TRY(set_due_time(std::get<std::int64_t>(row.at(0)), due + hold_of_line));
      }
    }
    return {};
  }

  Result<void> move(const core::EventMove& job, const std::string& key) {
    const auto seq = job.waiting.seq;
    const auto new_key = key_of(job.waiting, key);
    const SqlParameter own_key{":key", key.empty() ? SqlValue() : SqlValue(new_key)};
    if (job.fails) return fail(seq, own_key);
    auto row = names_of(seq);
    row.push_back(own_key);
    POSTRIDER_TRY(tables_.execute_queued("places_move_job", row));
    if (key.empty() && !new_key.empty()) POSTRIDER_TRY(add_key(seq, new_key));
    return tables_.execute_queued("places_wake_job", {{":seq", seq}, {":route", route_.name}});
  }

  Result<void> cancel(std::int64_t seq) {
    return tables_.execute_queued("places_cancel_job", {{":seq", seq}, {":former", former_}});
  }

 private:
  Result<void> set_due_time(std::int64_t seq, Timestamp due) {
    return tables_.execute_queued("places_set_due_time",
                                  {{":seq", seq}, {":route", former_}, {":available_at", due}});
  }

  // A subscriber and a job route spell their keys differently, so the job gets the key of those
  // that will follow it.
  [[nodiscard]] std::string key_of(const core::WaitingEvent& job, const std::string& key) const {
    if (former_.starts_with(subscriber_prefix) && is_subscriber(route_))
      return key.empty() ? key : renamed_key(key, former_, route_.name);
    if (!job.event) return key;
    const auto made = jobs_.delivery_of(*job.event, DeliveryId()).job.value().policy.serial_key;
    return made.empty() ? key : made;
  }

  Result<void> add_key(std::int64_t seq, const std::string& key) {
    SqlParameters row{{":seq", seq},
                      {":route", route_.name},
                      {":key", key},
                      {":serial_limit", std::int64_t{route_.job->serial_limit}}};
    POSTRIDER_TRY(tables_.execute_queued("places_add_key", row));
    row.push_back({":queue", route_.job->queue});
    return tables_.execute_queued("places_add_key_and_slot", row);
  }

  // It keeps its job's name, so that no retry hands it to the job route's handler.
  Result<void> fail(std::int64_t seq, const SqlParameter& key) {
    const SqlParameter event{":seq", seq};
    const SqlParameter former{":former", former_};
    POSTRIDER_TRY(tables_.execute_queued("places_fail_job", {event, former}));
    return tables_.execute_queued(
        "places_move_failed_job",
        {event, former, key, {":route", route_.name}, {":queue", route_.job->queue}});
  }

  Tables& tables_;
  const std::string& former_;
  const Route& route_;
  const core::JobRoute jobs_;
  const Timestamp held_after_;
  std::set<std::pair<std::string, std::string>> left_lines_;
};

}  // namespace

// If the rename was declared late, both names can have a job for one event. The new one counts.
Result<void> move_subscriber_jobs(Tables& tables, const core::TransferStep& step) {
  const auto now = POSTRIDER_TRY(tables.now());
  JobMover mover(tables, step, now);
  std::vector<SqlParameters> each;
  each.reserve(step.moves.size());
  for (const auto& move : step.moves)
    each.push_back(mover.names_of(move.waiting.seq));
  const auto found = POSTRIDER_TRY(tables.run_each(
      "places_job", each, {SqlType::text, SqlType::text, SqlType::time, SqlType::integer}));
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i].rows.empty()) continue;
    const auto& row = found[i].rows.front();
    const auto seq = step.moves[i].waiting.seq;
    const auto& queue = std::get<std::string>(row.at(0));
    const auto& key = std::get<std::string>(row.at(1));
    const bool has_twin = std::get<std::int64_t>(row.at(3)) > 0;
    POSTRIDER_TRY(
        mover.leave_line(step.moves[i].waiting, queue, key, std::get<Timestamp>(row.at(2))));
    POSTRIDER_TRY(has_twin ? mover.cancel(seq) : mover.move(step.moves[i], key));
  }
  return step.is_last ? Result<void>() : mover.hold_left_lines();
}

}  // namespace postrider::runtime
