#include "connectors/brokers/broker_faults.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <set>

namespace postrider::testing {

std::vector<std::string> OwningSender::results(const std::vector<EventPtr>& events) {
  std::vector<std::string> texts;
  for (const auto& outcome : try_send(events)) {
    EXPECT_EQ(outcome.detail.find(BrokerHarness::password), std::string::npos);
    texts.emplace_back(to_string(outcome.kind));
    if (!outcome.code.empty()) texts.back() += " " + outcome.code;
  }
  return texts;
}

ScriptedPeer::ScriptedPeer(std::vector<std::string> script)
    : listener_(listen_on_loopback(port_)), thread_([this, texts = std::move(script)] {
        const int client = ::accept(listener_, nullptr, nullptr);
        std::array<char, 4096> ignored{};
        for (const auto& text : texts) {
          ::send(client, text.data(), text.size(), MSG_NOSIGNAL);
          ::recv(client, ignored.data(), ignored.size(), 0);
        }
        ::close(client);
      }) {}

ScriptedPeer::~ScriptedPeer() {
  ::shutdown(listener_, SHUT_RDWR);
  thread_.join();
  ::close(listener_);
}

EventPtr event_with(const std::function<void(Event&)>& change) {
  auto event = std::make_shared<Event>(*sendable());
  change(*event);
  return event;
}

void BrokerFaults::SetUp() {
  broker_ = GetParam().make();
  if (broker_) sender_.emplace(broker_->open_publisher());
}

void BrokerFaults::await_received(std::size_t count) {
  EXPECT_TRUE(comes_true([&] {
    sender_->poll(Deadline::after(milliseconds(0)));
    return broker_->received().size() >= count;
  }));
}

namespace {

using ::testing::AnyOf;
using ::testing::Each;
using ::testing::IsEmpty;
using ::testing::StartsWith;

constexpr milliseconds briefly{200};
constexpr milliseconds long_enough{60'000};

std::vector<std::string> first_occurrences(const std::vector<Received>& received) {
  auto ids = ids_of(received);
  std::set<std::string> seen;
  std::erase_if(ids, [&](const std::string& id) { return !seen.insert(id).second; });
  return ids;
}

TEST_P(BrokerFaults, F67_a_lost_acknowledgement_is_unknown_and_closes_the_connection) {
  const auto events = sendables(2);
  ASSERT_EQ(sender_->result(events[0]), "confirmed");
  broker_->proxy().tell("down drop");
  sender_->set_timeout(briefly);

  EXPECT_EQ(sender_->result(events[1]), "unknown timeout");

  EXPECT_TRUE(comes_true([&] { return std::stoi(broker_->proxy().tell("connections")) == 0; }));
  broker_->proxy().tell("down pass");
  sender_->set_timeout(long_enough);
  EXPECT_EQ(sender_->result(events[1]), "confirmed");
  EXPECT_EQ(first_occurrences(broker_->received()), ids_of(events));
}

TEST_P(BrokerFaults, F67_a_cut_between_send_and_acknowledgement_is_unknown_at_once) {
  ASSERT_EQ(sender_->result(), "confirmed");
  broker_->freeze();
  const auto attempts = sender_->submit(sendables(3));
  await_received(4);

  broker_->proxy().tell("both reset");
  sender_->await_all();

  for (const auto attempt : attempts)
    EXPECT_TRUE(sender_->outcome_of(attempt).connection_lost);
}

TEST_P(BrokerFaults, F68_a_late_acknowledgement_does_not_confirm_the_next_message) {
  ASSERT_EQ(sender_->result(), "confirmed");
  broker_->freeze();
  sender_->submit({sendable("keeps the connection in use")});
  sender_->set_timeout(briefly);
  const auto late = sender_->submit({sendable()}).at(0);
  await_received(3);
  while (sender_->in_flight() > 1)
    sender_->poll(soon());
  broker_->delete_destination();
  sender_->set_timeout(long_enough);
  const auto next = sender_->submit({sendable()}).at(0);

  broker_->thaw();
  sender_->await_all();

  EXPECT_EQ(sender_->outcome_of(late).code, "timeout");
  EXPECT_EQ(to_string(sender_->outcome_of(next).kind), "unavailable");
}

TEST_P(BrokerFaults, F70_a_cut_in_the_middle_of_a_frame_is_unknown_in_either_direction) {
  for (const auto* cut : {"up cut-after 30", "down cut-after 10"}) {
    broker_->proxy().tell("both pass");
    ASSERT_EQ(sender_->result(), "confirmed");
    broker_->proxy().tell(cut);

    EXPECT_EQ(sender_->result(), "unknown connection_lost") << cut;
  }
}

TEST_P(BrokerFaults, F70_a_server_that_greets_with_garbage_is_an_outage) {
  for (const auto& garbage :
       std::vector<std::string>{"HTTP/1.1 400 Bad Request\r\n\r\n", "INFO {\"max_payload\":\r\n",
                                "$99999999999999999999\r\n", std::string(10'000, '\xff')}) {
    const ScriptedPeer peer({garbage});

    EXPECT_THAT(OwningSender(broker_->open_publisher_at(peer.port(), briefly)).result(),
                StartsWith("unavailable"));
  }
}

TEST_P(BrokerFaults, F71_a_black_hole_ends_connecting_by_its_own_timeout) {
  broker_->proxy().tell("both black-hole");
  const auto publisher = broker_->open_publisher_at(broker_->proxy().port(), briefly);
  const auto deadline = Deadline::after(long_enough);

  const auto submitted = publisher->submit({{{AttemptId(1), sendable(), {}, briefly}}}, deadline);

  ASSERT_FALSE(submitted.ok());
  EXPECT_EQ(submitted.error().disposition, Disposition::retry);
  EXPECT_FALSE(deadline.passed());
}

TEST_P(BrokerFaults, F71_F72_a_broker_that_stops_reading_holds_no_message_for_ever) {
  OwningSender sender(broker_->open_publisher_at(broker_->proxy().port(), milliseconds(1000)));
  ASSERT_TRUE(comes_true([&] { return sender.result() == "confirmed"; }));
  broker_->proxy().tell("both black-hole");
  sender.set_timeout(briefly);
  const std::vector beyond_socket_buffers(32, sendable(std::string(1U << 20U, 'x')));

  EXPECT_THAT(sender.results(beyond_socket_buffers),
              Each(AnyOf(StartsWith("unknown"), StartsWith("unavailable"))));
}

TEST_P(BrokerFaults, F76_a_permission_revoked_while_connected_is_a_named_outage) {
  ASSERT_EQ(sender_->result(), "confirmed");

  broker_->forbid_publishing();

  EXPECT_EQ(sender_->result(), "unavailable permission_denied");
}

TEST_P(BrokerFaults, A_missing_destination_is_an_outage_until_it_is_created) {
  broker_->delete_destination();
  EXPECT_THAT(sender_->results(sendables(2)),
              Each(::testing::MatchesRegex("unavailable .*_missing")));

  broker_->create_destination();

  EXPECT_THAT(broker_->received(), IsEmpty());
  EXPECT_EQ(sender_->result(), "confirmed");
}

}  // namespace
}  // namespace postrider::testing
