// Gives the open jobs of a subscriber the name, queue and serial key of their new route.
#include <set>
#include <string>
#include <utility>

#include "core/jobs/job_route.hpp"
#include "runtime/routes/route_places.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

class JobMover {
 public:
  JobMover(Tables& tables, const core::TransferStep& step)
      : tables_(tables), former_(step.from), route_(step.job_route.value()), jobs_(route_) {}

  [[nodiscard]] SqlParameters names_of(std::int64_t seq) const {
    return {{":seq", seq},
            {":former", former_},
            {":route", route_.name},
            {":job", route_.job->job},
            {":queue", route_.job->queue}};
  }

  Result<void> move(const core::EventMove& job, const std::string& queue, const std::string& key) {
    const auto seq = job.waiting.seq;
    const auto new_key = key_of(job.waiting, key);
    const bool changes_line = !key.empty() && (new_key != key || queue != route_.job->queue);
    if (changes_line && moved_lines_.emplace(queue, key).second) {
      const SqlParameters line{{":queue", route_.job->queue},
                               {":key", new_key},
                               {":former", former_},
                               {":former_queue", queue},
                               {":former_key", key}};
      POSTRIDER_TRY(tables_.execute_queued("places_move_job_line", line));
      POSTRIDER_TRY(tables_.execute_queued("places_move_halted_jobs", line));
    }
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
  std::set<std::pair<std::string, std::string>> moved_lines_;
};

}  // namespace

// If the rename was declared late, both names can have a job for one event. The new one counts.
Result<void> move_subscriber_jobs(Tables& tables, const core::TransferStep& step) {
  JobMover mover(tables, step);
  std::vector<SqlParameters> each;
  each.reserve(step.moves.size());
  for (const auto& move : step.moves)
    each.push_back(mover.names_of(move.waiting.seq));
  const auto found = POSTRIDER_TRY(
      tables.run_each("places_job", each, {SqlType::text, SqlType::text, SqlType::integer}));
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i].rows.empty()) continue;
    const auto& row = found[i].rows.front();
    const auto seq = step.moves[i].waiting.seq;
    const auto& queue = std::get<std::string>(row.at(0));
    const auto& key = std::get<std::string>(row.at(1));
    const bool has_twin = std::get<std::int64_t>(row.at(2)) > 0;
    POSTRIDER_TRY(has_twin ? mover.cancel(seq) : mover.move(step.moves[i], queue, key));
  }
  return {};
}

}  // namespace postrider::runtime
