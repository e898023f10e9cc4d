// Publishers and consumers that are made anew when a secret file changes.
#include "registry/rotation.hpp"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <postrider/testing/manual_clock.hpp>

namespace postrider::registry {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// What the fakes were asked, each time with the password that they were made with.
struct Journal {
  std::vector<std::string> calls;
  bool answers = true;
};

class LoginPublisher final : public Publisher {
 public:
  LoginPublisher(Journal& journal, std::string password)
      : journal_(&journal), password_(std::move(password)) {}

  [[nodiscard]] PublisherTraits traits() const override { return {}; }
  Result<void> submit(std::span<const Message> messages, Deadline /*deadline*/) override {
    for (const auto& message : messages) {
      journal_->calls.push_back(password_ + " " + std::to_string(message.attempt.value()));
      open_.push_back(message.attempt);
    }
    return {};
  }
  std::vector<MessageOutcome> poll(Deadline /*deadline*/) override {
    return journal_->answers ? end_all(Outcome::confirmed()) : std::vector<MessageOutcome>();
  }
  void wake() noexcept override {}
  std::vector<MessageOutcome> close(Deadline /*deadline*/) override {
    return end_all(Outcome::lost_connection(""));
  }

 private:
  std::vector<MessageOutcome> end_all(const Outcome& outcome) {
    std::vector<MessageOutcome> outcomes;
    for (const auto attempt : std::exchange(open_, {}))
      outcomes.push_back({attempt, outcome});
    return outcomes;
  }

  Journal* journal_;
  std::string password_;
  std::vector<AttemptId> open_;
};

class LoginConsumer final : public Consumer {
 public:
  LoginConsumer(Journal& journal, std::string password)
      : journal_(&journal), password_(std::move(password)) {}

  [[nodiscard]] ConsumerTraits traits() const override { return {}; }
  Result<void> open(std::size_t /*prefetch*/, Deadline /*deadline*/) override { return {}; }
  Result<ConsumerBatch> poll(Room /*room*/, Deadline /*deadline*/) override {
    ConsumerBatch batch;
    batch.messages.emplace_back().tag = {1, 1};
    return batch;
  }
  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline /*deadline*/) override {
    for (const auto& tag : tags)
      journal_->calls.push_back(password_ + " " + std::to_string(tag.connection));
    return {};
  }
  Result<void> report_progress(Deadline /*deadline*/) override { return {}; }
  void close(Deadline /*deadline*/) noexcept override {}
  void wake() noexcept override {}
  void cut() noexcept override {}

 private:
  Journal* journal_;
  std::string password_;
};

class Rotation : public ::testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove(path_); }

  void save(const std::string& password) {
    std::ofstream(path_) << password;
    clock_.advance(std::chrono::seconds(1));
  }

  template <class Interface, class Fake>
  Remake<Interface> remake() {
    return [this]() -> Result<std::unique_ptr<Interface>> {
      std::string password;
      std::ifstream(path_) >> password;
      if (password.empty()) return Error{ErrorCode::config_invalid, Disposition::stop, "", "", ""};
      return std::unique_ptr<Interface>(std::make_unique<Fake>(journal_, password));
    };
  }

  std::unique_ptr<Publisher> publisher() {
    save("a");
    return with_rotation(std::make_unique<LoginPublisher>(journal_, "loaded"), {path_},
                         remake<Publisher, LoginPublisher>(), clock_);
  }

  void submit(Publisher& to, std::uint64_t attempt) const {
    const Message message{AttemptId(attempt), nullptr, {}};
    ASSERT_TRUE(to.submit({&message, 1}, soon_).ok());
  }

  std::string path_ = ::testing::TempDir() + "rotation-" + std::to_string(::getpid());
  Deadline soon_ = Deadline::after(std::chrono::minutes(1));
  testing::ManualClock clock_;
  Journal journal_;
};

TEST_F(Rotation, New_messages_wait_for_those_in_flight_and_leave_with_the_new_password) {
  const auto rotating = publisher();
  submit(*rotating, 1);
  save("bb");
  submit(*rotating, 2);
  EXPECT_THAT(journal_.calls, ElementsAre("a 1"));
  EXPECT_EQ(rotating->poll(soon_).at(0).outcome, Outcome::confirmed());
  EXPECT_EQ(rotating->poll(soon_).at(0).attempt, AttemptId(2));
  save("");
  submit(*rotating, 3);
  EXPECT_THAT(journal_.calls, ElementsAre("a 1", "bb 2", "bb 3"));
}

TEST_F(Rotation, A_publisher_that_gets_no_answer_is_closed_after_five_seconds) {
  const auto rotating = publisher();
  journal_.answers = false;
  submit(*rotating, 1);
  save("bb");
  submit(*rotating, 2);
  EXPECT_THAT(rotating->poll(soon_), IsEmpty());
  clock_.advance(std::chrono::seconds(5));
  EXPECT_EQ(rotating->poll(soon_).at(0).outcome.kind, OutcomeKind::unknown);
  EXPECT_THAT(journal_.calls, ElementsAre("a 1", "bb 2"));

  save("ccc");
  submit(*rotating, 3);
  EXPECT_EQ(rotating->close(soon_).size(), 2U) << "also a message that waits has an outcome";
}

TEST_F(Rotation, A_tag_of_the_earlier_consumer_acknowledges_nothing_on_the_next) {
  save("a");
  const auto rotating =
      with_rotation(std::unique_ptr<Consumer>(std::make_unique<LoginConsumer>(journal_, "loaded")),
                    {path_}, remake<Consumer, LoginConsumer>());
  std::vector<MessageTag> tags;
  for (const auto* const password : {"a", "bb"}) {
    save(password);
    ASSERT_TRUE(rotating->open(1, soon_).ok());
    tags.push_back(rotating->poll({}, soon_)->messages.at(0).tag);
  }
  EXPECT_NE(tags[0], tags[1]);
  ASSERT_TRUE(rotating->acknowledge(tags, soon_).ok());
  EXPECT_THAT(journal_.calls, ElementsAre("bb 1"));
}

}  // namespace
}  // namespace postrider::registry
