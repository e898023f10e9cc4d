#include "application/watchdog.hpp"

#include <algorithm>
#include <atomic>
#include <future>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>
#include "service/executor.hpp"

namespace postrider::app_parts {
namespace {

constexpr milliseconds watch_interval{250};
constexpr milliseconds lease_renewal_interval{1000};
/// Each one keeps a thread. With so many, the receiver waits for its handlers.
constexpr std::size_t max_abandoned = 256;

JobOutcome timed_out() {
  auto outcome = JobOutcome::retry(job_code::timed_out);
  outcome.detail = "the handler has run for longer than receive.timeout";
  return outcome;
}

}  // namespace

/// One attempt. The mutex guards the members from `begun` to `is_overdue`.
struct Watchdog::Message {
  std::string id, type;
  std::stop_source stop;
  Instant begun = system_clock().steady();  ///< It moves while the handler waits for a connection.
  std::optional<Instant> stopped_at;
  /// It is false in a shared transaction, whose time may have been used by another message.
  bool has_own_transaction = false;
  bool is_abandoned = false;
  bool is_overdue = false;
  std::atomic<std::thread::id> thread;
  std::atomic<bool> has_returned = false;
  std::optional<service::Strand> strand;  ///< It comes last, because its thread uses the others.
};

Watchdog::Watchdog(State& state) : Service("handler_watch"), state_(state) {}

Watchdog::~Watchdog() = default;

void Watchdog::watch_receiver(std::size_t threads) {
  receiver_threads_ = threads;
  shared_.emplace(state_.connections, state_.session.settings().receive, *state_.log);
}

Result<JobOutcome> Watchdog::receive(const receive::Delivery& delivery) {
  const auto message = begin(delivery);
  auto outcome = handle_apart(*message, delivery);
  bool has_timed_out = false;
  {
    const MutexLock lock(mutex_);
    has_timed_out = message->stopped_at && message->has_own_transaction;
    message->is_abandoned = !outcome;
  }
  if (!outcome) return has_timed_out ? Result<JobOutcome>(timed_out()) : receive::try_again();
  end(message);
  // A handler that has been asked to stop may still commit, or give up for good.
  const bool has_decided = *outcome && ((*outcome)->kind == JobOutcome::Kind::done ||
                                        (*outcome)->kind == JobOutcome::Kind::fail);
  return has_timed_out && !has_decided ? timed_out() : *std::move(outcome);
}

Watchdog::Place Watchdog::begin(const receive::Delivery& delivery) {
  const MutexLock lock(mutex_);
  const auto message = messages_.emplace(messages_.end());
  message->id = delivery.identity.message_id;
  message->type = delivery.event.type;
  return message;
}

void Watchdog::end(Place message) {
  std::list<Message> ended;  // It outlives the lock, because its strand is waited for.
  const MutexLock lock(mutex_);
  ended.splice(ended.end(), messages_, message);
}

Result<JobOutcome> Watchdog::handle(Message& message, const receive::Delivery& delivery) {
  const std::stop_callback forward(stop_receiving_.get_token(),
                                   [&message] { message.stop.request_stop(); });
  HandlerScope handler(message.stop.get_token());
  auto outcome = state_.subscriptions.receive(delivery, shared_.value());
  const bool is_final = outcome && outcome->code == partly_committed_code;
  if (handler.was_interrupted && !is_final) return receive::try_again();
  return outcome;
}

std::optional<Result<JobOutcome>> Watchdog::handle_apart(Message& message,
                                                         const receive::Delivery& delivery) {
  // The handler may outlive the delivery, so it gets a copy.
  const auto call = std::make_shared<std::packaged_task<Result<JobOutcome>()>>(
      [this, &message, event = delivery.event, identity = delivery.identity,
       failed_attempts = delivery.failed_attempts, may_share = delivery.may_share] {
        message.thread = std::this_thread::get_id();
        return handle(message, {event, identity, failed_attempts, {}, {}, may_share});
      });
  auto result = call->get_future();
  message.strand.emplace([call, &message]() -> std::optional<milliseconds> {
    (*call)();
    message.has_returned = true;
    return std::nullopt;
  });
  message.strand->wake();
  // On SQLite the renewal would wait for the handler's lock.
  const bool renews_lease = state_.connections.dialect() != SqlDialect::sqlite;
  while (result.wait_for(lease_renewal_interval) != std::future_status::ready) {
    if (renews_lease) delivery.keep_alive();
    const auto ended_since = system_clock().steady() - HandlerPool::ends_transaction_within;
    const MutexLock lock(mutex_);
    if (message.stopped_at.value_or(Instant::max()) > ended_since || abandoned_ == max_abandoned)
      continue;
    ++abandoned_;
    state_.connections.pool().abandon(message.thread);
    return std::nullopt;
  }
  return result.get();
}

Result<service::Next> Watchdog::step(const service::Context& context) {
  const auto now = context.now();
  if (!stopping_since_ && state_.stop.stop_requested()) stopping_since_ = now;
  if (stopping_since_ && now >= *stopping_since_ + state_.session.settings().worker.grace)
    stop_receiving_.request_stop();
  forget_returned();
  const bool is_receiver_stuck = watch_messages(now);
  state_.is_stuck = is_worker_stuck_() || is_receiver_stuck;
  state_.connections.pool().maintain(now);
  return service::Next::at(now + watch_interval);
}

bool Watchdog::watch_messages(Instant now) {
  const auto& settings = state_.session.settings();
  const auto stuck_since = now - settings.receive.timeout - settings.worker.kill_grace;
  std::size_t overdue = 0;
  std::size_t stuck = 0;
  std::vector<observe::Fields> news;
  {
    const MutexLock lock(mutex_);
    for (auto& message : messages_) {
      const bool was_overdue = message.is_overdue;
      watch(message, now);
      overdue += message.is_overdue ? 1 : 0;
      const bool counts = message.has_own_transaction || !message.is_abandoned;
      stuck += counts && message.begun <= stuck_since ? 1 : 0;
      if (message.is_overdue && !was_overdue)
        news.push_back({{"message_id", message.id}, {"event_type", message.type}});
    }
  }
  state_.overdue_handlers = overdue;
  for (auto& fields : news) {
    fields.emplace_back("detail",
                        "the handler still runs after receive.timeout. Its transaction has been "
                        "ended, but it keeps its thread until it returns or the app is restarted.");
    state_.log->write(Severity::warning, "handler_overdue", fields);
  }
  return stuck > 0 && stuck >= receiver_threads_;
}

void Watchdog::watch(Message& message, Instant now) {
  if (message.stopped_at) {
    message.is_overdue = now >= *message.stopped_at + HandlerPool::ends_transaction_within;
    return;
  }
  const auto timeout = state_.session.settings().receive.timeout;
  if (now < message.begun + timeout) return;
  const auto admitted_at = state_.connections.pool().admitted_at(message.stop.get_token(), now);
  message.begun = admitted_at.value_or(message.begun);
  if (now < message.begun + timeout) return;
  message.has_own_transaction = admitted_at.has_value();
  message.stopped_at = now;
  message.stop.request_stop();
}

void Watchdog::forget_returned() {
  std::list<Message> returned;  // It outlives the lock, because the strands are waited for.
  const MutexLock lock(mutex_);
  for (auto next = messages_.begin(); next != messages_.end();) {
    const auto message = next++;
    if (message->is_abandoned && message->has_returned)
      returned.splice(returned.end(), messages_, message);
  }
  abandoned_ -= returned.size();
}

}  // namespace postrider::app_parts
