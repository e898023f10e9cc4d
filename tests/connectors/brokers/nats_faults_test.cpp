#include "connectors/brokers/broker_faults.hpp"
#include "connectors/brokers/nats_harness.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

INSTANTIATE_TEST_SUITE_P(Nats, BrokerFaults,
                         ::testing::Values(BrokerCase{"nats", harness_maker<NatsHarness>()}),
                         ::testing::PrintToStringParamName());

class NatsFaults : public BrokerTest<NatsHarness> {
 protected:
  OwningSender sender() { return OwningSender(broker_->open_publisher()); }
};

TEST_F(NatsFaults, F69_repeated_acknowledgements_give_one_outcome) {
  broker_->delete_destination();
  const std::string ack = R"({"stream":"events","seq":1})";
  const auto responder = broker_->server.respond("events.>", {ack, ack, ack});

  expect_all_confirmed(sender().send(sendables(50)), 50);
}

TEST_F(NatsFaults, A_stream_in_memory_gets_nothing_unless_the_route_allows_the_loss) {
  broker_->recreate(R"(,"storage":"memory")");
  EXPECT_EQ(sender().result(), "unavailable config_invalid");
  EXPECT_THAT(broker_->received(), IsEmpty());

  broker_->options.allow_loss = true;

  EXPECT_EQ(sender().result(), "confirmed");
}

TEST_F(NatsFaults, A_later_stream_in_memory_stops_the_route_until_it_is_on_disk) {
  broker_->options.stream = "";
  broker_->options.subject = "{type}";
  const auto to = [](const char* subject) {
    return event_with([&](Event& event) { event.type = subject; });
  };
  auto relay = sender();
  ASSERT_EQ(relay.result(to("events.a")), "confirmed");
  ASSERT_EQ(relay.result(to("later.a")), "unavailable stream_missing");

  broker_->server.add_stream("later", R"(,"storage":"memory")");

  EXPECT_THAT(relay.results({to("events.a"), to("later.a"), to("events.b")}),
              ElementsAre("confirmed", "unavailable config_invalid", "unavailable config_invalid"));
  broker_->server.api("STREAM.DELETE.later");
  broker_->server.add_stream("later");
  EXPECT_TRUE(comes_true([&] { return relay.result(to("later.a")) == "confirmed"; }));
}

TEST_F(NatsFaults, A_user_who_may_not_see_the_stream_can_publish) {
  broker_->forbid("$JS.API.>");

  expect_all_confirmed(sender().send(sendables(50)), 50);
}

TEST_F(NatsFaults, F73_a_refusal_in_a_window_concerns_that_message_alone) {
  broker_->recreate(R"(,"max_msg_size":1000)");

  EXPECT_THAT(sender().results({sendable(std::string(1001, 'x')), sendable(), sendable()}),
              ElementsAre("rejected limit_exceeded", "confirmed", "confirmed"));
  EXPECT_THAT(broker_->received(), SizeIs(2));
}

TEST_F(NatsFaults, F74_only_a_valid_certificate_is_accepted_and_plain_text_never) {
  TestAuthority trusted(broker_->folder.path(), "trusted");
  TestAuthority stranger(broker_->folder.path(), "stranger");
  broker_->options.ca_file = trusted.ca_file();
  auto relay = sender();
  EXPECT_EQ(relay.result(), "unavailable config_invalid") << "a server without TLS";

  for (const auto& files : {trusted.issue("expired", {{"localhost"}, {}, -7200, -3600}),
                            trusted.issue("other-host", {{"elsewhere.example"}, {}}),
                            stranger.issue("unknown-authority", {{"localhost"}, {}})}) {
    broker_->serve_tls(files);
    EXPECT_EQ(relay.result(), "unavailable config_invalid") << files.certificate_file;
  }

  TestAuthority rotated(broker_->folder.path(), "trusted");
  broker_->serve_tls(rotated.issue("valid", {{"localhost"}, {}}));
  EXPECT_EQ(relay.result(), "confirmed");
}

TEST_F(NatsFaults, F74_a_server_that_demands_our_certificate_gets_it) {
  TestAuthority authority(broker_->folder.path(), "trusted");
  const auto files = authority.issue("both", {{"localhost"}, {}});
  broker_->serve_tls(files, ", verify: true, ca_file: \"" + authority.ca_file() + "\"");
  broker_->options.ca_file = authority.ca_file();
  EXPECT_THAT(sender().result(), StartsWith("unavailable"));

  broker_->options.certificate_file = files.certificate_file;
  broker_->options.key_file = files.key_file;

  EXPECT_EQ(sender().result(), "confirmed");
}

TEST_F(NatsFaults, F91_F92_what_a_full_stream_refused_is_no_duplicate_when_there_is_room) {
  broker_->recreate(R"(,"max_msgs":1,"discard":"new")");
  const auto events = sendables(2);
  EXPECT_THAT(sender().results(events), ElementsAre("confirmed", "unavailable stream_full"));

  broker_->server.api("STREAM.MSG.DELETE.events", R"({"seq":1})");

  EXPECT_EQ(sender().result(events[1]), "confirmed");
  EXPECT_EQ(ids_of(broker_->received()), ids_of({events[1]}));
}

TEST_F(NatsFaults, A_full_subject_concerns_its_own_messages_and_is_no_outage) {
  broker_->recreate(R"(,"max_msgs_per_subject":1,"discard":"new","discard_new_per_subject":true)");
  const auto other = event_with([](Event& event) { event.type = "order.paid"; });

  EXPECT_THAT(sender().results({sendable(), sendable(), other}),
              ElementsAre("confirmed", "refused subject_full", "confirmed"));
}

TEST_F(NatsFaults, Too_many_requests_is_a_pause_and_a_message_that_never_fits_is_rejected) {
  broker_->delete_destination();
  for (const auto& [error, expected] : Headers{
           {R"({"code":429,"err_code":10167})", "throttled throttled"},
           {R"({"err_code":10077,"description":"message to large"})", "rejected limit_exceeded"}}) {
    const auto responder = broker_->server.respond("events.>", {R"({"error":)" + error + "}"});

    EXPECT_EQ(sender().result(), expected);
  }
}

TEST_F(NatsFaults, An_account_without_a_free_connection_is_an_outage_that_names_the_limit) {
  const NatsServer server(
      "no_auth_user: test\nauthorization { timeout: 60 }\n"
      "accounts { shop { limits { max_connections: 1 }, users: [{user: test, password: test}] } "
      "}\n");
  const auto other_client = server.respond("other", {});
  auto options = broker_->options;
  options.url = server.url();

  const auto outcome = OwningSender(make_nats_publisher(options)).try_send(sendables(1)).at(0);

  EXPECT_EQ(outcome.kind, OutcomeKind::unavailable);
  EXPECT_THAT(outcome.detail, ::testing::HasSubstr("max_connections"));
}

TEST_F(NatsFaults, F91_a_stream_other_than_the_expected_one_stores_nothing) {
  broker_->options.stream = "orders";

  EXPECT_EQ(sender().result(), "unavailable wrong_stream");
  EXPECT_THAT(broker_->received(), IsEmpty());
}

TEST_F(NatsFaults, F91_a_silent_subscriber_in_place_of_a_stream_is_a_timeout) {
  broker_->delete_destination();
  const auto responder = broker_->server.respond("events.>", {});
  auto relay = sender();
  relay.set_timeout(milliseconds(200));

  EXPECT_EQ(relay.result(), "unknown timeout");
}

TEST_F(NatsFaults, F91_only_an_acknowledgement_of_the_stream_confirms) {
  broker_->delete_destination();
  for (const auto* reply :
       {"", "+OK", "[1]", R"({"stream":7,"seq":"1"})", R"({"stream":"other","seq":1})",
        R"({"stream":"events","seq":0,"duplicate":true})",
        R"({"stream":"events","seq":1,"error":{"err_code":1}})"}) {
    const auto responder = broker_->server.respond("events.>", {reply});

    EXPECT_EQ(sender().result(), "unknown broker_error") << reply;
  }
}

TEST_F(NatsFaults, F92_a_retry_is_stored_once_and_an_operators_replay_again) {
  const auto event = sendable();
  EXPECT_THAT(sender().results({event, event}), ElementsAre("confirmed", "confirmed"));
  EXPECT_THAT(broker_->received(), SizeIs(1));

  const auto publisher = broker_->open_publisher();
  const Message replay{AttemptId(1), event, {}, std::chrono::minutes(1), 2};
  ASSERT_TRUE(publisher->submit({&replay, 1}, soon()).ok());

  EXPECT_EQ(publisher->poll(soon()).at(0).outcome, Outcome::confirmed());
  EXPECT_EQ(ids_of(broker_->received()), ids_of({event, event}));
}

TEST_F(NatsFaults, F92_two_routes_into_one_stream_are_not_duplicates_of_each_other) {
  const auto event = sendable();
  EXPECT_EQ(sender().result(event), "confirmed");
  broker_->options.subject = "events.audit";

  EXPECT_EQ(sender().result(event), "confirmed");
  EXPECT_THAT(broker_->received(), SizeIs(2));
}

TEST_F(NatsFaults, F92_a_retry_after_the_duplicate_window_is_a_copy_with_the_same_id) {
  broker_->recreate(R"(,"duplicate_window":100000000)");
  const auto event = sendable();

  EXPECT_TRUE(comes_true(
      [&] { return sender().result(event) == "confirmed" && broker_->received().size() > 1; }));
  EXPECT_EQ(ids_of(broker_->received()), ids_of({event, event}));
}

TEST_F(NatsFaults, F93_F118_what_would_break_the_protocol_is_rejected_and_its_neighbours_go) {
  std::vector hostile{sendable(std::string(2U << 20U, 'x'))};  // max_payload counts headers, too
  for (const auto& type : std::vector<std::string>{"a b", "a\r\nPUB x 0", "*", "a.>", "a..b", "a.",
                                                   std::string(5000, 'a')}) {
    hostile.push_back(event_with([&](Event& event) { event.type = type; }));
  }
  for (const auto& header : Headers{{"line", "a\r\nb: c"},
                                    {"nul", std::string(1, '\0')},
                                    {"a:b", "c"},
                                    {"Nats-Rollup", "all"},
                                    {"note", "Nats-Msg-Id: 1"}}) {
    hostile.push_back(event_with([&](Event& event) { event.headers = {header}; }));
  }
  auto relay = sender();

  for (const auto& event : hostile) {
    EXPECT_THAT(relay.results({sendable(), event, sendable()}),
                ElementsAre("confirmed", StartsWith("rejected"), "confirmed"));
  }
  EXPECT_THAT(broker_->received(), SizeIs(2 * hostile.size()));
}

TEST_F(NatsFaults, F93_an_event_cannot_address_the_API_of_JetStream) {
  broker_->options.subject = "{type}";
  const auto attack = event_with([](Event& event) { event.type = "$JS.API.STREAM.DELETE.events"; });

  EXPECT_EQ(sender().result(attack), "rejected invalid_argument");
}

TEST_F(NatsFaults, Formats_reach_the_stream) {
  broker_->server.add_stream("outbox");
  broker_->options.format.kind = MessageFormat::cloudevents;
  EXPECT_EQ(sender().result(), "confirmed");
  broker_->options = {};
  broker_->options.format.kind = MessageFormat::debezium;
  EXPECT_EQ(sender().result(), "confirmed");

  EXPECT_EQ(broker_->received().at(0).headers.at("ce-type"), "order.placed");
  EXPECT_EQ(broker_->server.messages("outbox").at(0).subject, "outbox.event.order");
}

}  // namespace
}  // namespace postrider::testing
