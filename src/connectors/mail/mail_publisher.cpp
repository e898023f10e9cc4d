// libcurl waits for the reply to a mail's content even in its multi interface, so each connection
// has a thread.
//
//   submit ──▶ queue ──(a free connection, its aggregate idle, the interval)──▶ sending ──▶ outcome

#include <postrider/publisher/mail.hpp>

#include <algorithm>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

#include "base/mutex.hpp"
#include "base/sigpipe_guard.hpp"
#include "connectors/common/credential_cache.hpp"
#include "connectors/common/rate_limiter.hpp"
#include "connectors/mail/connection_limit.hpp"
#include "connectors/mail/mail_mime.hpp"
#include "connectors/mail/refusal_history.hpp"
#include "connectors/mail/smtp_session.hpp"

namespace postrider {
namespace mail {
namespace {

/// How long a server may take to answer QUIT.
constexpr milliseconds quit_timeout{1'000};

/// The route's pause when the server refuses one connection and others go on.
constexpr milliseconds surplus_pause{100};

using TokenCache = broker::CredentialCache<http::AccessToken>;

/// The cache makes one call at a time, and each uses the newest refresh token.
TokenCache::Fetch token_source(const http::TokenRequest& first) {
  return [request = std::make_shared<http::TokenRequest>(first)] {
    auto token = http::fetch_access_token(*request);
    if (token && !token->refresh_token.empty() && !request->refresh_token.empty()) {
      request->refresh_token = token->refresh_token;
    }
    return token;
  };
}

Outcome closed() {
  return Outcome::unknown("closed", "The destination was closed before the mail server answered.");
}

struct Job {
  AttemptId attempt;
  milliseconds timeout;
  std::optional<std::string> key;  ///< Mails of one aggregate are sent one after the other.
  Letter letter;
  EventId event;
  std::string token;  ///< for the XOAUTH2 login
  Instant queued_at;
};

struct Sender {
  explicit Sender(const SmtpSettings& settings) : session(settings) {}

  SmtpSession session;
  std::optional<Job> job;       ///< Its thread changes it, under the publisher's mutex.
  bool has_connection = false;  ///< or is opening one; under the mutex too
  std::thread thread;
};

/// Few enough that none waits much longer than a second, or one interval, for its turn.
std::size_t window_of(const MailOptions& options) {
  const auto per_second = milliseconds(1'000) / std::max(options.interval, milliseconds(1));
  return std::max<std::size_t>(
      1, std::min({options.window, options.connections, static_cast<std::size_t>(per_second)}));
}

std::string account_of(const MailOptions& options) {
  if (options.oauth_token_url.empty()) return options.url;
  return options.url + ' ' + (options.oauth_user.empty() ? options.from : options.oauth_user);
}

class MailPublisher final : public Publisher {
 public:
  explicit MailPublisher(MailOptions options) : options_(std::move(options)) {}
  ~MailPublisher() override { close(Deadline::after(quit_timeout)); }

  PublisherTraits traits() const override {
    return {.name = "mail",
            .window = window_,
            .most_payload_bytes = max_payload_bytes,
            .keeps_headers = false};
  }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override;
  std::vector<MessageOutcome> poll(Deadline deadline) override;
  void wake() noexcept override;
  std::vector<MessageOutcome> close(Deadline deadline) override;
  Result<std::string> check_destination(const Event* event, Deadline deadline) override;

 private:
  [[nodiscard]] Result<std::string> access_token(Deadline deadline);
  [[nodiscard]] Result<Job> job_of(const Message& message, const std::string& token) const;
  void run(Sender& sender);
  [[nodiscard]] bool take_job(Sender& sender);
  void await_turn(milliseconds wait, Instant::duration patience) POSTRIDER_REQUIRES(mutex_);
  void finish_job(Sender& sender, const SendResult& result);
  [[nodiscard]] Outcome judge(const Job& job, SendResult result) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] std::size_t open_connections() const POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool may_start(const Job& job) const POSTRIDER_REQUIRES(mutex_);
  void give_back_queue(const Outcome& outcome) POSTRIDER_REQUIRES(mutex_);
  void stop_senders(Deadline deadline);

  const MailOptions options_;
  const Result<SmtpSettings> settings_ = settings_of(options_);
  const std::size_t window_ = window_of(options_);
  std::optional<TokenCache> tokens_;
  publisher::RateLimiter limiter_{options_.interval, options_.rate_group, account_of(options_)};

  Mutex mutex_;
  Condition has_work_;  ///< for the senders
  Condition has_news_;  ///< for `poll` and `close`
  std::list<Sender> senders_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t live_threads_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  std::deque<Job> queue_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<MessageOutcome> outcomes_ POSTRIDER_GUARDED_BY(mutex_);
  RefusalHistory history_ POSTRIDER_GUARDED_BY(mutex_);
  ConnectionLimit limit_ POSTRIDER_GUARDED_BY(mutex_){window_};
  std::string refused_token_ POSTRIDER_GUARDED_BY(mutex_);
  bool is_woken_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool is_closing_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

/// Returns an empty token for a route without OAuth. Errors: also those of the options.
Result<std::string> MailPublisher::access_token(Deadline deadline) {
  if (!settings_) return settings_.error();
  const auto& request = settings_->oauth;
  if (!request) return std::string();
  if (!tokens_) tokens_.emplace(token_source(*request), system_clock());
  {
    const MutexLock lock(mutex_);
    const auto refused = std::exchange(refused_token_, {});
    if (!refused.empty() && refused == tokens_->current().value) tokens_->invalidate();
  }
  if (auto updated = tokens_->update(deadline); !updated) return updated.error();
  return tokens_->current().value;
}

Result<Job> MailPublisher::job_of(const Message& message, const std::string& token) const {
  const auto& event = *message.event;
  const auto mail = parse_payload(event.payload, settings_->allowed);
  if (!mail) return mail.error();
  return Job{message.attempt,
             message.timeout,
             event.aggregate ? std::optional(aggregate_key(*event.aggregate)) : std::nullopt,
             {mail->from.value_or(settings_->from).address, mail->recipients(),
              mime_message(*mail, settings_->from, event.id, system_clock().wall())},
             event.id,
             token,
             system_clock().steady()};
}

Result<void> MailPublisher::submit(std::span<const Message> messages, Deadline deadline) {
  const auto token = access_token(deadline);
  if (!token) return token.error();
  for (const auto& message : messages) {
    auto job = job_of(message, *token);
    const MutexLock lock(mutex_);
    if (!job) {
      outcomes_.push_back({message.attempt, outcome_of(job.error())});
      continue;
    }
    queue_.push_back(std::move(job).value());
    const auto idle = std::ranges::count_if(senders_, [](const Sender& one) { return !one.job; });
    if (std::cmp_less(idle, queue_.size()) && senders_.size() < window_) {
      auto& sender = senders_.emplace_back(*settings_);
      sender.thread = std::thread([this, &sender] { run(sender); });
      ++live_threads_;
    }
    has_work_.notify_all();  // Not every sender may open a connection.
  }
  return {};
}

Result<std::string> MailPublisher::check_destination(const Event* /*event*/, Deadline deadline) {
  const auto token = access_token(deadline);
  if (!token) return token.error();
  const SigpipeGuard guard;
  SmtpSession session(*settings_);
  session.use_token(*token);
  return session.check(deadline.remaining());
}

void MailPublisher::run(Sender& sender) {
  const SigpipeGuard guard;
  while (take_job(sender)) {
    const auto& job = sender.job.value();
    sender.session.use_token(job.token);
    const auto result = sender.session.send(job.letter, job.timeout);
    if (result.cause == Cause::connections) sender.session.drop_connection();
    finish_job(sender, result);
  }
  sender.session.disconnect();
  const MutexLock lock(mutex_);
  --live_threads_;
  has_news_.notify_all();
}

bool MailPublisher::may_start(const Job& job) const {
  return !job.key || std::ranges::none_of(senders_, [&](const Sender& sender) {
    return sender.job && sender.job->key == job.key;
  });
}

/// Returns false when the publisher closes.
bool MailPublisher::take_job(Sender& sender) {
  const MutexLock lock(mutex_);
  while (!is_closing_) {
    auto next = queue_.begin();
    while (next != queue_.end() && !may_start(*next))
      ++next;
    const auto now = system_clock().steady();
    if (next == queue_.end() || (!sender.has_connection && open_connections() >= limit_.value())) {
      has_work_.wait(mutex_);
    } else if (const auto wait = limiter_.try_acquire(now); wait.count() > 0) {
      await_turn(wait, next->queued_at + next->timeout / 2 - now);
    } else {
      sender.job = std::move(*next);
      sender.has_connection = true;
      queue_.erase(next);
      return true;
    }
  }
  return false;
}

/// A turn among many stores may come after the relay has stopped waiting for the mail's outcome.
void MailPublisher::await_turn(milliseconds wait, Instant::duration patience) {
  if (limiter_.is_shared()) wait = std::min(wait, std::chrono::ceil<milliseconds>(patience));
  if (wait.count() > 0) return has_work_.wait_for(mutex_, wait);
  give_back_queue(publisher::RateLimiter::turn_is_late());
  has_news_.notify_all();
}

std::size_t MailPublisher::open_connections() const {
  return static_cast<std::size_t>(std::ranges::count_if(senders_, &Sender::has_connection));
}

void MailPublisher::finish_job(Sender& sender, const SendResult& result) {
  const bool is_connected = sender.session.is_connected();
  const MutexLock lock(mutex_);
  const auto job = std::exchange(sender.job, std::nullopt).value();
  sender.has_connection = is_connected;
  const bool was_cut = is_closing_ && result.outcome.kind != OutcomeKind::confirmed;
  const auto outcome = was_cut ? closed() : judge(job, result);
  outcomes_.push_back({job.attempt, outcome});
  if (outcome.kind == OutcomeKind::unavailable ||
      (outcome.kind == OutcomeKind::throttled && !outcome.target_only)) {
    give_back_queue(outcome);
  } else if (limit_.is_lowered() && !queue_.empty() &&
             system_clock().steady() - queue_.front().queued_at > queue_.front().timeout / 2) {
    give_back_queue(Outcome::throttled(
        surplus_pause, "The mail server allows too few connections. Lower connections."));
  }
  has_work_.notify_all();
  has_news_.notify_all();
}

Outcome MailPublisher::judge(const Job& job, SendResult result) {
  const auto now = system_clock().steady();
  if (result.outcome.kind == OutcomeKind::confirmed) limit_.on_confirmed(now);
  if (result.outcome.code == "auth_failed") refused_token_ = job.token;
  if (result.cause == Cause::connections) {
    limit_.on_refused(open_connections(), now);
    result.outcome.after = surplus_pause;
    if (open_connections() > 0) return result.outcome;
  }
  const auto position = result.refused_recipient;
  const bool is_known = position > 0 && position <= job.letter.recipients.size();
  return history_.judge(result, job.event, is_known ? job.letter.recipients[position - 1] : "",
                        now);
}

void MailPublisher::give_back_queue(const Outcome& outcome) {
  for (const auto& job : std::exchange(queue_, {}))
    outcomes_.push_back({job.attempt, outcome});
}

std::vector<MessageOutcome> MailPublisher::poll(Deadline deadline) {
  const MutexLock lock(mutex_);
  while (outcomes_.empty() && !is_woken_ && !deadline.passed())
    has_news_.wait_for(mutex_, deadline.remaining());
  is_woken_ = false;
  return std::exchange(outcomes_, {});
}

void MailPublisher::wake() noexcept {
  const MutexLock lock(mutex_);
  is_woken_ = true;
  has_news_.notify_all();
}

std::vector<MessageOutcome> MailPublisher::close(Deadline deadline) {
  stop_senders(Deadline::after(std::min(deadline.remaining(), quit_timeout)));
  const MutexLock lock(mutex_);
  is_closing_ = false;
  return std::exchange(outcomes_, {});
}

/// Until `deadline`, senders may finish their mails and say QUIT. Then their connections are cut.
void MailPublisher::stop_senders(Deadline deadline) {
  std::list<Sender> stopped;
  {
    const MutexLock lock(mutex_);
    is_closing_ = true;
    give_back_queue(closed());
    has_work_.notify_all();
    while (live_threads_ > 0 && !deadline.passed())
      has_news_.wait_for(mutex_, deadline.remaining());
    stopped.swap(senders_);
  }
  for (auto& sender : stopped)
    sender.session.cut();
  for (auto& sender : stopped)
    sender.thread.join();
}

}  // namespace
}  // namespace mail

std::unique_ptr<Publisher> make_mail_publisher(MailOptions options) {
  return std::make_unique<mail::MailPublisher>(std::move(options));
}

}  // namespace postrider
