// Jobs that come through a broker: the store starts their tickets, and they run as any attempt.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/timestamp_text.hpp"
#include "core/worker/worker_core.hpp"

namespace postrider::core {
namespace {

// One transaction each: the first of them should not wait for too many others.
constexpr std::size_t max_starts_per_call = 8;

Error shared_queue(const Ticket& foreign) {
  return {
      ErrorCode::config_invalid, Disposition::stop,
      "the queue of `from_queue` has a task of another store, " + foreign.store +
          ", which waits for it until " + timestamp_text(foreign.timeout_at) +
          ". Give each store its own queue in the broker. If that store is gone, empty this queue.",
      "worker", ""};
}

}  // namespace

Instant WorkerCore::connect_at() const {
  return !phase_.shuts_down() && heartbeats_.is_registered() ? broker_.opens_at() : Instant::max();
}

void WorkerCore::on(worker_input::SourceFailed& failed) {
  tickets_.forget_connection();
  if (broker_.on_failure(failed.error)) give_up(failed.error);
}

// What comes in a stop was on its way; it goes back with the connection.
void WorkerCore::on(worker_input::Offered& offered) {
  for (const auto& refused : offered.batch.refused) {
    const auto* const are_off =
        refused.count == 1 ? " message was not a valid task and was removed from the queue: "
                           : " messages were not valid tasks and were removed from the queue: ";
    step_.log(NoticeKind::task_refused, std::to_string(refused.count) + are_off + refused.reason +
                                            "; check what else publishes to this queue");
  }
  if (!broker_.is_open()) return;
  for (auto& ticket : offered.batch.tickets)
    tickets_.offer(std::move(ticket));
}

// How many may be asked for now, were it their time. A fetch that is due has its half kept for it,
// also while a record is in its way. In a stop only those are asked for that may run already
// without our knowledge, to give them back.
std::size_t WorkerCore::startable() const {
  if (calls_.is_open(Call::start) || heartbeats_.is_in_doubt()) return 0;
  if (phase_.shuts_down()) return std::min(tickets_.doubtful(), max_starts_per_call);
  if (tickets_.waiting() == 0 || !may_fetch()) return 0;
  auto free = free_slots();
  const bool fetch_is_due = take_plan_.next_at() <= step_.now() && capacity_.reserved() == 0;
  if (fetch_is_due) free = calls_.start_precedes_fetch() ? free - free / 2 : free / 2;
  return std::min({free, attempts_.room(StartLine::broker_line), max_starts_per_call});
}

std::size_t WorkerCore::slots_for_fetch() const {
  const auto free = free_slots();
  const bool both = tickets_.waiting() > 0 && !calls_.is_open(Call::start) &&
                    !heartbeats_.is_in_doubt() && step_.now() >= calls_.ready_at(Call::start);
  return both ? free - std::min(tickets_.waiting(), free / 2) : free;
}

void WorkerCore::ask_starts() {
  if (step_.now() < calls_.ready_at(Call::start)) return;
  const auto count = startable();
  if (count == 0) return;
  calls_.open(Call::start, info().id);
  auto requests = tickets_.ask(count, info().id);
  step_.ask(worker_action::StartTickets{std::move(requests), tickets_.asked_tickets()});
}

void WorkerCore::on(worker_input::TicketsStarted& started) {
  POSTRIDER_ASSERT(started.answers.size() <= tickets_.asked());
  attempts_.on_fetched(true);
  for (auto& answer : started.answers)
    admit_ticket(tickets_.next_answered(), answer);
  if (!started.failure) return calls_.on_success(Call::start);
  call_failed(Call::start, *started.failure);
  // The first that was not answered may have been started all the same: it is asked for again, so
  // that it does not wait for its deadline.
  tickets_.put_back_after_failure();
  if (phase_.shuts_down()) tickets_.give_back_waiting();
  if (step_.now() >= phase_.record_until()) results_.count_unrecorded(tickets_.give_up_doubtful());
}

void WorkerCore::admit_ticket(const Ticket& ticket, worker_input::TicketsStarted::Answer& answer) {
  const auto drop = [&](NoticeKind kind, std::string detail) {
    tickets_.acknowledge(ticket.tag);
    Notice about;
    about.job = ticket.job;
    about.delivery_id = ticket.delivery_id;
    about.dispatch_id = ticket.dispatch_id;
    step_.log_about(std::move(about), kind, std::move(detail));
  };
  if (answer.start.kind != StartAnswer::Kind::locked) tickets_.on_unlocked(ticket);
  switch (answer.start.kind) {
    case StartAnswer::Kind::started:
      tickets_.hold(ticket);
      return admit(std::move(answer.start.task).value(), answer.asked_at, Call::start);
    case StartAnswer::Kind::stale:
      // Without an acknowledgement, the broker keeps the task for a worker of its own store.
      if (answer.is_foreign) return give_up(shared_queue(ticket));
      return drop(NoticeKind::task_stale,
                  "the attempt that this task belongs to has ended; the task is dropped");
    case StartAnswer::Kind::taken:
      return drop(NoticeKind::task_repeated,
                  "a worker has already started this attempt; the duplicate task is dropped");
    case StartAnswer::Kind::wrong_job:
      return drop(NoticeKind::task_refused,
                  "the task names a different job than its delivery does; the task is "
                  "dropped; check what else publishes to this queue");
    case StartAnswer::Kind::worker_gone:
      if (phase_.shuts_down()) return;
      tickets_.put_back(ticket);  // It waits for this worker's successor.
      return heartbeats_.on_unknown();
    case StartAnswer::Kind::locked:
      return tickets_.on_locked(ticket, step_.now());
  }
}

bool WorkerCore::tickets_are_settled() const {
  return !calls_.is_open(Call::start) && tickets_.doubtful() == 0;
}

}  // namespace postrider::core
