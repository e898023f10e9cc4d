#include "store/postgres/postgres_job_hold.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "store/common/held_jobs.hpp"
#include "store/common/storable_text.hpp"
#include "store/postgres/postgres_job_rows.hpp"

namespace postrider::store::postgres {
namespace {

// jobs_hold has the columns of jobs_take_simple, and two more.
constexpr int held_at_column = take_columns;
constexpr int held_place_column = take_columns + 3;
constexpr int held_is_plain_column = take_columns + 4;

}  // namespace

struct JobHold::Columns {
  std::vector<Uuid> ids;
  std::vector<std::string> places;
  std::vector<Uuid> dispatches;

  void add(const DispatchId& dispatch, Row row) {
    ids.push_back(row.id);
    places.push_back(std::move(row.place));
    dispatches.push_back(dispatch.value());
  }
};

std::optional<std::vector<Task>> JobHold::open(const Rows& rows, const WorkerId& worker,
                                               const std::vector<std::string>& queues,
                                               Deadline deadline) {
  rows_.clear();
  std::vector<Task> tasks;
  tasks.reserve(static_cast<std::size_t>(rows.size()));
  for (int row = 0; row < rows.size() && !rows.is_null(row, 0); ++row) {
    const auto& task = tasks.emplace_back(read_held_task(rows, row, DispatchId(ids_.next())));
    if (!rows.boolean(row, held_is_plain_column) || !may_be_held(task.job) ||
        std::ranges::count(queues, task.job.queue) == 0) {
      connection_.rollback(deadline);
      return std::nullopt;
    }
    rows_.emplace(task.dispatch_id, Row{task.job.delivery_id.value(),
                                        std::string(rows.text(row, held_place_column))});
  }
  if (tasks.empty()) {
    connection_.rollback(deadline);
  } else {
    worker_ = worker;
    fetched_at_ = rows.time(0, held_at_column);
  }
  return tasks;
}

Result<void> JobHold::commit(const RecordRequest& successes, Deadline deadline) {
  auto rows = std::exchange(rows_, {});
  const auto held = std::ssize(rows);
  Columns completed;
  std::vector<std::string> results;
  for (const auto& update : successes.updates) {
    auto row = rows.extract(update.dispatch_id);
    POSTRIDER_ASSERT(!row.empty() && update.status == DeliveryStatus::completed);
    completed.add(update.dispatch_id, std::move(row.mapped()));
    results.push_back(storable_text(update.result));
  }
  Columns running;
  for (auto& [dispatch, row] : rows)
    running.add(dispatch, std::move(row));

  std::vector<Call> calls;
  if (!completed.ids.empty()) {
    auto& call = calls.emplace_back(update_call("jobs_complete_held", completed));
    call.parameters.texts(results).time_if(successes.now);
  }
  if (!running.ids.empty()) calls.push_back(update_call("jobs_dispatch_held", running));
  const auto answers = connection_.commit_after(std::move(calls), deadline);
  if (!answers) return answers.error();
  std::int64_t written = 0;
  for (const auto& answer : *answers)
    written += answer.affected();
  if (written == held) return {};
  return Error{ErrorCode::protocol, Disposition::retry,
               "the database has not changed every held job. Check outbox_deliveries for triggers "
               "and policies that skip updates.",
               "postgres", ""};
}

Call JobHold::update_call(std::string_view statement, const Columns& columns) const {
  Call call{statement};
  call.parameters.uuid(worker_.value()).time(fetched_at_);
  call.parameters.uuids(columns.ids).texts(columns.places).uuids(columns.dispatches);
  return call;
}

}  // namespace postrider::store::postgres
