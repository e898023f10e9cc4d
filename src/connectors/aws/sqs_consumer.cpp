// One long poll runs at a time. Deletions and extensions of the visibility timeout use a second
// connection, so they do not wait for it.

#include <postrider/consumer/sqs.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "connectors/aws/aws_client.hpp"
#include "connectors/aws/aws_errors.hpp"
#include "connectors/aws/aws_message.hpp"
#include "connectors/aws/aws_wire.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/pull_consumer.hpp"

namespace postrider {
namespace aws {
namespace {

using Json = nlohmann::json;
using std::chrono::seconds;

constexpr std::size_t max_entries = 10;
constexpr seconds long_poll{20};
constexpr seconds answer_timeout{10};
constexpr seconds max_visibility_timeout = std::chrono::hours(12);
constexpr seconds count_interval{30};  // Each request is billed.
constexpr int reports_per_timeout = 4;
constexpr AttemptId receive_id(1);

/// Returns the attributes that have `value_field`.
Headers attributes_of(const Json& message, const char* value_field) {
  Headers headers;
  const auto& attributes = json_field(message, "MessageAttributes");
  if (!attributes.is_object()) return headers;
  for (const auto& attribute : attributes.items()) {
    auto value = json_string(attribute.value(), value_field);
    if (!value.empty()) headers.emplace(attribute.key(), std::move(value));
  }
  return headers;
}

/// Without raw message delivery, SNS wraps body and attributes in a JSON document.
void unwrap_notification(IncomingMessage& message) {
  if (!message.headers.empty() || message.body.find("\"TopicArn\"") == std::string::npos) return;
  const auto notification = parse_json(message.body);
  if (json_string(notification, "Type") != "Notification") return;
  message.headers = attributes_of(notification, "Value");
  message.body = json_string(notification, "Message");
  message.topic = json_string(notification, "TopicArn");
  // This id also stays the same when SNS sends a notification to the queue twice.
  if (auto id = json_string(notification, "MessageId"); !id.empty())
    message.position = std::move(id);
  if (auto subject = json_string(notification, "Subject"); !subject.empty())
    message.properties["subject"] = std::move(subject);
}

IncomingMessage incoming_message(const Json& received, const Address& queue) {
  const auto& system_attributes = json_field(received, "Attributes");
  IncomingMessage message;
  message.headers = attributes_of(received, "StringValue");
  message.body = json_string(received, "Body");
  message.key = json_string(system_attributes, "MessageGroupId");
  message.redelivered = json_string(system_attributes, "ApproximateReceiveCount") != "1";
  message.topic = queue.name;
  message.position = json_string(received, "MessageId");
  message.properties = {{"broker", "sqs"}, {"message_id", message.position}};
  for (const auto& [name, attribute] : {std::pair{"timestamp", "SentTimestamp"},
                                        {"delivery_count", "ApproximateReceiveCount"},
                                        {"sender_id", "SenderId"},
                                        {"sequence", "SequenceNumber"},
                                        {"deduplication_id", "MessageDeduplicationId"},
                                        {"trace_header", "AWSTraceHeader"}}) {
    if (auto value = json_string(system_attributes, attribute); !value.empty())
      message.properties[name] = std::move(value);
  }
  // Only a FIFO queue orders a group. A standard queue uses it to be fair to tenants.
  if (!queue.is_fifo() && !message.key.empty()) message.properties["tenant"] = message.key;
  for (auto& [name, base64] : attributes_of(received, "BinaryValue"))
    message.properties["header_base64." + name] = std::move(base64);
  unwrap_notification(message);
  decode_content(message.body, message.headers);
  return message;
}

/// Its handles are message ids, because a receipt handle changes when SQS repeats a message.
class QueueReader final : public pull::Subscription {
 public:
  explicit QueueReader(const SqsConsumerOptions& options)
      : visibility_timeout_(options.visibility_timeout), client_(options, 2) {}

  Result<std::string> check(Deadline deadline) { return client_.check_resource(deadline); }

  Result<pull::Fetched> fetch(pull::Demand demand, const Bell& bell,
                              milliseconds patience) override {
    if (demand.messages > 0 && !is_receiving_) {
      if (auto begun = begin_receive(demand.messages); !begun) return begun.error();
    }
    const auto responses = client_.collect(patience, &bell);
    if (responses.empty()) return pull::Fetched{};
    is_receiving_ = false;
    if (!has_succeeded(responses.front())) return error_of(responses.front());
    return read_messages(responses.front().answer.body());
  }

  // SQS delivers a message again if its deletion has failed, and the caller expects duplicates.
  Result<void> acknowledge(const std::vector<pull::Handle>& handles, Deadline deadline) override {
    const auto refused = change("DeleteMessageBatch", handles, std::nullopt, deadline);
    if (!refused) return refused.error();
    for (const auto& handle : handles)
      receipts_.erase(handle);
    return {};
  }

  Result<std::set<pull::Handle>> keep(const std::vector<pull::Handle>& handles,
                                      Deadline deadline) override {
    auto lost = change("ChangeMessageVisibilityBatch", handles, visibility_timeout_, deadline);
    if (!lost) return lost;
    for (const auto& handle : *lost)
      receipts_.erase(handle);
    return lost;
  }

  // A failure only leaves the lag unknown: the credentials need not allow this request.
  Result<std::optional<std::int64_t>> lag(Deadline deadline) override {
    if (!count_at_.passed()) return visible_;
    count_at_ = Deadline::after(count_interval);
    visible_.reset();
    const auto body = client_.call("GetQueueAttributes",
                                   R"("AttributeNames":["ApproximateNumberOfMessages"])", deadline);
    if (!body) return visible_;
    const auto json = parse_json(*body);
    const auto text = json_string(json_field(json, "Attributes"), "ApproximateNumberOfMessages");
    std::int64_t count = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), count).ec == std::errc())
      visible_ = count;
    return visible_;
  }

  // If this fails, the messages become visible after their timeout.
  void leave(Deadline deadline) override {
    if (is_receiving_) (void)fetch({}, Bell(), milliseconds(0));
    client_.disconnect();  // The long poll would take back what is released here.
    std::vector<pull::Handle> held;
    for (const auto& [handle, receipt] : receipts_)
      held.push_back(handle);
    (void)change("ChangeMessageVisibilityBatch", held, seconds(0), deadline);
  }

 private:
  Result<void> begin_receive(std::size_t count) {
    if (auto ready = client_.authenticate(Deadline::after(answer_timeout)); !ready) return ready;
    client_.begin(
        receive_id, "ReceiveMessage",
        fmt::format(R"("MaxNumberOfMessages":{},"WaitTimeSeconds":{},"VisibilityTimeout":{},)"
                    R"("MessageAttributeNames":["All"],"MessageSystemAttributeNames":["All"])",
                    std::min(count, max_entries), long_poll.count(), visibility_timeout_.count()),
        long_poll + answer_timeout);
    is_receiving_ = true;
    return {};
  }

  Result<pull::Fetched> read_messages(const std::string& body) {
    const auto json = parse_json(body);
    if (!json.is_object()) {
      return Error{ErrorCode::protocol, Disposition::retry,
                   "The response of SQS was cut off or is not JSON. Check the endpoint.", "aws",
                   ""};
    }
    pull::Fetched fetched;
    for (const auto& received : json_field(json, "Messages")) {
      const auto id = json_string(received, "MessageId");
      receipts_[id] = json_string(received, "ReceiptHandle");
      fetched.entries.push_back({id, id, incoming_message(received, client_.address())});
    }
    return fetched;
  }

  /// Runs a batch action on all `handles`, and returns those whose receipts SQS has refused.
  Result<std::set<pull::Handle>> change(std::string_view action,
                                        const std::vector<pull::Handle>& handles,
                                        std::optional<seconds> visibility, Deadline deadline) {
    std::set<pull::Handle> refused;
    for (std::size_t first = 0; first < handles.size(); first += max_entries) {
      std::map<std::string, pull::Handle> by_entry;
      auto entries = Json::array();
      for (auto i = first; i < std::min(first + max_entries, handles.size()); ++i) {
        Json entry{{"Id", std::to_string(i)}, {"ReceiptHandle", receipts_.at(handles[i])}};
        if (visibility) entry["VisibilityTimeout"] = visibility->count();
        entries.push_back(std::move(entry));
        by_entry.emplace(std::to_string(i), handles[i]);
      }
      const auto body = client_.call(action, R"("Entries":)" + entries.dump(), deadline);
      if (!body) return body.error();
      const auto json = parse_json(*body);
      for (const auto& failed : json_field(json, "Failed")) {
        const auto found = by_entry.find(json_string(failed, "Id"));
        if (found != by_entry.end() && json_field(failed, "SenderFault") == true) {
          refused.insert(found->second);
        }
      }
    }
    return refused;
  }

  const seconds visibility_timeout_;
  Client client_;
  std::map<pull::Handle, std::string> receipts_;  ///< of the unacknowledged messages
  bool is_receiving_ = false;
  std::optional<std::int64_t> visible_;
  Deadline count_at_ = Deadline::after({});
};

Result<std::unique_ptr<pull::Subscription>> open_queue(const SqsConsumerOptions& options,
                                                       std::size_t /*turn*/) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  auto reader = std::make_unique<QueueReader>(options);
  const auto found = reader->check(Deadline::after(options.connect_timeout + answer_timeout));
  if (!found) return found.error();
  return {std::move(reader)};
}

}  // namespace
}  // namespace aws

std::vector<std::string> validate(const SqsConsumerOptions& options) {
  auto faults = aws::faults_of(options);
  if (const auto address = aws::parse_address(options.url);
      address && address->service != aws::Service::sqs) {
    faults.emplace_back("An SNS topic cannot be consumed. Subscribe a queue to it and name that.");
  }
  const auto timeout = options.visibility_timeout;
  if (timeout.count() < 1 || timeout > aws::max_visibility_timeout) {
    faults.push_back(fmt::format("visibility_timeout is {} s; set it to between 1 s and 12 h.",
                                 timeout.count()));
  }
  return faults;
}

std::unique_ptr<Consumer> make_sqs_consumer(SqsConsumerOptions options) {
  const auto address = aws::parse_address(options.url);
  const ConsumerTraits traits{"sqs",
                              milliseconds(options.visibility_timeout) / aws::reports_per_timeout,
                              "sqs:" + (address ? address->name : "")};
  return pull::make_consumer(traits, std::bind_front(aws::open_queue, std::move(options)));
}

}  // namespace postrider
