#include <utility>

#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {
namespace {

class OneAtATime final : public Publisher {
 public:
  explicit OneAtATime(std::unique_ptr<Publisher> inner) : inner_(std::move(inner)) {}

  PublisherTraits traits() const override { return inner_->traits(); }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    for (const auto& message : messages)
      outcomes_.push_back({message.attempt, send(message, deadline)});
    return {};
  }
  std::vector<MessageOutcome> poll(Deadline deadline) override {
    return outcomes_.empty() ? inner_->poll(deadline) : std::exchange(outcomes_, {});
  }
  void wake() noexcept override { inner_->wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override {
    inner_->close(deadline);
    return std::exchange(outcomes_, {});
  }

 private:
  Outcome send(const Message& message, Deadline deadline) {
    if (auto sent = inner_->submit({&message, 1}, deadline); !sent) return outcome_of(sent.error());
    std::vector<MessageOutcome> answers;
    while (answers.empty())
      answers = inner_->poll(Deadline::after(message.timeout));
    return answers.front().outcome;
  }

  std::unique_ptr<Publisher> inner_;
  std::vector<MessageOutcome> outcomes_;
};

}  // namespace

std::unique_ptr<Publisher> one_at_a_time(std::unique_ptr<Publisher> publisher) {
  return std::make_unique<OneAtATime>(std::move(publisher));
}

}  // namespace postrider::scenarios
