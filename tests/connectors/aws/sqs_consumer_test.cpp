// The consumer against moto.

#include <gmock/gmock.h>

#include <postrider/consumer/sqs.hpp>
#include <postrider/publisher/aws.hpp>

#include "connectors/aws/aws_options.hpp"
#include "connectors/aws/aws_server.hpp"
#include "features/inbox/consumer_suite.hpp"

namespace postrider::testing {
namespace {

class SqsQueue final : public ConsumerHarness {
 public:
  SqsQueue(AwsServer& server, bool fifo) : port_(server.port()), url_(server.create("sqs", fifo)) {}

  std::unique_ptr<Publisher> publisher() override {
    return make_aws_publisher(aws_options<AwsOptions>(url_, port_));
  }
  std::unique_ptr<Consumer> consumer() override {
    auto options = aws_options<SqsConsumerOptions>(url_, port_);
    options.visibility_timeout = std::chrono::seconds(1);
    return make_sqs_consumer(options);
  }
  std::vector<std::string> program() override {
    return {POSTRIDER_TEST_BIN_DIR "/sqs-receiver", url_, std::to_string(port_)};
  }

 private:
  int port_;
  std::string url_;
};

/// A FIFO queue withholds an aggregate's next messages while earlier ones are unacknowledged, which
/// two tests need. They get a standard queue, whose order moto happens to keep.
std::unique_ptr<ConsumerHarness> make_sqs_queue() {
  auto* const server = AwsServer::shared();
  if (server == nullptr) return nullptr;
  const std::string test = ::testing::UnitTest::GetInstance()->current_test_info()->name();
  return std::make_unique<SqsQueue>(*server,
                                    !test.starts_with("F164") && !test.starts_with("F159"));
}

INSTANTIATE_TEST_SUITE_P(Sqs, ConsumerConformance,
                         ::testing::Values(ConsumerBackend{"moto", make_sqs_queue}),
                         ::testing::PrintToStringParamName());

TEST(SqsConsumer, A_missing_queue_and_a_topic_are_for_an_operator_to_correct) {
  auto* const server = AwsServer::shared();
  if (server == nullptr) return;
  for (const auto& [url, code] :
       {std::pair("sqs://eu-west-1/123456789012/no", ErrorCode::not_found),
        std::pair("sns://eu-west-1/123456789012/no", ErrorCode::config_invalid)}) {
    const auto opened = make_sqs_consumer(aws_options<SqsConsumerOptions>(url, server->port()))
                            ->open(1, Deadline::after(std::chrono::minutes(1)));

    ASSERT_FALSE(opened.ok());
    EXPECT_EQ(opened.error().code, code);
    EXPECT_EQ(opened.error().disposition, Disposition::stop);
  }
}

}  // namespace
}  // namespace postrider::testing
