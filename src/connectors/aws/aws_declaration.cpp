// Declares Amazon SQS and SNS to the program.

#include <postrider/consumer/sqs.hpp>
#include <postrider/publisher/aws.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_aws_keys(KeyBinder& keys, AwsOptions& aws) {
  keys.table("aws");
  keys.text("endpoint", aws.endpoint, 4096,
            "A URL that replaces the region's endpoint, as for a VPC endpoint or an emulator.",
            Secrecy::expands);
  keys.text("profile", aws.profile, 255,
            "A profile in the shared AWS configuration files. It takes precedence over credentials "
            "in the environment.");
  keys.boolean("instance_role", aws.instance_role,
               "Whether the role of the EC2 instance is used if there are no other credentials.");
  keys.boolean("fips", aws.fips, "Whether the region's FIPS endpoints are used.");
  keys.integer("connections", aws.connections, 1, AwsOptions::max_connections,
               "The maximum number of concurrent requests, each with up to ten messages.");
  keys.boolean("deduplicate", aws.deduplicate,
               "Whether a FIFO queue or topic drops a repeated message with the same event id.");
  keys.boolean(
      "fair_queue", aws.fair_queue,
      "Whether standard queues and topics also receive the aggregate as the message group.");
  keys.ca_file(aws.ca_file);
  keys.duration("connect_timeout", aws.connect_timeout, 100ms, 10min,
                "The timeout for the DNS lookup, the connection and the TLS handshake together.");
  keys.format(aws.format);
}

#if POSTRIDER_BUILT_AWS
Result<Destination> aws_destination(const std::string& url, const DestinationOptions& given) {
  auto aws = read_keys(bind_aws_keys, given.values);
  aws.url = url;
  aws.window = given.window;
  if (given.job_queue) {
    aws.format = {};
    aws.deduplicate = false;  // The next dispatch of a job is not a duplicate.
  }
  return validated_destination(url, aws, make_aws_publisher);
}

Result<ConsumerSource> sqs_consumer(const std::string& url, const ConsumerOptions& given) {
  SqsConsumerOptions sqs;
  sqs.url = url;
  sqs.ca_file = given.ca_file;
  if (given.takeover_after > 0ms) {
    sqs.visibility_timeout = std::chrono::ceil<std::chrono::seconds>(given.takeover_after);
  }
  if (const auto faults = validate(sqs); !faults.empty()) {
    return invalid_options(redacted(url), faults);
  }
  return ConsumerSource{redacted(url), [sqs] { return make_sqs_consumer(sqs); }};
}

Result<Source> sqs_source(const std::string& url, const SourceOptions& given) {
  ConsumerOptions consumer;
  consumer.ca_file = given.amqp.ca_file;
  const auto found = sqs_consumer(url, consumer);
  if (!found) return found.error();
  return Source{found->shown_url, [make = found->consumer] { return make_task_source(make()); }};
}
#endif

}  // namespace

Declaration declare_aws() {
  Declaration aws;
  aws.build_option = "POSTRIDER_WITH_HTTP";
  aws.keys = describe_keys(bind_aws_keys);
  aws.destination.schemes = {{"sqs", "sqs://…"}, {"sns", "sns://…"}, {"arn", ""}};
  aws.consumer.schemes = {{"sqs", "sqs://…"}, {"arn", ""}};
  aws.task_source.schemes = aws.consumer.schemes;
  aws.uses_aws_credentials = true;
#if POSTRIDER_BUILT_AWS
  aws.destination.make = aws_destination;
  aws.consumer.make = sqs_consumer;
  aws.task_source.make = sqs_source;
#endif
  return aws;
}

}  // namespace postrider::registry
