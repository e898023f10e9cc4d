#include <postrider/saga/local_publisher.hpp>

#include <deque>
#include <utility>

#include "base/mutex.hpp"
#include "core/sagas/saga_decisions.hpp"

namespace postrider {
namespace {

/// Messages are handled one after another, and their timeouts run while they wait.
constexpr std::size_t window = 16;

Outcome outcome_of_handler(const Result<void>& handled) {
  if (handled) return Outcome::confirmed();
  const auto& error = handled.error();
  if (error.disposition == Disposition::retry && error.code != ErrorCode::unavailable) {
    return Outcome::refused(to_string(error.code), error.message);
  }
  return outcome_of(error);
}

class LocalPublisher final : public Publisher {
 public:
  explicit LocalPublisher(LocalHandler handler) : handler_(std::move(handler)) {}

  [[nodiscard]] PublisherTraits traits() const override { return {"local", window}; }

  Result<void> submit(std::span<const Message> messages, Deadline /*deadline*/) override {
    for (const auto& message : messages)
      queue_.emplace_back(message, Deadline::after(message.timeout));
    return {};
  }

  // One message a call, so that a stop waits for one handler at most.
  std::vector<MessageOutcome> poll(Deadline deadline) override {
    if (queue_.empty()) {
      await_wake(deadline);
      return {};
    }
    const auto next = std::move(queue_.front());
    queue_.pop_front();
    if (next.second.passed()) return {not_handled(next.first)};
    const auto handled = core::guarded([&] { return handler_(*next.first.event, next.second); });
    return {{next.first.attempt, outcome_of_handler(handled)}};
  }

  void wake() noexcept override {
    const MutexLock lock(mutex_);
    woken_ = true;
    wakeup_.notify_one();
  }

  std::vector<MessageOutcome> close(Deadline /*deadline*/) override {
    std::vector<MessageOutcome> outcomes;
    for (const auto& waiting : std::exchange(queue_, {}))
      outcomes.push_back(not_handled(waiting.first));
    return outcomes;
  }

 private:
  static MessageOutcome not_handled(const Message& message) {
    return {message.attempt,
            Outcome::unavailable("not_handled", "it timed out while waiting for its turn")};
  }

  void await_wake(Deadline deadline) {
    const MutexLock lock(mutex_);
    while (!std::exchange(woken_, false) && !deadline.passed())
      wakeup_.wait_for(mutex_, deadline.remaining());
  }

  LocalHandler handler_;
  std::deque<std::pair<Message, Deadline>> queue_;
  Mutex mutex_;
  Condition wakeup_;
  bool woken_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

}  // namespace

std::unique_ptr<Publisher> make_local_publisher(LocalHandler handler) {
  return std::make_unique<LocalPublisher>(std::move(handler));
}

}  // namespace postrider
