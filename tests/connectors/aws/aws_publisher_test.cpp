// The publisher against moto: the conformance suite, and what is particular to SQS and SNS.

#include <postrider/publisher/aws.hpp>

#include "conformance/publisher_builders.hpp"
#include "connectors/aws/aws_options.hpp"
#include "connectors/aws/aws_server.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::ElementsAreArray;
using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

class AwsHarness final : public PublisherHarness {
 public:
  AwsHarness(AwsServer& server, const std::string& service, bool fifo)
      : server_(server), url_(server.create(service, fifo)), proxy_(server.port()) {}

  std::unique_ptr<Publisher> open_publisher() override {
    auto options = aws_options<AwsOptions>(url_, proxy_.port());
    options.connections = 2;  // The suite fills whole windows, and moto is slow.
    return make_aws_publisher(options);
  }
  std::vector<Received> received() override { return server_.received(url_); }
  bool take_down() override { return tell("leave") && tell("both reset"); }
  bool bring_up() override { return tell("return"); }
  bool freeze() override { return tell("down hold"); }
  bool thaw() override { return tell("down release"); }

 private:
  bool tell(const std::string& command) {
    proxy_.tell(command);
    return true;
  }

  AwsServer& server_;
  std::string url_;
  ChaosProxy proxy_;
};

PublisherCase aws_case(const std::string& service, bool fifo) {
  return {service + (fifo ? "_fifo" : "_standard"), [=]() -> std::unique_ptr<PublisherHarness> {
            auto* const server = AwsServer::shared();
            if (server == nullptr) return nullptr;
            return std::make_unique<AwsHarness>(*server, service, fifo);
          }};
}

INSTANTIATE_TEST_SUITE_P(Aws, PublisherConformance,
                         ::testing::Values(aws_case("sqs", true), aws_case("sqs", false),
                                           aws_case("sns", true), aws_case("sns", false)),
                         case_name);

/// A FIFO queue or topic.
class AwsService : public ::testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    server_ = AwsServer::shared();
    if (server_ == nullptr) return;
    options_ = aws_options<AwsOptions>(server_->create(GetParam(), true), server_->port());
  }

  std::vector<Outcome> send(const std::vector<EventPtr>& events) {
    return Sender(*make_aws_publisher(options_)).try_send(events);
  }
  Json stored() {
    return server_->control("messages",
                            {{"name", options_.url.substr(options_.url.rfind('/') + 1)}});
  }
  std::vector<int> batch_sizes() {
    std::vector<int> sizes;
    for (const auto& request : server_->control("requests", Json::object()))
      sizes.push_back(request["entries"].get<int>());
    return sizes;
  }
  void answer_next(int status, const std::string& body) {
    server_->control("set", {{"scripted", Json::array({Json::array({status, body})})}});
  }
  void fail_next(int status, const std::string& code) {
    answer_next(status, is_sqs()
                            ? R"({"__type":"com.amazonaws.sqs#)" + code + R"(","message":"c4n4ry"})"
                            : "<Error><Code>" + code + "</Code><Message>c4n4ry</Message></Error>");
  }
  [[nodiscard]] static bool is_sqs() { return GetParam() == "sqs"; }

  AwsServer* server_ = nullptr;
  AwsOptions options_;
};

INSTANTIATE_TEST_SUITE_P(Aws, AwsService, ::testing::Values("sqs", "sns"),
                         [](const auto& service) { return service.param; });

EventPtr of_aggregate(std::optional<Aggregate> aggregate) {
  auto event = *sendable();
  event.aggregate = std::move(aggregate);
  return std::make_shared<const Event>(event);
}

TEST_P(AwsService, Messages_leave_in_batches_of_ten_and_large_ones_alone) {
  auto events = sendables(23);
  events.push_back(sendable(std::string(300'000, 'x')));
  events.push_back(sendable());

  expect_all_confirmed(send(events), events.size());

  EXPECT_THAT(batch_sizes(), ElementsAre(10, 10, 3, 1, 1));
  EXPECT_THAT(ids_of(server_->received(options_.url)), ElementsAreArray(ids_of(events)));
}

TEST_P(AwsService, The_group_is_the_aggregate_and_the_deduplication_id_is_that_of_the_event) {
  const std::vector events{of_aggregate(Aggregate{"order", "7"}),
                           of_aggregate(Aggregate{"user", "Zoë Smith"}), of_aggregate({})};

  expect_all_confirmed(send(events), 3);

  const auto messages = stored();
  EXPECT_EQ(messages[0]["group"], "order/7");
  EXPECT_THAT(messages[1]["group"].get<std::string>(),
              ::testing::MatchesRegex("sha256:[0-9a-f]{64}"));
  EXPECT_EQ(messages[2]["group"], ids_of(events)[2]);
  EXPECT_EQ(messages[0]["deduplication_id"], ids_of(events)[0]);
}

TEST_P(AwsService, A_message_that_an_operator_sends_again_is_no_duplicate) {
  const auto publisher = make_aws_publisher(options_);
  const auto event = sendable();

  for (const int generation : {1, 1, 2}) {
    const Message message{AttemptId(1), event, DispatchId(), std::chrono::minutes(1), generation};
    ASSERT_TRUE(publisher->submit({&message, 1}, soon()).ok());
    ASSERT_EQ(publisher->poll(soon()).at(0).outcome, Outcome::confirmed());
  }

  EXPECT_EQ(stored().size(), 2U);
}

TEST_P(AwsService, Headers_that_are_no_attributes_arrive_and_cannot_forge_the_encoding) {
  auto event = *sendable("not base64");
  event.headers = {{"AWS.x", "1"},
                   {"a..b", "2"},
                   {"postrider-encoding", "base64"},
                   {"nul", std::string(1, '\0')}};
  for (int i = 0; i < 12; ++i)
    event.headers["h" + std::to_string(10 + i)] = "v";

  expect_all_confirmed(send({std::make_shared<const Event>(event)}), 1);

  const auto received = server_->received(options_.url).at(0);
  EXPECT_EQ(received.payload, "not base64");
  EXPECT_THAT(received.headers, ::testing::IsSupersetOf(event.headers));
  EXPECT_THAT(stored()[0]["attributes"].get<std::vector<std::string>>(),
              ::testing::UnorderedElementsAre("postrider-id", "postrider-type", "content-type",
                                              "postrider-aggregate-type", "postrider-aggregate-id",
                                              "h10", "h11", "h12", "h13", "postrider-headers"));
}

TEST_P(AwsService, Binary_bytes_that_are_too_large_once_encoded_are_rejected_unsent) {
  EXPECT_THAT(kinds_of(send({sendable(std::string(800'000, '\0'))})),
              ElementsAre(OutcomeKind::rejected));
  EXPECT_THAT(batch_sizes(), ElementsAre());
}

TEST_P(AwsService, A_batch_that_is_refused_as_a_whole_fails_only_the_message_at_fault) {
  server_->control("set", {{"max_bytes", 2000}});
  const std::vector events{sendable(), sendable(std::string(3000, 'x')), sendable()};

  EXPECT_THAT(kinds_of(send(events)),
              ElementsAre(OutcomeKind::confirmed, OutcomeKind::rejected, OutcomeKind::confirmed));

  EXPECT_THAT(ids_of(server_->received(options_.url)),
              ElementsAreArray(ids_of({events[0], events[2]})));
}

TEST_P(AwsService, Each_entry_of_a_batch_has_its_own_outcome) {
  const auto failed = [](const std::string& id, const std::string& code, const std::string& fault) {
    return is_sqs() ? R"({"Id":")" + id + R"(","Message":"c4n4ry","Code":")" + code +
                          R"(","SenderFault":)" + fault + "}"
                    : "<member><Id>" + id + "</Id><Message>c4n4ry</Message><Code>" + code +
                          "</Code><SenderFault>" + fault + "</SenderFault></member>";
  };
  const std::string comma = is_sqs() ? "," : "";
  const auto failures = failed("0", "Novel", "true") + comma + failed("2", "Novel", "false") +
                        comma + failed("3", "KMS.ThrottlingException", "true") + comma +
                        failed("9", "Novel", "true");
  answer_next(200, is_sqs() ? R"({"Successful":[{"Id":"1"}],"Failed":[)" + failures + "]}"
                            : "<Successful><member><Id>1</Id></member></Successful><Failed>" +
                                  failures + "</Failed>");

  const auto outcomes = send(sendables(5));

  EXPECT_THAT(kinds_of(outcomes),
              ElementsAre(OutcomeKind::rejected, OutcomeKind::confirmed, OutcomeKind::unknown,
                          OutcomeKind::throttled, OutcomeKind::unknown));
  EXPECT_THAT(outcomes[0].detail, Not(HasSubstr("c4n4ry")));
  EXPECT_EQ(outcomes[0].excerpt, "c4n4ry");
}

TEST_P(AwsService, Only_the_entries_that_a_response_without_failures_names_are_confirmed) {
  answer_next(200, is_sqs() ? R"({"Successful":[{"MessageId":"1","Id":"2"},{"Id":"0"}]})"
                            : "<Successful><member><MessageId>1</MessageId><Id>2</Id></member>"
                              "<member><Id>0</Id></member></Successful><Failed/>");

  EXPECT_THAT(kinds_of(send(sendables(3))),
              ElementsAre(OutcomeKind::confirmed, OutcomeKind::unknown, OutcomeKind::confirmed));
}

TEST_P(AwsService, An_error_of_the_request_is_the_outcome_of_its_messages) {
  using enum OutcomeKind;
  const std::vector<std::tuple<int, std::string, OutcomeKind, std::string>> table{
      {400, "RequestThrottled", throttled, "throttled"},
      {403, "ThrottlingException", throttled, "throttled"},
      {429, "", throttled, "throttled"},
      {400, "KmsDisabled", unavailable, "permission_denied"},
      {403, "AuthorizationError", unavailable, "permission_denied"},
      {400, "ExpiredTokenException", unavailable, "auth_failed"},
      {400, "AWS.SimpleQueueService.NonExistentQueue", unavailable, "not_found"},
      {400, "c4n4ry is no code", unavailable, "protocol"},
      {500, "InternalError", unknown, "server_error"},
      {503, "ServiceUnavailable", unknown, "server_error"},
      {200, "", unknown, "protocol_error"}};
  for (const auto& [status, code, kind, reason] : table) {
    fail_next(status, code);

    const auto outcomes = send(sendables(2));

    EXPECT_THAT(kinds_of(outcomes), Each(kind)) << status << " " << code;
    EXPECT_EQ(outcomes[1].code, reason) << code;
    EXPECT_EQ(outcomes[1].connection_lost, status >= 500) << code;
    EXPECT_THAT(outcomes[1].detail, Not(HasSubstr("c4n4ry")));
  }
}

TEST_P(AwsService, A_parameter_that_all_messages_share_is_no_fault_of_a_message) {
  const std::string text = "It needs ContentBasedDeduplication or a MessageDeduplicationId.";
  answer_next(400, is_sqs() ? R"({"__type":"InvalidParameterValue","message":")" + text + R"("})"
                            : "<Code>InvalidParameter</Code><Message>" + text + "</Message>");

  EXPECT_THAT(kinds_of(send(sendables(2))), Each(OutcomeKind::unavailable));
}

TEST_P(AwsService, An_internal_error_for_every_entry_is_an_outage) {
  answer_next(200, is_sqs()
                       ? R"({"Failed":[{"Id":"0","Code":"InternalError"}]})"
                       : "<Failed><member><Id>0</Id><Code>InternalError</Code></member></Failed>");

  EXPECT_TRUE(send({sendable()}).at(0).connection_lost);
}

TEST_P(AwsService, Throttling_gives_back_the_messages_that_have_not_left) {
  fail_next(400, "Throttled");

  EXPECT_THAT(kinds_of(send(sendables(25))), Each(OutcomeKind::throttled));

  EXPECT_THAT(batch_sizes(), ElementsAre(10));
}

TEST_P(AwsService, A_wrong_secret_is_an_outage_and_nothing_arrives) {
  options_.environment = [known = options_.environment](std::string_view name) {
    return name == "AWS_SECRET_ACCESS_KEY" ? std::optional<std::string>("wrong") : known(name);
  };

  const auto outcome = send({sendable()}).at(0);

  EXPECT_EQ(outcome.kind, OutcomeKind::unavailable);
  EXPECT_THAT(outcome.detail, HasSubstr("SignatureDoesNotMatch"));
  EXPECT_TRUE(stored().empty());
}

}  // namespace
}  // namespace postrider::testing
