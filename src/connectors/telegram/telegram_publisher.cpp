//   submit ──▶ queue ──(its chat is idle, the pace allows it)──▶ running ──▶ outcome
//               │ ▲                                                │
//               │ └────────────── the chat has moved ──────────────┘
//               └──▶ outcome, unsent: its chat is dead or throttled, or its turn is far off
//
// A message may be repeated only once after an unknown outcome, so it must not be the probe of an
// outage. After a server error or a timeout the queue waits until `getMe` is answered.

#include <postrider/publisher/telegram.hpp>

#include <algorithm>
#include <deque>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "connectors/http/http_client.hpp"
#include "connectors/http/http_options.hpp"
#include "connectors/telegram/telegram_answer.hpp"
#include "connectors/telegram/telegram_call.hpp"
#include "connectors/telegram/telegram_options.hpp"
#include "connectors/telegram/telegram_pace.hpp"
#include "connectors/telegram/telegram_targets.hpp"

namespace postrider {
namespace telegram {
namespace {

/// Identifies the `getMe` request among those of messages.
constexpr AttemptId health_check(std::numeric_limits<std::uint64_t>::max());
constexpr milliseconds health_check_timeout{10'000};

enum class Health : std::uint8_t { good, doubtful, being_checked };

struct Pending {
  Message message;
  Call call;
  Instant begin_by;
  bool followed_move = false;
  bool chat_had_left = false;  ///< The message is sent although the chat is recorded as dead.
};

/// Tells whether a chat is dead by its own choice, which is no fault that an operator could repair.
bool has_left(std::string_view reason) {
  return reason == "blocked" || reason == "kicked" || reason == "deactivated" ||
         reason == "deleted" || reason == "not_a_member";
}

/// Of a message to a target that is dead or throttled.
Outcome outcome_under(const TargetRecord& record) {
  if (record.state == TargetState::dead) return dead_chat(record.reason);
  auto outcome = flood_wait(record.remaining);
  outcome.target_only = record.target != all_chats;
  return outcome;
}

class TelegramPublisher final : public Publisher {
 public:
  TelegramPublisher(TelegramOptions options, std::unique_ptr<TargetStore> store, const Clock& clock)
      : options_(std::move(options)),
        clock_(clock),
        client_(http::settings_of(http_options_of(options_)).value()),
        targets_(options_, std::move(store), clock),
        pacer_(options_.pace) {}

  PublisherTraits traits() const override;
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override;
  std::vector<MessageOutcome> poll(Deadline deadline) override;
  void wake() noexcept override { client_.wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override;
  Result<std::string> check_destination(const Event* event, Deadline deadline) override;

 private:
  [[nodiscard]] bool drops_for(const TargetRecord& record) const {
    return options_.drop_if_blocked && record.state == TargetState::dead && has_left(record.reason);
  }
  void obey(const TargetRecord& record);
  [[nodiscard]] milliseconds advance_queue();
  [[nodiscard]] http::Request get_me(milliseconds timeout) const;
  void begin_health_check();
  void end_health_check(const http::Response& response);
  void begin(Pending pending, Instant now);
  void put_off(const Pending& pending, std::size_t ahead, Instant now);
  void end(const http::Response& response);
  [[nodiscard]] Verdict judge(const http::Response& response) const;
  void give_back_queue(const Outcome& outcome);
  void report(const Pending& pending, Outcome outcome) {
    outcomes_.push_back({pending.message.attempt, std::move(outcome)});
  }

  const TelegramOptions options_;
  const Clock& clock_;
  http::Client client_;
  Targets targets_;
  Pacer pacer_;
  std::deque<Pending> queue_;  ///< with `running_` at most one window
  std::map<AttemptId, Pending> running_;
  std::set<std::string> busy_chats_;
  Health health_ = Health::good;
  std::vector<MessageOutcome> outcomes_;
};

PublisherTraits TelegramPublisher::traits() const {
  PublisherTraits traits;
  traits.name = "telegram";
  traits.window = options_.connections;
  traits.most_payload_bytes = most_payload_bytes;
  traits.detects_unroutable = true;
  traits.keeps_headers = false;
  return traits;
}

Result<void> TelegramPublisher::submit(std::span<const Message> messages, Deadline /*deadline*/) {
  std::set<std::string> chats;
  for (const auto& message : messages) {
    auto call = call_of(message.event);
    if (!call) {
      outcomes_.push_back({message.attempt, outcome_of(call.error())});
      continue;
    }
    chats.insert(call->chat);
    const auto begin_by = clock_.steady() + std::min(options_.pace.patience, message.timeout);
    queue_.push_back({message, std::move(call).value(), begin_by});
  }
  if (chats.empty()) return {};
  if (const auto records = targets_.look_up(chats)) {
    for (const auto& record : *records)
      obey(record);
  } else {
    give_back_queue(outcome_of(records.error()));
  }
  return {};
}

/// Applies a record to the messages that have not left. It drops none of them, because a user can
/// unblock the bot at any time, and no dead letter would show the loss.
void TelegramPublisher::obey(const TargetRecord& record) {
  for (auto& pending : std::exchange(queue_, {})) {
    const bool concerned = record.target == all_chats || record.target == pending.call.chat;
    if (concerned && drops_for(record)) {
      pending.chat_had_left = true;
    } else if (concerned && record.state == TargetState::moved) {
      pending.call = redirected(pending.call, record.moved_to);
    } else if (concerned) {
      report(pending, outcome_under(record));
      continue;
    }
    queue_.push_back(std::move(pending));
  }
}

std::vector<MessageOutcome> TelegramPublisher::poll(Deadline deadline) {
  for (;;) {
    const auto next_turn = advance_queue();
    const auto responses = client_.collect(
        outcomes_.empty() ? std::min(next_turn, deadline.remaining()) : milliseconds(0));
    for (const auto& response : responses)
      end(response);
    // Outcomes must not be lost to the database's trouble; the next submit repeats and reports it.
    if (!responses.empty()) (void)targets_.save();
    if (client_.take_wake() || !outcomes_.empty() || deadline.passed()) break;
  }
  return std::exchange(outcomes_, {});
}

/// Begins what may leave and puts off what cannot in time. Returns when to look again.
milliseconds TelegramPublisher::advance_queue() {
  if (health_ == Health::doubtful && !queue_.empty()) begin_health_check();
  if (health_ != Health::good) return milliseconds::max();
  const auto now = clock_.steady();
  auto next_turn = milliseconds::max();
  std::map<std::string, std::size_t> waiting;
  Result<milliseconds> turn = milliseconds(0);
  for (auto& pending : std::exchange(queue_, {})) {
    auto& ahead = waiting[pending.call.chat];
    auto wait = pacer_.wait(pending.call.chat, ahead, now);
    const bool ready =
        wait == milliseconds(0) && ahead == 0 && !busy_chats_.contains(pending.call.chat);
    if (ready && turn) turn = targets_.wait_for_turn();
    if (ready && turn) wait = *turn;
    const auto left = std::chrono::ceil<milliseconds>(pending.begin_by - now);
    if (!turn) {
      report(pending, outcome_of(turn.error()));
    } else if (ready && wait == milliseconds(0)) {
      begin(std::move(pending), now);
    } else if (wait >= left) {
      put_off(pending, ahead, now);
    } else {
      ++ahead;
      next_turn = std::min(next_turn, wait > milliseconds(0) ? wait : left);
      queue_.push_back(std::move(pending));
    }
  }
  return next_turn;
}

http::Request TelegramPublisher::get_me(milliseconds timeout) const {
  return {health_check,
          methods_url(options_) + "getMe",
          {"Content-Type: application/json", "Expect:"},
          std::make_shared<const std::string>("{}"),
          timeout};
}

Result<std::string> TelegramPublisher::check_destination(const Event* /*event*/,
                                                         Deadline deadline) {
  const auto response = client_.perform(get_me(deadline.remaining()));
  if (!response.fault && response.status == 200) {
    return std::string(
        "Telegram accepted the bot's token. Only sending shows whether a chat does.");
  }
  const bool bad_token = response.status == 401 || response.status == 404;
  return Error{bad_token ? ErrorCode::auth_failed : ErrorCode::unavailable, Disposition::retry,
               judge(response).outcome.detail, "telegram", ""};
}

void TelegramPublisher::begin_health_check() {
  health_ = Health::being_checked;
  client_.begin(get_me(std::min(health_check_timeout, queue_.front().message.timeout)));
}

/// Only clear signs of an outage hold the queue back. A reused connection that was closed is none.
void TelegramPublisher::end_health_check(const http::Response& response) {
  health_ = Health::doubtful;
  if (response.fault && !response.fault->connection_lost) {
    give_back_queue(Outcome::unavailable(response.fault->code, response.fault->detail));
  } else if (response.status >= 500) {
    give_back_queue(server_down(response.status));
  } else {
    health_ = Health::good;
  }
}

void TelegramPublisher::begin(Pending pending, Instant now) {
  const auto attempt = pending.message.attempt;
  const auto& call = pending.call;
  client_.begin({attempt,
                 methods_url(options_) + call.method,
                 {"Content-Type: application/json", "Expect:"},
                 call.body,
                 pending.message.timeout});
  targets_.use_turn();
  pacer_.on_sent(call.chat, now);
  busy_chats_.insert(call.chat);
  running_.emplace(attempt, std::move(pending));
}

void TelegramPublisher::put_off(const Pending& pending, std::size_t ahead, Instant now) {
  // Also without any pace a message must not circle between here and the database.
  constexpr milliseconds least_wait{40};
  const auto wait = std::max(pacer_.put_off(pending.call.chat, ahead, now), least_wait);
  auto outcome = Outcome::target_throttled(wait, "The message waits for its turn in the chat.");
  outcome.code = "paced";
  report(pending, std::move(outcome));
}

Verdict TelegramPublisher::judge(const http::Response& response) const {
  if (response.fault) return {*response.fault};
  // A success repeats the whole message, and that of an album can be longer than is read.
  if (response.answer.truncated() && begins_as_success(response.answer.body())) {
    return {Outcome::confirmed()};
  }
  return judge_answer(response.status, response.answer.body(),
                      http::asked_pause(response.answer, clock_.wall(), longest_pause),
                      options_.dead_chat_errors);
}

void TelegramPublisher::end(const http::Response& response) {
  if (response.attempt == health_check) return end_health_check(response);
  auto pending = std::move(running_.extract(response.attempt).mapped());
  busy_chats_.erase(pending.call.chat);
  auto verdict = judge(response);
  const bool unknown = verdict.outcome.kind == OutcomeKind::unknown;
  if (health_ == Health::good &&
      (response.status >= 500 || (unknown && !verdict.outcome.connection_lost))) {
    health_ = Health::doubtful;
  }
  if (std::exchange(pending.followed_move, true)) verdict.moved_to.clear();
  if (const auto record = targets_.learn(pending.call.chat, pending.message.event->id, verdict)) {
    if (drops_for(*record)) {
      report(pending, Outcome::confirmed());
    } else {
      queue_.push_front(std::move(pending));  // it was not taken, and fares as those behind it
    }
    return obey(*record);
  }
  if (pending.chat_had_left && verdict.outcome.kind == OutcomeKind::confirmed) {
    targets_.forget(pending.call.chat);
  }
  report(pending, verdict.outcome);
  if (verdict.outcome.kind != OutcomeKind::confirmed) {
    outcomes_.back().outcome.excerpt = response.answer.excerpt();
  }
  if (verdict.outcome.kind == OutcomeKind::unavailable) give_back_queue(verdict.outcome);
}

void TelegramPublisher::give_back_queue(const Outcome& outcome) {
  for (const auto& pending : std::exchange(queue_, {}))
    report(pending, outcome);
}

std::vector<MessageOutcome> TelegramPublisher::close(Deadline /*deadline*/) {
  const auto closed =
      Outcome::unknown("closed", "The destination was closed before Telegram answered.");
  client_.disconnect();
  for (const auto& [attempt, pending] : std::exchange(running_, {}))
    report(pending, closed);
  busy_chats_.clear();
  if (health_ == Health::being_checked) health_ = Health::doubtful;
  give_back_queue(closed);
  return std::exchange(outcomes_, {});
}

}  // namespace
}  // namespace telegram

Result<std::unique_ptr<Publisher>> make_telegram_publisher(TelegramOptions options,
                                                           std::unique_ptr<TargetStore> targets,
                                                           const Clock& clock) {
  POSTRIDER_ASSERT(targets != nullptr);
  if (const auto faults = validate(options); !faults.empty()) return http::options_error(faults);
  return {
      std::make_unique<telegram::TelegramPublisher>(std::move(options), std::move(targets), clock)};
}

}  // namespace postrider
