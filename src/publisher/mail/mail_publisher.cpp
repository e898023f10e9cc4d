// libcurl waits for the reply to a mail's content even in its multi interface, so each connection
// has a thread.
//
//   submit ──▶ queue ──(a free connection, its aggregate idle, the interval)──▶ sending ──▶ outcome

#include <postrider/publisher/mail.hpp>

#include <algorithm>
#include <deque>
#include <list>
#include <optional>
#include <thread>
#include <utility>

#include "base/mutex.hpp"
#include "base/sigpipe_guard.hpp"
#include "publisher/mail/mail_mime.hpp"
#include "publisher/mail/smtp_session.hpp"

namespace postrider {
namespace mail {
namespace {

/// How long a server may take to answer QUIT.
constexpr milliseconds quit_timeout{1'000};

Outcome closed() {
  return Outcome::unknown("closed", "The destination was closed before the mail server answered.");
}

struct Job {
  AttemptId attempt;
  milliseconds timeout;
  std::optional<std::string> key;  ///< Mails of one aggregate are sent one after the other.
  Letter letter;
};

struct Sender {
  explicit Sender(const SmtpSettings& settings) : session(settings) {}

  SmtpSession session;
  std::optional<Job> job;  ///< Its thread changes it, under the publisher's mutex.
  std::thread thread;
};

/// Few enough that none waits much longer than a second, or one interval, for its turn.
std::size_t window_of(const MailOptions& options) {
  const auto per_second = milliseconds(1'000) / std::max(options.interval, milliseconds(1));
  return std::max<std::size_t>(
      1, std::min({options.window, options.connections, static_cast<std::size_t>(per_second)}));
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
  [[nodiscard]] Result<Job> job_of(const Message& message) const;
  void run(Sender& sender);
  [[nodiscard]] bool take_job(Sender& sender);
  void finish_job(Sender& sender, const Outcome& outcome);
  [[nodiscard]] bool may_start(const Job& job) const POSTRIDER_REQUIRES(mutex_);
  void give_back_queue(const Outcome& outcome) POSTRIDER_REQUIRES(mutex_);
  void stop_senders(Deadline deadline);

  const MailOptions options_;
  const Result<SmtpSettings> settings_ = settings_of(options_);
  const std::size_t window_ = window_of(options_);

  Mutex mutex_;
  Condition has_work_;  ///< for the senders
  Condition has_news_;  ///< for `poll` and `close`
  std::list<Sender> senders_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t live_threads_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  std::deque<Job> queue_ POSTRIDER_GUARDED_BY(mutex_);
  Instant next_start_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<MessageOutcome> outcomes_ POSTRIDER_GUARDED_BY(mutex_);
  bool is_woken_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool is_closing_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

Result<Job> MailPublisher::job_of(const Message& message) const {
  const auto& event = *message.event;
  const auto mail = parse_payload(event.payload);
  if (!mail) return mail.error();
  return Job{
      message.attempt,
      message.timeout,
      event.aggregate ? std::optional(aggregate_key(*event.aggregate)) : std::nullopt,
      {mail->recipients(), mime_message(*mail, settings_->from, event.id, system_clock().wall())}};
}

Result<void> MailPublisher::submit(std::span<const Message> messages, Deadline /*deadline*/) {
  if (!settings_) return settings_.error();
  for (const auto& message : messages) {
    auto job = job_of(message);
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
    has_work_.notify_one();
  }
  return {};
}

Result<std::string> MailPublisher::check_destination(const Event* /*event*/, Deadline deadline) {
  if (!settings_) return settings_.error();
  const SigpipeGuard guard;
  const auto outcome = SmtpSession(*settings_).check(deadline.remaining());
  if (outcome.kind == OutcomeKind::confirmed) {
    return settings_->authority + (settings_->user.empty() ? " accepted the sender."
                                                           : " accepted the login and the sender.");
  }
  return Error{outcome.code == "auth_failed" ? ErrorCode::auth_failed : ErrorCode::unavailable,
               Disposition::retry, outcome.detail, "mail", ""};
}

void MailPublisher::run(Sender& sender) {
  const SigpipeGuard guard;
  while (take_job(sender)) {
    const auto& job = sender.job.value();
    finish_job(sender, sender.session.send(job.letter, job.timeout));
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
    if (next == queue_.end()) {
      has_work_.wait(mutex_);
    } else if (now < next_start_) {
      has_work_.wait_for(mutex_, std::chrono::ceil<milliseconds>(next_start_ - now));
    } else {
      sender.job = std::move(*next);
      queue_.erase(next);
      next_start_ = now + options_.interval;
      return true;
    }
  }
  return false;
}

void MailPublisher::finish_job(Sender& sender, const Outcome& outcome) {
  const MutexLock lock(mutex_);
  const bool was_cut = is_closing_ && outcome.kind != OutcomeKind::confirmed;
  outcomes_.push_back({sender.job.value().attempt, was_cut ? closed() : outcome});
  sender.job.reset();
  if (outcome.kind == OutcomeKind::unavailable) give_back_queue(outcome);
  has_news_.notify_all();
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
