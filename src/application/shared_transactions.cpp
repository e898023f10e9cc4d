#include "application/shared_transactions.hpp"

#include <algorithm>
#include <thread>
#include <utility>
#include <vector>

namespace postrider::app_parts {
namespace {

/// On PostgreSQL, a group starts beside the previous one after this time.
constexpr milliseconds max_wait_for_group{100};
/// On SQLite, a group takes no further handler after this time.
constexpr milliseconds max_group_time{5};
/// A handler that has taken longer is slow, until it has been quick so many times in a row.
constexpr milliseconds max_quick_run{25};
constexpr int quick_runs_after_slow = 10;
constexpr std::size_t max_known_handlers = 1000;

struct ForwardStop {
  std::stop_source to;
  void operator()() { to.request_stop(); }
};

JobOutcome interrupted() {
  HandlerScope::current()->was_interrupted = true;
  return JobOutcome::cancelled();
}

}  // namespace

struct SharedTransactions::Member {
  HandlerConnections::Message message;
  std::string_view handler = {};  ///< of a job
  bool is_repeated = false;       ///< Its group has failed.
  const HandlerScope& scope = *HandlerScope::current();
  // The mutex guards these while it is in a line or a group.
  std::optional<std::stop_source> group = {};
  std::optional<HandlerConnections::Answer> answer = {};
  Condition told = {};

  /// On SQLite, another library's connection may commit statements that follow a rollback.
  [[nodiscard]] bool may_share() const {
    return !is_repeated && message.effect->connector.connect == nullptr;
  }
};

SharedTransactions::SharedTransactions(HandlerConnections& connections,
                                       config::ReceiveSettings settings, observe::Log& log)
    : connections_(connections), settings_(std::move(settings)), log_(&log) {
  if (settings_.share_transactions.empty() || connections.dialect() == SqlDialect::postgres) return;
  settings_.share_transactions.clear();
  log.write(Severity::warning, "sharing_unsupported",
            {{"detail",
              "sharing transactions needs PostgreSQL, so each message has its own. Remove "
              "receive.share_transactions."}});
}

JobOutcome SharedTransactions::apply(const Effect& effect, const Event& event,
                                     const receive::Delivery& delivery) {
  if (receive::shares_transaction(delivery, settings_.share_transactions)) {
    Member own{{&effect, &event, &delivery.identity}};
    pass_line(own);
    if (own.answer && own.answer->is_final) return std::move(own.answer->outcome);
    if (own.scope.stop.stop_requested()) return interrupted();
  }
  return connections_.apply(effect, event, delivery.identity);
}

JobOutcome SharedTransactions::apply_job(std::string_view handler, const Effect& effect,
                                         const Event& event,
                                         const std::optional<InboxMessage>& receipt) {
  if (HandlerScope::current() == nullptr || HandlerScope::current()->turn == nullptr)
    return connections_.apply(effect, event, receipt);
  bool has_run = false;
  const auto call = [&](void* handle, const Transaction& tx, const Event& same) {
    has_run = true;
    const auto began = system_clock().steady();
    try {
      auto outcome = effect.apply(handle, tx, same);
      note_duration(handler, system_clock().steady() - began);
      return outcome;
    } catch (...) {
      note_duration(handler, system_clock().steady() - began);
      throw;
    }
  };
  const Effect timed{effect.connector, call};
  const HandlerConnections::Message message{&timed, &event, receipt ? &*receipt : nullptr};
  Member first{message, handler};
  pass_line(first);
  if (!first.answer) return interrupted();
  if (first.answer->is_final) return std::move(first.answer->outcome);

  has_run = false;
  Member again{message, handler, true};
  pass_line(again);
  if (!again.answer) return interrupted();
  // If it has found its receipt, a later handler of the group has committed the first run.
  const bool was_committed = !has_run && again.answer->outcome.kind == JobOutcome::Kind::done;
  return std::move((was_committed ? first : again).answer->outcome);
}

// ---- the line

void SharedTransactions::pass_line(Member& own) {
  if (!try_to_lead(own)) {
    if (own.scope.turn != nullptr) own.scope.turn->wait();
    if (!await_lead(own)) return;
  }
  own.scope.turn != nullptr ? lead_in_turn(own) : lead_together(own);
  end_lead(own);
}

bool SharedTransactions::try_to_lead(Member& own) {
  const MutexLock lock(mutex_);
  auto& line = line_of(own);
  if (line.leader != nullptr || !line.waiting.empty()) return false;
  line.leader = &own;
  return true;
}

bool SharedTransactions::await_lead(Member& own) {
  const std::stop_callback wake(own.scope.stop, [&] {
    const MutexLock lock(mutex_);
    own.told.notify_one();
  });
  const auto overtakes_at = system_clock().steady() + max_wait_for_group;
  const MutexLock lock(mutex_);
  auto& line = line_of(own);
  line.waiting.insert(own.is_repeated ? line.waiting.begin() : line.waiting.end(), &own);
  while (!own.group) {
    const bool is_first = line.waiting.front() == &own;
    const bool may_overtake = is_first && own.scope.turn == nullptr;
    const auto left = std::chrono::ceil<milliseconds>(overtakes_at - system_clock().steady());
    const bool leads = is_first && (line.leader == nullptr || (may_overtake && left.count() <= 0));
    if (leads || own.scope.stop.stop_requested()) {
      std::erase(line.waiting, &own);
      if (leads) line.leader = &own;
      const bool next_may_lead = line.leader == nullptr || may_overtake;
      if (next_may_lead && !line.waiting.empty()) line.waiting.front()->told.notify_one();
      return leads;
    }
    may_overtake ? own.told.wait_for(mutex_, left) : own.told.wait(mutex_);
  }
  follow(own);
  return false;
}

// On a second connection, a handler of a message could wait for ever for a lock of its own group.
// Those of jobs are stopped by their own timeouts.
void SharedTransactions::follow(Member& own) {
  const auto gives_up_at = system_clock().steady() + settings_.timeout;
  while (!own.answer) {
    const auto left = std::chrono::ceil<milliseconds>(gives_up_at - system_clock().steady());
    if (own.scope.turn == nullptr && left.count() > 0) {
      own.told.wait_for(mutex_, left);
      continue;
    }
    if (own.scope.turn == nullptr) own.group->request_stop();
    own.told.wait(mutex_);
  }
}

SharedTransactions::Member* SharedTransactions::take_next(const Member& leader,
                                                          const std::stop_source& group) {
  const MutexLock lock(mutex_);
  auto& waiting = line_of(leader).waiting;
  if (waiting.empty() || !may_join(*waiting.front())) return nullptr;
  auto* const next = waiting.front();
  waiting.pop_front();
  next->group = group;
  return next;
}

void SharedTransactions::answer(Member& member, HandlerConnections::Answer given) {
  const MutexLock lock(mutex_);
  member.answer = std::move(given);
  member.told.notify_one();
}

void SharedTransactions::end_lead(const Member& own) {
  const MutexLock lock(mutex_);
  auto& line = line_of(own);
  if (line.leader != &own) return;
  line.leader = nullptr;
  if (!line.waiting.empty()) line.waiting.front()->told.notify_one();
}

SharedTransactions::Line& SharedTransactions::line_of(const Member& member) {
  const bool is_only_writer = member.scope.turn != nullptr;
  return lines_[is_only_writer ? nullptr : member.message.effect->connector.connect];
}

// ---- a group

void SharedTransactions::lead_together(Member& own) {
  const std::stop_source stop;
  std::vector<Member*> group{&own};
  std::vector<HandlerConnections::Message> messages{own.message};
  while (auto* const next = take_next(own, stop)) {
    group.push_back(next);
    messages.push_back(next->message);
  }
  if (group.size() == 1) {
    const auto& [effect, event, receipt] = own.message;
    return answer(own, {connections_.apply(*effect, *event, *receipt)});
  }
  const std::stop_callback forward(own.scope.stop, ForwardStop{stop});
  HandlerScope of_group(stop.get_token(), own.scope.store);
  const auto outcome = connections_.apply_together(messages);
  const bool has_committed = outcome.kind == JobOutcome::Kind::done;
  for (auto* const member : group)
    answer(*member, {JobOutcome::done(), has_committed});
  if (has_committed) return;
  log_->write(
      Severity::warning, "shared_transaction_failed",
      {{"messages", std::int64_t{std::ssize(group)}},
       {"code", outcome.code},
       {"detail", "a transaction of several messages has failed, so each runs again alone."}});
}

// Only the handler that runs can stop the transaction, and only its timeout runs.
void SharedTransactions::lead_in_turn(Member& own) {
  const std::stop_source stop;
  std::optional<std::stop_callback<ForwardStop>> forward;
  forward.emplace(own.scope.stop, ForwardStop{stop});
  HandlerScope of_group(stop.get_token(), own.scope.store);
  std::optional<HandlerPool::Permit> permit;
  try {
    permit.emplace(connections_.pool(), [&own] { own.scope.turn->wait(); });
  } catch (const Exception&) {
    return;
  }
  if (!own.scope.turn->begin()) return;

  std::vector<Member*> group{&own};
  const auto next = [&](Instant::duration elapsed) -> const HandlerConnections::Message* {
    if (!own.may_share() || elapsed >= max_group_time) return nullptr;
    forward.reset();
    while (!stop.stop_requested()) {
      auto* member = take_next(own, stop);
      if (member == nullptr) {
        std::this_thread::yield();  // The threads of one fetch start one after another.
        member = take_next(own, stop);
      }
      if (member == nullptr) break;
      if (!member->scope.turn->begin()) {
        answer(*member, {JobOutcome::cancelled()});
        continue;
      }
      group.back()->scope.turn->pause();
      group.push_back(member);
      forward.emplace(member->scope.stop, ForwardStop{stop});
      return &member->message;
    }
    return nullptr;
  };
  auto answers = connections_.apply_in_turn(own.message, next);
  forward.reset();
  permit.reset();
  for (std::size_t i = 0; i < group.size(); ++i)
    answer(*group[i], std::move(answers.at(i)));
}

// ---- which handlers are quick

bool SharedTransactions::may_join(const Member& member) const {
  if (member.scope.turn == nullptr) return true;
  const auto known = owed_quick_runs_.find(member.handler);
  return member.may_share() && known != owed_quick_runs_.end() && known->second == 0;
}

void SharedTransactions::note_duration(std::string_view handler, Instant::duration took) {
  const MutexLock lock(mutex_);
  if (owed_quick_runs_.size() > max_known_handlers) owed_quick_runs_.clear();
  auto& owed = owed_quick_runs_[std::string(handler)];
  owed = took > max_quick_run ? quick_runs_after_slow : std::max(owed - 1, 0);
}

}  // namespace postrider::app_parts
