// Messages leave in the order given.

#include <algorithm>

#include "conformance/publisher_builders.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAreArray;

TEST_P(PublisherConformance, Messages_of_one_submit_arrive_in_its_order) {
  const auto events = sendables(std::min<std::size_t>(publisher_->traits().window, 500));
  Sender sender(*publisher_);

  sender.submit(events);
  sender.await_all();

  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(events)));
}

TEST_P(PublisherConformance, Messages_of_several_submits_arrive_in_their_order) {
  const auto events = sendables(std::min<std::size_t>(publisher_->traits().window, 100));
  Sender sender(*publisher_);

  for (const auto& event : events)
    sender.submit({event});
  sender.await_all();

  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(events)));
}

TEST_P(PublisherConformance, Order_holds_over_awaited_windows) {
  const auto events = sendables(2 * std::min<std::size_t>(publisher_->traits().window, 500) + 1);

  expect_all_confirmed(Sender(*publisher_).send(events), events.size());

  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(events)));
}

TEST_P(PublisherConformance, Order_holds_over_close_and_reconnect) {
  const auto events = sendables(4);
  Sender sender(*publisher_);
  sender.send({events[0], events[1]});
  sender.close();

  sender.send({events[2], events[3]});

  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(events)));
}

TEST_P(PublisherConformance, Small_messages_do_not_overtake_large_ones) {
  const auto large = std::min<std::size_t>(1U << 20U, publisher_->traits().most_payload_bytes);
  const std::vector<EventPtr> events = {sendable(std::string(large, 'x')), sendable("1"),
                                        sendable(std::string(300'000, 'y')), sendable("2")};

  expect_all_confirmed(Sender(*publisher_).send(events), events.size());

  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(events)));
}

/// Sends `events` as one run, and returns how many of them are confirmed.
std::size_t send_run(Publisher& publisher, const std::vector<EventPtr>& events, AttemptId attempt) {
  const Message run{
      attempt, events.front(), {}, std::chrono::seconds(30), 1, {events.begin() + 1, events.end()}};
  const auto deadline = Deadline::after(std::chrono::minutes(1));
  EXPECT_TRUE(publisher.submit({&run, 1}, deadline).ok());
  std::vector<MessageOutcome> outcomes;
  while (outcomes.empty() && !deadline.passed())
    outcomes = publisher.poll(deadline);
  EXPECT_EQ(outcomes.size(), 1U);
  if (outcomes.empty() || outcomes[0].outcome.kind != OutcomeKind::confirmed) return 0;
  EXPECT_EQ(outcomes[0].attempt, attempt);
  return 1 + outcomes[0].outcome.followers;
}

// A publisher may cut a run anywhere, but one that declares runs has to make use of them.
TEST_P(PublisherConformance, A_run_arrives_in_order_and_ends_at_a_refusal) {
  const auto traits = publisher_->traits();
  if (!traits.takes_runs || traits.window < 20) return;
  std::vector<EventPtr> arrived;
  std::uint64_t attempt = 0;
  for (int runs = 0; arrived.size() < 20; ++runs) {
    ASSERT_LT(runs, 2);
    const auto events = sendables(20);
    const auto confirmed = send_run(*publisher_, events, AttemptId(++attempt));
    arrived.insert(arrived.end(), events.begin(),
                   std::next(events.begin(), std::ptrdiff_t(confirmed)));
  }
  EXPECT_THAT(ids_of(harness_->received()), ElementsAreArray(ids_of(arrived)));

  // The first payload is refused by the publisher itself, and the second by many a broker.
  for (const auto bytes : {traits.most_payload_bytes + 1, std::size_t{3} << 20U}) {
    auto events = sendables(20);
    events[10] = sendable(std::string(bytes, 'x'));
    const auto before = harness_->received().size();

    const auto confirmed = send_run(*publisher_, events, AttemptId(++attempt));

    auto received = ids_of(harness_->received());
    received.erase(received.begin(), std::next(received.begin(), std::ptrdiff_t(before)));
    ASSERT_LE(received.size(), bytes > traits.most_payload_bytes ? 10U : 20U);
    EXPECT_LE(confirmed, received.size());
    events.resize(received.size());
    EXPECT_THAT(received, ElementsAreArray(ids_of(events)));
  }
}

}  // namespace
}  // namespace postrider::testing
