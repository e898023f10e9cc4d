// sqs-receiver URL PORT
#include <postrider/consumer/sqs.hpp>

#include "connectors/aws/aws_options.hpp"
#include "features/inbox/receiver_program.hpp"

int main(int /*count*/, char** words) {
  using namespace postrider::testing;
  auto options = aws_options<postrider::SqsConsumerOptions>(words[1], std::stoi(words[2]));
  options.visibility_timeout = std::chrono::seconds(1);
  return run_receiver_program(postrider::make_sqs_consumer(options));
}
