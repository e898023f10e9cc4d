// The whole publisher runs in the thread that polls it: libcurl's multi interface drives all
// connections, and nothing moves between two polls.
//
//   submit ──▶ queue ──(a free connection, its aggregate idle, the pace)──▶ transfer ──▶ outcome

#include <postrider/publisher/http.hpp>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "connectors/common/message_limits.hpp"
#include "connectors/common/rate_limiter.hpp"
#include "connectors/http/account_refusals.hpp"
#include "connectors/http/http_client.hpp"
#include "connectors/http/http_options.hpp"

namespace postrider {
namespace http {
namespace {

/// Each waits with its header lines. Enough for 10 ms of the fastest endpoint that was measured.
constexpr std::size_t most_sent_ahead = 256;

Instant now() {
  return system_clock().steady();
}

std::chrono::nanoseconds gap_at_rate(std::size_t per_second) {
  if (per_second == 0) return {};
  return std::chrono::nanoseconds(std::chrono::seconds(1)) / static_cast<std::int64_t>(per_second);
}

/// A message that waits for its turn.
struct Waiting {
  Message message;
  HeaderLines lines;
  std::optional<std::string> key;  ///< requests of one aggregate are made one after the other
  Instant expires_at;
};

/// A message whose request has begun.
struct Running {
  EventId event;
  std::optional<std::string> key;
};

class HttpPublisher final : public Publisher {
 public:
  HttpPublisher(HttpOptions options, const Clock& clock)
      : faults_(validate(options)),
        window_(std::max<std::size_t>(1, std::min(options.window, options.connections))),
        clock_(clock),
        gone_after_(options.gone_after) {
    if (!faults_.empty()) return;
    const auto& settings = client_.emplace(settings_of(std::move(options)).value()).settings();
    limiter_.emplace(gap_at_rate(settings.options.rate), settings.options.rate_group,
                     settings.authority);
  }

  PublisherTraits traits() const override;
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override;
  std::vector<MessageOutcome> poll(Deadline deadline) override;
  void wake() noexcept override;
  std::vector<MessageOutcome> close(Deadline deadline) override;
  Result<std::string> check_destination(const Event* event, Deadline deadline) override;

 private:
  void enqueue(const Message& message);
  void begin_what_may();
  void begin(Waiting& waiting);
  void end(const Response& response);
  [[nodiscard]] Outcome judge(const Response& response) const;
  [[nodiscard]] Outcome patient_with_gone(Outcome outcome);
  void give_back_queue(const Outcome& outcome);
  void expire_queue();
  [[nodiscard]] milliseconds time_to_wait(Deadline deadline) const;
  void report(AttemptId attempt, Outcome outcome) {
    outcomes_.push_back({attempt, std::move(outcome)});
  }

  const std::vector<std::string> faults_;
  const std::size_t window_;
  const Clock& clock_;
  std::optional<Client> client_;  ///< there when the options are valid
  std::deque<Waiting> queue_;
  Instant next_expiry_ = Instant::max();  ///< nothing in the queue expires before this
  std::map<AttemptId, Running> running_;
  std::set<std::string> busy_keys_;
  std::optional<publisher::RateLimiter> limiter_;  ///< together with `client_`
  std::optional<Instant> turn_at_;  ///< while a message waits only for the rate limit
  const milliseconds gone_after_;
  std::optional<Instant> gone_since_;
  AccountRefusals account_refusals_;
  std::vector<MessageOutcome> outcomes_;
};

PublisherTraits HttpPublisher::traits() const {
  PublisherTraits traits;
  traits.name = "http";
  traits.window = window_;
  traits.one_address = true;
  traits.send_ahead = most_sent_ahead;
  return traits;
}

Result<void> HttpPublisher::submit(std::span<const Message> messages, Deadline /*deadline*/) {
  if (!faults_.empty()) return options_error(faults_);
  for (const auto& message : messages)
    enqueue(message);
  begin_what_may();
  return {};
}

void HttpPublisher::enqueue(const Message& message) {
  const auto& event = *message.event;
  if (auto fits = publisher::check_bytes("The payload", event.payload.size(),
                                         EventLimits::most_payload_bytes);
      !fits) {
    return report(message.attempt, postrider::outcome_of(fits.error()));
  }
  const auto& headers = client_->settings().headers;
  const auto envelope = publisher::wrap_body(event, headers.format, publisher::http_binding);
  auto lines = header_lines(event, envelope, headers);
  if (!lines) return report(message.attempt, postrider::outcome_of(lines.error()));
  auto key = event.aggregate ? std::optional(aggregate_key(*event.aggregate)) : std::nullopt;
  auto sent = message;
  sent.event = publisher::as_sent(message.event, envelope);
  queue_.push_back(
      {std::move(sent), std::move(lines).value(), std::move(key), now() + message.timeout});
  next_expiry_ = std::min(next_expiry_, queue_.back().expires_at);
}

/// In the order given, except that a message whose aggregate is busy is passed by others.
void HttpPublisher::begin_what_may() {
  std::set<std::string> passed;
  turn_at_.reset();
  for (auto waiting = queue_.begin(); waiting != queue_.end();) {
    if (running_.size() >= window_) return;
    const auto& key = waiting->key;
    if (key && (busy_keys_.contains(*key) || passed.contains(*key))) {
      passed.insert(*key);
      ++waiting;
      continue;
    }
    if (const auto wait = limiter_->try_acquire(now()); wait.count() > 0) {
      turn_at_ = now() + wait;
      return;
    }
    begin(*waiting);
    waiting = queue_.erase(waiting);
  }
}

void HttpPublisher::begin(Waiting& waiting) {
  const auto attempt = waiting.message.attempt;
  const auto& event = waiting.message.event;
  const auto& settings = client_->settings();
  const auto at = std::chrono::floor<std::chrono::seconds>(clock_.wall().time_since_epoch());
  for (auto& line : signature_lines(*event, settings.keys, at))
    waiting.lines.push_back(std::move(line));
  client_->begin({attempt,
                  settings.options.url,
                  std::move(waiting.lines),
                  {event, &event->payload},
                  waiting.message.timeout});
  if (waiting.key) busy_keys_.insert(*waiting.key);
  running_.emplace(attempt, Running{event->id, std::move(waiting.key)});
}

std::vector<MessageOutcome> HttpPublisher::poll(Deadline deadline) {
  while (client_) {
    expire_queue();
    begin_what_may();
    const auto patience = outcomes_.empty() ? time_to_wait(deadline) : milliseconds(0);
    for (const auto& response : client_->collect(patience))
      end(response);
    begin_what_may();
    if (client_->take_wake() || !outcomes_.empty() || deadline.passed()) break;
  }
  return std::exchange(outcomes_, {});
}

Outcome HttpPublisher::judge(const Response& response) const {
  if (response.fault) return *response.fault;
  const auto& settings = client_->settings();
  const auto pause = asked_pause(response.answer, clock_.wall(), settings.options.most_retry_after);
  return judge_status(response.status, pause, settings.statuses, settings.authority);
}

void HttpPublisher::end(const Response& response) {
  const auto sent = std::move(running_.at(response.attempt));
  if (sent.key) busy_keys_.erase(*sent.key);
  running_.erase(response.attempt);
  const auto outcome = patient_with_gone(judge(response));
  report(response.attempt, outcome);
  const auto kind = outcome.kind;
  if (kind == OutcomeKind::confirmed) return account_refusals_.on_confirmed();
  auto& reported = outcomes_.back().outcome;
  reported.excerpt = response.answer.excerpt();
  if (kind == OutcomeKind::refused &&
      AccountRefusals::applies_to(response.status, client_->settings().options.statuses)) {
    account_refusals_.on_refused(sent.key.value_or(sent.event.value().to_string()));
    // The queue is still sent, or the relay could blame its messages for this status.
    if (account_refusals_.is_outage()) reported.kind = OutcomeKind::unavailable;
  }
  if (kind == OutcomeKind::unavailable || kind == OutcomeKind::throttled ||
      kind == OutcomeKind::gone || (outcome.answered && outcome.connection_lost)) {
    give_back_queue(outcome);
  }
}

/// Deployments make an endpoint vanish for a while; some wish to see it gone for longer.
Outcome HttpPublisher::patient_with_gone(Outcome outcome) {
  if (outcome.kind != OutcomeKind::gone) {
    // Only an answer says that it is there; an outage says nothing.
    const bool answered = outcome.kind != OutcomeKind::unavailable &&
                          (outcome.kind != OutcomeKind::unknown || outcome.answered) &&
                          !outcome.connection_lost;
    if (answered) gone_since_.reset();
    return outcome;
  }
  if (!gone_since_) gone_since_ = clock_.steady();
  if (clock_.steady() - *gone_since_ >= gone_after_) return outcome;
  return Outcome::refused("gone", outcome.detail);
}

/// The endpoint takes nothing now: what was not begun goes back with it.
void HttpPublisher::give_back_queue(const Outcome& outcome) {
  // `gone` and `unknown` describe one answer. A message that was not sent has none, and waits.
  const auto queued = outcome.kind == OutcomeKind::gone || outcome.kind == OutcomeKind::unknown
                          ? Outcome::unavailable(outcome.code, outcome.detail)
                          : outcome;
  for (const auto& waiting : std::exchange(queue_, {}))
    report(waiting.message.attempt, queued);
}

void HttpPublisher::expire_queue() {
  const auto at = now();
  if (at < next_expiry_) return;
  next_expiry_ = Instant::max();
  std::erase_if(queue_, [&](const Waiting& waiting) {
    if (waiting.expires_at > at) {
      next_expiry_ = std::min(next_expiry_, waiting.expires_at);
      return false;
    }
    if (turn_at_ && limiter_->is_shared()) {
      report(waiting.message.attempt, publisher::RateLimiter::turn_is_late());
      return true;
    }
    report(waiting.message.attempt,
           Outcome::unavailable("stalled",
                                client_->settings().authority +
                                    " accepted earlier requests too slowly to send this "
                                    "one in time. Raise the route's timeout, or its rate."));
    return true;
  });
}

milliseconds HttpPublisher::time_to_wait(Deadline deadline) const {
  auto wait = deadline.remaining();
  const auto at = now();
  if (turn_at_)
    wait = std::min(wait, std::chrono::ceil<milliseconds>(std::max(*turn_at_, at) - at));
  return std::min(wait, std::chrono::ceil<milliseconds>(next_expiry_ - at));
}

// Any request could have an effect at the endpoint, so none is made.
Result<std::string> HttpPublisher::check_destination(const Event* /*event*/, Deadline deadline) {
  if (!faults_.empty()) return options_error(faults_);
  const auto& settings = client_->settings();
  const auto response = client_->perform({AttemptId(),
                                          settings.options.url,
                                          {},
                                          nullptr,
                                          deadline.remaining(),
                                          std::nullopt,
                                          /*connect_only=*/true});
  if (!response.connected) {
    return Error{ErrorCode::unavailable, Disposition::retry, response.fault.value().detail, "http",
                 ""};
  }
  return "Connected to " + settings.authority +
         ". Only sending shows whether it accepts the path and the credentials.";
}

void HttpPublisher::wake() noexcept {
  if (client_) client_->wake();
}

std::vector<MessageOutcome> HttpPublisher::close(Deadline /*deadline*/) {
  const auto closed =
      Outcome::unknown("closed", "The destination was closed before the endpoint answered.");
  for (const auto& [attempt, sent] : running_)
    report(attempt, closed);
  for (const auto& waiting : queue_)
    report(waiting.message.attempt, closed);
  running_.clear();
  queue_.clear();
  busy_keys_.clear();
  if (client_) client_->disconnect();
  return std::exchange(outcomes_, {});
}

}  // namespace
}  // namespace http

std::unique_ptr<Publisher> make_http_publisher(HttpOptions options, const Clock& clock) {
  return std::make_unique<http::HttpPublisher>(std::move(options), clock);
}

}  // namespace postrider
