#include "engine/reserving_fetch.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <set>
#include <utility>

#include "base/try.hpp"
#include "core/jobs/job_verdict.hpp"
#include "values/task_bytes.hpp"

namespace postrider::engine {
namespace {

/// One fetch reads no more owed jobs of one subscriber, and of all. So it writes no more rows.
constexpr std::size_t max_window = 1000;
constexpr std::size_t min_window = 2;
constexpr std::size_t max_window_total = 3000;
constexpr std::size_t window_growth = 4;

void look_again_in(TaskBatch& batch, milliseconds wait) {
  batch.next_in = std::min(batch.next_in.value_or(wait), wait);
}

std::size_t less_by(std::size_t value, std::size_t used) {
  return value - std::min(value, used);
}

}  // namespace

void ReservingFetch::Progress::add(TaskBatch part) {
  std::size_t bytes = 0;
  for (const auto& task : part.tasks) {
    bytes += task_bytes(task);
    const auto queue = std::ranges::find(left.queues, task.job.queue, &QueueTake::queue);
    if (queue != left.queues.end()) queue->at_most = less_by(queue->at_most, 1);
  }
  left.limit = less_by(left.limit, part.tasks.size());
  if (left.max_bytes > 0 && bytes >= left.max_bytes) left.limit = 0;
  left.max_bytes = less_by(left.max_bytes, bytes);
  batch.holds_slots |= part.holds_slots;
  if (part.next_in) look_again_in(batch, *part.next_in);
  batch.tasks.insert(batch.tasks.end(), std::make_move_iterator(part.tasks.begin()),
                     std::make_move_iterator(part.tasks.end()));
}

const BacklogPeek* ReservingFetch::Progress::peek_of(const std::string& queue) const {
  const auto found = std::ranges::find(peeks, queue, &BacklogPeek::queue);
  return found != peeks.end() ? &*found : nullptr;
}

bool ReservingFetch::Progress::is_wanted(const BacklogPeek& peek) const {
  const auto queue = std::ranges::find(left.queues, peek.queue, &QueueTake::queue);
  return peek.has_backlog && queue != left.queues.end() &&
         !std::ranges::contains(left.passed_in(peek.queue), peek.route);
}

// Jobs that a step has dispatched must reach the worker, whatever happens to the next step.
Result<TaskBatch> ReservingFetch::take(const std::vector<std::string>& routes,
                                       const TakeRequest& request, Deadline deadline) {
  Progress progress{request, deadline, POSTRIDER_TRY(backlogs_.peek(routes, deadline))};
  ++turn_;
  if (auto taken = take_all(progress); !taken) {
    if (progress.batch.tasks.empty()) return std::move(taken).error();
    progress.batch.more = true;
    look_again_in(progress.batch, {});
  }
  return std::move(progress.batch);
}

Result<void> ReservingFetch::take_all(Progress& progress) {
  std::vector<std::string> routes;
  std::set<std::string> shared_queues;
  for (const auto& peek : progress.peeks) {
    if (!progress.is_wanted(peek)) continue;
    routes.push_back(peek.route);
    shared_queues.insert(peek.queue);
  }
  std::vector<QueueTake> first;
  std::set<std::string> postponed;  // Their due rows wait for the slots that the backlogs leave.
  for (const auto& [queue, slots] : progress.left.queues) {
    const auto* const peek = progress.peek_of(queue);
    const auto due_at = peek != nullptr ? core::rows_due_at(*peek) : std::nullopt;
    if (peek != nullptr && (!due_at || *due_at > peek->now)) {
      if (due_at)
        look_again_in(progress.batch, std::chrono::ceil<milliseconds>(*due_at - peek->now));
      continue;
    }
    const auto part = shared_queues.contains(queue)
                          ? core::slots_for_rows(*peek, std::min(slots, progress.left.limit),
                                                 progress.left.ageing, turn_)
                          : slots;
    if (part > 0) first.push_back({queue, part});
    if (part == 0) postponed.insert(queue);
  }
  const bool is_cut = POSTRIDER_TRY(take_rows(progress, first));
  progress.batch.more = is_cut;
  if (routes.empty()) return {};
  POSTRIDER_TRY(reserve(progress, routes));

  auto last = progress.left.queues;
  std::erase_if(last, [&](const QueueTake& each) {
    return !postponed.contains(each.queue) &&
           !(shared_queues.contains(each.queue) && (is_cut || progress.made_rows));
  });
  const bool has_more_rows = POSTRIDER_TRY(take_rows(progress, std::move(last)));
  progress.batch.more |= has_more_rows;
  return {};
}

Result<bool> ReservingFetch::take_rows(Progress& progress, std::vector<QueueTake> queues) {
  const bool is_cut = std::erase_if(queues, [](const auto& each) { return each.at_most == 0; }) > 0;
  if (queues.empty() || progress.left.limit == 0) return is_cut || !queues.empty();
  auto request = progress.left;
  request.queues = std::move(queues);
  auto batch = POSTRIDER_TRY(rows_.take(request, progress.deadline));
  POSTRIDER_TRY(return_intruders(progress, batch));
  const bool more = is_cut || batch.more;
  progress.add(std::move(batch));
  return bool{more};
}

// An operator's retry or rerun adds a row without looking at the reservations. If a later job of
// its key runs, that one gets its row, and the retry goes back behind it. After an error, the
// worker finds the jobs as it does after a lost answer.
Result<void> ReservingFetch::return_intruders(const Progress& progress, TaskBatch& batch) {
  const auto may_intrude = [&](const Task& task) {
    return task.job.serial && task.event && !is_id_of_owed_job(task.job.delivery_id) &&
           std::ranges::contains(progress.peeks, task.job.route, &BacklogPeek::route);
  };
  if (std::ranges::none_of(batch.tasks, may_intrude)) return {};
  std::vector<BacklogFront> fronts;
  POSTRIDER_TRY(backlogs_.transact(progress.deadline, [&](auto& transaction) -> Result<void> {
    fronts = POSTRIDER_TRY(transaction.lock_subscribers());
    return {};
  }));
  RecordRequest returned{{}, progress.left.now};
  std::vector<Reservation> in_the_way;
  std::erase_if(batch.tasks, [&](const Task& task) {
    for (const auto& front : fronts) {
      if (front.subscriber.route != task.job.route || !may_intrude(task)) continue;
      const auto hash = hash_of_key(serial_key_of(front.subscriber, task.event->aggregate));
      for (const auto& reservation : front.reservations) {
        if (!std::ranges::contains(reservation.open_key_hashes(), hash)) continue;
        in_the_way.push_back(reservation);
        returned.updates.push_back(
            core::judge_not_started(task.job, task.dispatch_id, progress.left.worker));
        return true;
      }
    }
    return false;
  });
  if (in_the_way.empty()) return {};
  look_again_in(batch, {});
  POSTRIDER_TRY(rows_.record(returned, progress.deadline));
  static_cast<void>(backlogs_.transact(
      progress.deadline, [&](auto& transaction) { return give_rows(transaction, in_the_way); }));
  return {};
}

// All bits of a subscriber have to come from one snapshot, or an event could appear without its
// predecessor. So a window that is too small is read again, and not continued.
Result<void> ReservingFetch::reserve(Progress& progress, const std::vector<std::string>& routes) {
  const auto& left = progress.left;
  if (left.limit == 0) {
    progress.batch.more = true;
    return {};
  }
  core::ReservationRequest request{left.worker, {}, left.limit, left.max_bytes};
  std::size_t room = 0;
  for (const auto& [queue, slots] : left.queues) {
    request.slots[queue] = slots;
    if (progress.peek_of(queue) != nullptr)
      room = std::min(room + std::min(slots, left.limit), left.limit);
  }
  request.turn = turn_;
  const auto part = (room + routes.size() - 1) / routes.size();
  const auto largest =
      std::clamp(std::min(max_window_total / routes.size(), window_limit_), min_window, max_window);
  std::vector<BacklogFront> fronts;
  core::ReservationPlan plan;
  BacklogTransaction::Events events;
  const auto allowed = progress.deadline.remaining();
  auto done = backlogs_.transact(progress.deadline, [&](auto& transaction) -> Result<void> {
    for (auto window = part + passed_jobs_ + passed_jobs_ / 4 + 1;; window *= window_growth) {
      request.window = std::min(window, largest);
      request.is_last_window = window >= largest;
      fronts = POSTRIDER_TRY(transaction.lock_fronts(routes, left.worker, request.window));
      plan = core::plan_reservations(fronts, request);
      if (!plan.needs_larger_window) break;
    }
    POSTRIDER_TRY(transaction.write(plan.changes));
    std::set<std::int64_t> seqs;
    for (const auto& row : plan.started)
      seqs.insert(row.seq);
    if (!seqs.empty()) events = POSTRIDER_TRY(transaction.read_events({seqs.begin(), seqs.end()}));
    return {};
  });
  const bool was_slow = allowed - progress.deadline.remaining() > allowed / 4;
  window_limit_ = was_slow ? request.window / window_growth : window_limit_ + 1;
  if (!done) return done;
  passed_jobs_ = less_by(plan.window_used, part);
  progress.made_rows = !plan.changes.rows.empty();
  // Another worker has locked the missing subscribers, and may not have slots for all their jobs.
  if (plan.more || fronts.size() < routes.size()) look_again_in(progress.batch, {});
  progress.batch.more |= plan.more;
  start_jobs(progress, fronts, plan, events);
  if (plan.overdue.empty()) return {};
  static_cast<void>(backlogs_.transact(  // The next fetch tries again.
      progress.deadline, [&](auto& transaction) { return give_rows(transaction, plan.overdue); }));
  return {};
}

void ReservingFetch::start_jobs(Progress& progress, const std::vector<BacklogFront>& fronts,
                                core::ReservationPlan& plan,
                                const BacklogTransaction::Events& events) {
  std::vector<std::shared_ptr<const Reservation>> reservations;
  reservations.reserve(plan.changes.added.size());
  for (auto& each : plan.changes.added)
    reservations.push_back(std::make_shared<const Reservation>(std::move(each)));
  TaskBatch batch;
  batch.holds_slots = plan.has_successors;
  batch.tasks.reserve(plan.started.size());
  std::vector<ReservedJobs::Entry> entries;
  entries.reserve(plan.started.size());
  const auto now = clock_.steady();
  for (auto& row : plan.started) {
    const auto read = events.find(row.seq);
    if (read == events.end()) continue;  // Its reservation will find that the event is gone.
    const auto& front = *std::ranges::find_if(
        fronts, [&](const BacklogFront& each) { return each.subscriber.route == row.route; });
    auto& task = batch.tasks.emplace_back(core::task_of(front.subscriber, row));
    task.event = read->second.event;
    task.malformed = read->second.malformed;
    task.job.event_id = task.event->id;
    const auto& reservation = *std::ranges::find_if(reservations, [&](const auto& each) {
      return each->holds(row.seq) && each->route == row.route;
    });
    entries.push_back({std::move(row), reservation, now});
  }
  reserved_.add(std::move(entries));
  progress.add(std::move(batch));
}

}  // namespace postrider::engine
