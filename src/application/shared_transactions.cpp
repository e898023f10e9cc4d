#include "application/shared_transactions.hpp"

#include <future>
#include <stop_token>
#include <utility>
#include <vector>

namespace postrider::app_parts {
namespace {

/// After this time, a group starts beside the previous one.
constexpr milliseconds max_wait_for_group{100};

}  // namespace

struct SharedTransactions::Group {
  std::vector<HandlerConnections::Message> messages;
  bool is_complete = false;  ///< Until then, the mutex guards this and the messages.
  std::stop_source stop;
  std::promise<bool> result;
  std::shared_future<bool> has_committed = result.get_future();
};

SharedTransactions::SharedTransactions(HandlerConnections& connections,
                                       config::ReceiveSettings settings, observe::Log& log)
    : connections_(connections), settings_(std::move(settings)), log_(log) {
  if (settings_.share_transactions.empty() || connections.dialect() == SqlDialect::postgres) return;
  settings_.share_transactions.clear();
  log.write(Severity::warning, "sharing_unsupported",
            {{"detail",
              "sharing transactions needs PostgreSQL, so each message has its own. Remove "
              "receive.share_transactions."}});
}

JobOutcome SharedTransactions::apply(const Effect& effect, const Event& event,
                                     const receive::Delivery& delivery) {
  const auto alone = [&] { return connections_.apply(effect, event, delivery.identity); };
  if (!receive::shares_transaction(delivery, settings_.share_transactions)) return alone();
  const auto [group, leads] = join({&effect, &event, &delivery.identity});
  if (leads && group->messages.size() == 1) {
    auto outcome = alone();
    group->result.set_value(false);
    return outcome;
  }
  if (leads ? commit(*group) : follow(*group)) return JobOutcome::done();
  if (!HandlerScope::current()->stop.stop_requested()) return alone();
  HandlerScope::current()->was_interrupted = true;
  return JobOutcome::cancelled();
}

SharedTransactions::Place SharedTransactions::join(const HandlerConnections::Message& message) {
  Place place;
  std::shared_ptr<Group> previous;
  {
    const MutexLock lock(mutex_);
    auto& newest = newest_[message.effect->connector.connect];
    place.leads = !newest || newest->is_complete;
    if (place.leads) previous = std::exchange(newest, std::make_shared<Group>());
    newest->messages.push_back(message);
    place.group = newest;
  }
  if (!place.leads) return place;
  if (previous) previous->has_committed.wait_for(max_wait_for_group);
  const MutexLock lock(mutex_);
  place.group->is_complete = true;
  return place;
}

bool SharedTransactions::commit(Group& group) {
  const auto& own = *HandlerScope::current();
  const std::stop_callback forward(own.stop, [&group] { group.stop.request_stop(); });
  HandlerScope of_group(group.stop.get_token(), own.store);
  const auto outcome = connections_.apply_together(group.messages);
  const bool has_committed = outcome.kind == JobOutcome::Kind::done;
  group.result.set_value(has_committed);
  if (!has_committed) {
    log_.write(
        Severity::warning, "shared_transaction_failed",
        {{"messages", std::int64_t{std::ssize(group.messages)}},
         {"code", outcome.code},
         {"detail", "a transaction of several messages has failed, so each runs again alone."}});
  }
  return has_committed;
}

// On a second connection, a handler could wait for ever for a lock of its own group.
bool SharedTransactions::follow(Group& group) const {
  if (group.has_committed.wait_for(settings_.timeout) == std::future_status::timeout)
    group.stop.request_stop();
  return group.has_committed.get();
}

}  // namespace postrider::app_parts
