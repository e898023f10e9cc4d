#include "testkit/simulation/held_rows.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "store/common/held_jobs.hpp"

namespace postrider::simulation {

// For the time of the call, the locked rows are not due.
TaskBatch HeldRows::take(const TakeRequest& request) {
  constexpr std::chrono::hours out_of_sight{24};
  end_idle_holds();
  postpone_locked_rows(out_of_sight);
  auto batch = store_.take(request, Deadline::after({})).value();
  postpone_locked_rows(-out_of_sight);
  return batch;
}

// It takes the jobs, keeps their new rows for the commit, and puts the old ones back.
std::optional<TaskBatch> HeldRows::hold(Id id, const TakeRequest& request, milliseconds timeout) {
  std::map<DeliveryId, Row> before;
  for (const auto& entry : tables_.jobs()) {
    if (tables_.find_delivery(entry.first)->status == DeliveryStatus::pending)
      before.emplace(entry.first, read(entry.first));
  }
  auto batch = take(request);
  Hold held{batch.tasks, {}, clock_.steady() + timeout};
  for (const auto& task : batch.tasks) {
    held.dispatched.push_back(read(task.job.delivery_id));
    write(before.at(task.job.delivery_id));
  }
  if (!std::ranges::all_of(batch.tasks, store::may_be_held, &Task::job)) return std::nullopt;
  if (!batch.tasks.empty()) holds_.emplace(id, std::move(held));
  return batch;
}

std::optional<std::vector<Task>> HeldRows::commit(Id id) {
  end_idle_holds();
  auto held = holds_.extract(id);
  if (held.empty()) return std::nullopt;
  for (auto& row : held.mapped().dispatched)
    write(std::move(row));
  return std::move(held.mapped().tasks);
}

bool HeldRows::is_locked(const DeliveryId& job) {
  end_idle_holds();
  return std::ranges::any_of(holds_, [&](const auto& held) {
    return std::ranges::any_of(held.second.tasks,
                               [&](const Task& task) { return task.job.delivery_id == job; });
  });
}

HeldRows::Row HeldRows::read(const DeliveryId& job) const {
  return {*tables_.find_delivery(job), *tables_.find_job(job)};
}

void HeldRows::write(Row row) {
  tables_.write_job_quietly(std::move(row.delivery), std::move(row.job));
}

void HeldRows::end_idle_holds() {
  std::erase_if(holds_, [&](const auto& held) { return held.second.ends_at <= clock_.steady(); });
}

void HeldRows::postpone_locked_rows(milliseconds by) {
  for (const auto& held : holds_) {
    for (const auto& task : held.second.tasks) {
      auto row = read(task.job.delivery_id);
      row.delivery.available_at += by;
      write(std::move(row));
    }
  }
}

}  // namespace postrider::simulation
