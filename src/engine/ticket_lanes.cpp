#include "engine/ticket_lanes.hpp"

#include <iterator>
#include <utility>

#include "tables/store_identity.hpp"

namespace postrider::engine {
namespace {

/// Whether another store still waits for this task. One whose job is known here is ours, even if it
/// was sent under an earlier identity.
Result<bool> is_foreign(JobStore& store, const Ticket& ticket, Timestamp now, Deadline deadline) {
  const auto connect = store.transactions();
  if (!connect || ticket.store.empty() || ticket.timeout_at <= now) return false;
  return transact(*connect(), deadline, [&](Tables& tables) -> Result<bool> {
    const auto own = POSTRIDER_TRY(read_store_identity(tables));
    if (own && own->id == ticket.store) return false;
    const SqlParameters id{{":id", ticket.delivery_id.value().to_string()}};
    const auto job = POSTRIDER_TRY(tables.first<std::int64_t>("job_exists", id));
    return !job.has_value();
  });
}

Result<core::worker_input::TicketsStarted::Answer> start_ticket(JobStore& store,
                                                                const StartRequest& request,
                                                                const Ticket& ticket,
                                                                Deadline deadline,
                                                                const Clock& clock) {
  core::worker_input::TicketsStarted::Answer answer{{}, clock.steady()};
  answer.start = POSTRIDER_TRY(store.start(request, deadline));
  if (answer.start.kind == StartAnswer::Kind::stale)
    answer.is_foreign = POSTRIDER_TRY(is_foreign(store, ticket, clock.wall(), deadline));
  return answer;
}

/// One call for each, each a transaction of its own, up to the first that fails.
core::WorkerInput start_all(JobStore& store, const core::worker_action::StartTickets& asked,
                            milliseconds timeout, const Clock& clock) {
  core::worker_input::TicketsStarted started;
  started.answers.reserve(asked.requests.size());
  for (std::size_t i = 0; i < asked.requests.size(); ++i) {
    auto answer =
        start_ticket(store, asked.requests[i], asked.tickets[i], Deadline::after(timeout), clock);
    if (!answer) {
      started.failure = std::move(answer).error();
      break;
    }
    started.answers.push_back(std::move(answer).value());
  }
  return started;
}

}  // namespace

TicketLanes::TicketLanes(TaskSource& source, JobStore& store, milliseconds store_timeout,
                         const Clock& clock, const std::function<void()>& answered)
    : store_(store),
      store_timeout_(store_timeout),
      clock_(clock),
      starts_(answered),
      source_(source, answered) {}

void TicketLanes::add_inputs(std::vector<core::WorkerInput>& inputs) {
  if (auto answer = starts_.take_answer()) inputs.push_back(*std::move(answer));
  auto reports = source_.take_reports();
  std::move(reports.begin(), reports.end(), std::back_inserter(inputs));
}

void TicketLanes::execute(core::worker_action::OpenSource& open) {
  source_.open(open.prefetch);
}

void TicketLanes::execute(core::worker_action::StartTickets& start) {
  for (auto& request : start.requests)
    request.now = clock_.database_override();
  starts_.ask([&store = store_, asked = std::move(start), timeout = store_timeout_,
               &clock = clock_] { return start_all(store, asked, timeout, clock); });
}

void TicketLanes::execute(core::worker_action::Acknowledge& acknowledge) {
  source_.acknowledge(std::move(acknowledge.tags));
}

void TicketLanes::execute(core::worker_action::CancelSource&) {
  source_.cancel();
}

void TicketLanes::execute(core::worker_action::CloseSource&) {
  source_.close();
}

}  // namespace postrider::engine
