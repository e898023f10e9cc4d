#include "connectors/common/consumer_task_source.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "connectors/common/consumer_tasks.hpp"
#include "connectors/common/task_message.hpp"

namespace postrider {
namespace tasks {
namespace {

// For the calls to which `TaskSource` gives no deadline of their own.
constexpr milliseconds broker_patience{10'000};
// Tasks are small; this bounds one poll's share of a flood of something else.
constexpr std::size_t most_bytes_per_poll = 1U << 20U;

void note_refused(std::vector<RefusedTasks>& refused, const std::string& reason) {
  const auto known = std::find_if(refused.begin(), refused.end(),
                                  [&](const RefusedTasks& each) { return each.reason == reason; });
  if (known != refused.end()) {
    ++known->count;
  } else {
    refused.push_back({reason, 1});
  }
}

}  // namespace

Result<void> ConsumerTaskSource::open(std::size_t prefetch, Deadline deadline) {
  held_.clear();
  prefetch_ = prefetch;
  cancelled_ = false;
  return consumer_->open(prefetch, deadline);
}

Result<TicketBatch> ConsumerTaskSource::poll(Deadline deadline) {
  const auto patience = keep_tickets(deadline);
  if (!patience) return patience.error();
  const auto polled = consumer_->poll(room(), *patience);
  if (!polled) return polled.error();
  // Revoked tickets stay with the worker: the database lets only one copy of a ticket start.
  TicketBatch batch;
  for (const auto& message : polled->messages) {
    if (auto admitted = admit(message, batch); !admitted) return admitted.error();
  }
  return batch;
}

Room ConsumerTaskSource::room() const {
  return cancelled_ ? Room{} : Room{prefetch_ - held_.size(), most_bytes_per_poll};
}

Result<Deadline> ConsumerTaskSource::keep_tickets(Deadline deadline) {
  const auto interval = consumer_->traits().progress_interval;
  if (interval == milliseconds(0) || held_.empty()) return deadline;
  if (progress_due_.passed()) {
    progress_due_ = Deadline::after(interval);
    const auto told = consumer_->report_progress(Deadline::after(broker_patience));
    if (!told) return told.error();
  }
  return progress_due_.remaining() < deadline.remaining() ? progress_due_ : deadline;
}

Result<void> ConsumerTaskSource::admit(const IncomingMessage& message, TicketBatch& batch) {
  const auto type = message.headers.find("postrider-type");
  auto ticket = read_task(type == message.headers.end() ? "" : type->second, message.body);
  if (!ticket) {
    note_refused(batch.refused, ticket.error().message);
    return refuse(message.tag);
  }
  held_.insert(message.tag);
  ticket->tag = {message.tag.connection, message.tag.number};
  ticket->redelivered = message.redelivered;
  batch.tickets.push_back(std::move(ticket).value());
  return {};
}

Result<void> ConsumerTaskSource::refuse(const MessageTag& tag) {
  return consumer_->acknowledge({&tag, 1}, Deadline::after(broker_patience));
}

Result<void> ConsumerTaskSource::acknowledge(std::span<const TicketTag> tags) {
  std::vector<MessageTag> done;
  for (const auto& tag : tags) {
    done.push_back({tag.connection, tag.number});
    held_.erase(done.back());
  }
  return consumer_->acknowledge(done, Deadline::after(broker_patience));
}

Result<void> ConsumerTaskSource::cancel(Deadline deadline) {
  if (std::exchange(cancelled_, true)) return {};
  return unsubscribe(deadline);
}

}  // namespace tasks

std::unique_ptr<TaskSource> make_task_source(std::unique_ptr<Consumer> consumer) {
  return std::make_unique<tasks::ConsumerTaskSource>(std::move(consumer));
}

}  // namespace postrider
