#include "connectors/aws/aws_batch.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "connectors/aws/aws_errors.hpp"
#include "connectors/aws/aws_wire.hpp"

namespace postrider::aws {
namespace {

void append_sqs_entry(std::string& json, std::size_t position, const Entry& entry) {
  const auto append_field = [&](std::string_view start, const std::string& value) {
    if (value.empty()) return;
    json += start;
    append_json_string(json, value);
  };
  json += position == 0 ? "{" : ",{";
  append_field(R"("Id":)", std::to_string(position));
  append_field(R"(,"MessageBody":)", entry.content.body);
  append_field(R"(,"MessageGroupId":)", entry.group_id);
  append_field(R"(,"MessageDeduplicationId":)", entry.deduplication_id);
  json += R"(,"MessageAttributes":{)";
  for (const auto& [name, value] : entry.content.attributes) {
    append_field(json.back() == '{' ? "" : ",", name);
    append_field(R"(:{"DataType":"String","StringValue":)", value);
    json += '}';
  }
  json += "}}";
}

void append_sns_entry(std::string& form, std::size_t position, const Entry& entry) {
  const auto prefix = fmt::format("PublishBatchRequestEntries.member.{}.", position + 1);
  const auto append_field = [&](const std::string& name, std::string_view value) {
    if (!value.empty()) append_form_field(form, prefix + name, value);
  };
  append_field("Id", std::to_string(position));
  append_field("Message", entry.content.body);
  append_field("MessageGroupId", entry.group_id);
  append_field("MessageDeduplicationId", entry.deduplication_id);
  int number = 0;
  for (const auto& [name, value] : entry.content.attributes) {
    const auto attribute = fmt::format("MessageAttributes.entry.{}.", ++number);
    append_field(attribute + "Name", name);
    append_field(attribute + "Value.DataType", "String");
    append_field(attribute + "Value.StringValue", value);
  }
}

/// Collects what a response says about the entries of a batch.
class EntryResults {
 public:
  explicit EntryResults(std::size_t count) : outcomes_(count) {}

  void succeeded(std::string_view id) { set(id, Outcome::confirmed()); }
  void failed(std::string_view id, std::string_view code, bool sender_fault,
              std::string_view message) {
    auto outcome = outcome_of_failed_entry(code, sender_fault, message);
    outcome.excerpt = message.substr(0, max_excerpt_bytes);
    set(id, std::move(outcome));
  }

  [[nodiscard]] std::vector<Outcome> take() {
    std::vector<Outcome> all;
    all.reserve(outcomes_.size());
    for (auto& outcome : outcomes_) {
      all.push_back(outcome
                        ? std::move(*outcome)
                        : Outcome::answered_unknown(
                              "protocol_error",
                              "The response does not mention the message. Check the endpoint."));
    }
    // An internal error for every entry says as much as one for the whole request.
    if (std::ranges::all_of(all, [](const Outcome& one) { return one.code == "server_error"; })) {
      for (auto& outcome : all)
        outcome.connection_lost = true;
    }
    return all;
  }

 private:
  void set(std::string_view id, Outcome outcome) {
    if (id.size() != 1) return;
    const auto position = static_cast<std::size_t>(id.front() - '0');
    if (position < outcomes_.size()) outcomes_[position] = std::move(outcome);
  }

  std::vector<std::optional<Outcome>> outcomes_;
};

/// Reads the usual response, which is compact and has no failed entry, at a small part of the cost
/// of a JSON parser. Returns false for any other. Each failed entry has a field "Code".
bool read_plain_sqs_success(std::string_view body, EntryResults& results) {
  constexpr std::string_view id_field = R"("Id":")";
  if (!body.ends_with('}') || body.find(R"("Successful":[{)") == body.npos ||
      body.find(R"("Code")") != body.npos || body.find(id_field) == body.npos) {
    return false;
  }
  for (auto at = body.find(id_field); at != body.npos; at = body.find(id_field)) {
    body.remove_prefix(at + id_field.size());
    results.succeeded(body.substr(0, body.find('"')));
  }
  return true;
}

void read_sqs_results(std::string_view body, EntryResults& results) {
  if (read_plain_sqs_success(body, results)) return;
  const auto json = parse_json(body);
  for (const auto& entry : json_field(json, "Successful"))
    results.succeeded(json_string(entry, "Id"));
  for (const auto& entry : json_field(json, "Failed")) {
    results.failed(json_string(entry, "Id"), json_string(entry, "Code"),
                   json_field(entry, "SenderFault") == true, json_string(entry, "Message"));
  }
}

void read_sns_results(std::string_view body, EntryResults& results) {
  for (const auto entry : xml_elements(xml_element(body, "Successful"), "member"))
    results.succeeded(xml_element(entry, "Id"));
  for (const auto entry : xml_elements(xml_element(body, "Failed"), "member")) {
    results.failed(xml_element(entry, "Id"), xml_element(entry, "Code"),
                   xml_element(entry, "SenderFault") == "true", xml_element(entry, "Message"));
  }
}

}  // namespace

std::string_view batch_action(Service service) noexcept {
  return service == Service::sqs ? "SendMessageBatch" : "PublishBatch";
}

std::string batch_parameters(Service service, std::span<const Entry* const> entries) {
  const bool is_sqs = service == Service::sqs;
  std::string parameters = is_sqs ? R"("Entries":[)" : "";
  for (std::size_t position = 0; position < entries.size(); ++position)
    (is_sqs ? append_sqs_entry : append_sns_entry)(parameters, position, *entries[position]);
  if (is_sqs) parameters += ']';
  return parameters;
}

std::vector<Outcome> batch_outcomes(Service service, std::string_view body, std::size_t count) {
  EntryResults results(count);
  (service == Service::sqs ? read_sqs_results : read_sns_results)(body, results);
  return results.take();
}

}  // namespace postrider::aws
