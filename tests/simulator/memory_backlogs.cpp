#include "simulator/memory_backlogs.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/try.hpp"

namespace postrider::simulation {
namespace {

bool have_same_key(const Reservation& one, const Reservation& other) {
  return std::tie(one.route, one.first_seq, one.bits) ==
         std::tie(other.route, other.first_seq, other.bits);
}

}  // namespace

Result<std::vector<BacklogPeek>> MemoryBacklogs::peek(const std::vector<std::string>& routes,
                                                      Deadline /*deadline*/) {
  std::vector<BacklogPeek> peeks;
  for (const auto& route : routes) {
    const auto& subscriber = backlogs_.subscribers.at(route);
    auto& peek = peeks.emplace_back(route, subscriber.queue);
    peek.has_backlog = subscriber.may_reserve && !tables_.routes().owed[route].empty();
    peek.now = run_.clock.wall();
    for (const auto* const row : tables_.open_deliveries()) {
      if (row->status == DeliveryStatus::pending)
        peek.normal_at = std::min(peek.normal_at.value_or(row->available_at), row->available_at);
    }
  }
  return peeks;
}

Result<void> MemoryBacklogs::transact(Deadline /*deadline*/, const Work& work) {
  POSTRIDER_TRY(interrupt_());
  POSTRIDER_TRY(work(*this));
  return interrupt_();
}

BacklogFront MemoryBacklogs::front_of(const std::string& route) const {
  BacklogFront front{backlogs_.subscribers.at(route)};
  front.now = run_.clock.wall();
  front.is_limited = tables_.queues()[front.subscriber.queue].paused_at.has_value();
  for (auto each : backlogs_.reservations) {
    if (run_.planted("dead_workers_reservations_stay")) each.reserved_at = front.now;
    if (each.route == route) front.reservations.push_back(std::move(each));
  }
  return front;
}

bool MemoryBacklogs::any_row_of(const std::string& key,
                                const std::function<bool(const Delivery&)>& holds) const {
  return !key.empty() && std::ranges::any_of(tables_.open_deliveries(), [&](const Delivery* row) {
    return tables_.find_job(row->id)->policy.serial_key == key && holds(*row);
  });
}

OwedJob MemoryBacklogs::job_of(const StoredSubscriber& subscriber, Seq seq) const {
  OwedJob job{seq.value()};
  if (!tables_.routes().owes(subscriber.route, seq)) return job;
  const auto& event = *tables_.events().at(seq).event;
  job.event_id = event.id;
  job.aggregate = event.aggregate;
  job.created_at = event.created_at;
  job.available_at = event.available_at;
  job.has_row = tables_.deliveries().contains({seq, subscriber.route});
  job.key_has_row = !run_.planted("owed_job_passes_rows") &&
                    any_row_of(serial_key_of(subscriber, job.aggregate), testing::blocks);
  return job;
}

Result<std::vector<BacklogFront>> MemoryBacklogs::lock_fronts(
    const std::vector<std::string>& routes, const WorkerId& worker, std::size_t window) {
  std::vector<BacklogFront> fronts;
  const auto known = tables_.workers().find(worker);
  if (known == tables_.workers().end() || known->second.info.state >= WorkerState::stopped)
    return fronts;
  for (const auto& route : routes) {
    if (!backlogs_.subscribers.at(route).may_reserve) continue;
    auto& front = fronts.emplace_back(front_of(route));
    for (const auto seq : tables_.routes().owed[route]) {
      const auto holds = [&](const Reservation& each) { return each.holds(seq.value()); };
      if (front.jobs.size() < window && std::ranges::none_of(front.reservations, holds))
        front.jobs.push_back(job_of(front.subscriber, seq));
    }
  }
  return fronts;
}

Result<std::vector<BacklogFront>> MemoryBacklogs::lock_subscribers() {
  std::vector<BacklogFront> fronts;
  for (const auto& each : backlogs_.subscribers)
    fronts.push_back(front_of(each.first));
  return fronts;
}

Result<std::vector<Reservation>> MemoryBacklogs::lock_reservations(
    std::span<const Reservation> keys) {
  std::vector<Reservation> found;
  for (const auto& key : keys) {
    const auto stored = std::ranges::find_if(
        backlogs_.reservations, [&](const Reservation& each) { return have_same_key(each, key); });
    if (stored != backlogs_.reservations.end()) {
      found.push_back(*stored);
    } else if (run_.planted("result_passes_reservations_fence")) {
      found.push_back(key);
    }
  }
  return found;
}

Result<std::optional<BacklogFront>> MemoryBacklogs::read_jobs(
    const std::string& route, const std::vector<std::int64_t>& seqs) {
  auto front = front_of(route);
  for (const auto seq : seqs)
    front.jobs.push_back(job_of(front.subscriber, Seq(seq)));
  return std::optional(std::move(front));
}

Result<void> MemoryBacklogs::write(const BacklogChanges& changes) {
  const auto runs = [](const Delivery& row) { return row.status == DeliveryStatus::dispatched; };
  for (const auto& row : changes.rows) {
    if (tables_.deliveries().contains({Seq(row.seq), row.route}) ||
        (row.status == DeliveryStatus::dispatched && any_row_of(row.serial_key, runs)))
      return Error{ErrorCode::already_exists, Disposition::reject, "a key is taken", "memory", ""};
  }
  auto& reservations = backlogs_.reservations;
  for (const auto& shrunk : changes.shrunk) {
    std::erase_if(reservations, [&](const auto& each) { return have_same_key(each, shrunk); });
    if (shrunk.open_bits != 0) reservations.push_back(shrunk);
  }
  reservations.append_range(changes.added);
  for (const auto& bit : changes.obsolete)
    tables_.routes().owed[bit.route].erase(Seq(bit.seq));
  for (const auto& row : changes.rows)
    insert(row);
  return {};
}

void MemoryBacklogs::insert(const FirstJobRow& first) {
  run_.history.note("  job {} of {} gets a {} row", first.seq, first.route,
                    to_string(first.status));
  const auto& subscriber = backlogs_.subscribers.at(first.route);
  Delivery row;
  row.id = first.id;
  row.event_seq = Seq(first.seq);
  row.event_id = tables_.events().at(row.event_seq).event->id;
  row.route = first.route;
  row.status = first.status;
  row.retry_delays = subscriber.retry_delays;
  row.timeout = subscriber.timeout;
  row.on_failed = subscriber.on_failed;
  row.available_at = first.available_at;
  testing::JobColumns job;
  job.policy.job = subscriber.job;
  job.policy.queue = subscriber.queue;
  job.policy.on_worker_death = subscriber.on_worker_death;
  job.policy.max_deaths = subscriber.max_deaths;
  job.policy.serial_key = first.serial_key;
  if (first.status != DeliveryStatus::pending) {
    job.worker = first.worker;
    row.dispatch_id = first.dispatch_id;
    row.dispatched_at = first.dispatched_at;
  }
  if (first.status == DeliveryStatus::dispatched) {
    row.delivery_timeout_at = first.timeout_at;
    job.deaths = 1;
    if (!first.serial_key.empty()) job.serial_slot = 0;
  } else if (first.status == DeliveryStatus::completed) {
    row.finished_at = run_.clock.wall();
    job.result = "done";
  }
  tables_.routes().owed[first.route].erase(row.event_seq);
  tables_.insert_job(std::move(row), std::move(job));
}

Result<BacklogTransaction::Events> MemoryBacklogs::read_events(
    const std::vector<std::int64_t>& seqs) {
  Events events;
  for (const auto seq : seqs)
    events[seq].event = tables_.events().at(Seq(seq)).event;
  return events;
}

}  // namespace postrider::simulation
