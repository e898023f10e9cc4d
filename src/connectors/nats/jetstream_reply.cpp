#include "connectors/nats/jetstream_reply.hpp"

#include <cstdint>
#include <string>

#include <nlohmann/json.hpp>

#include "connectors/nats/nats_errors.hpp"

namespace postrider::nats {
namespace {

using Json = nlohmann::json;

/// Null when there is none.
const Json& member(const Json& object, const char* name) {
  static const Json null;
  const auto found = object.find(name);
  return found == object.end() ? null : *found;
}

std::int64_t integer(const Json& object, const char* name) {
  const auto& value = member(object, name);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

std::string_view text(const Json& object, const char* name) {
  const auto& value = member(object, name);
  return value.is_string() ? value.get_ref<const std::string&>() : std::string_view();
}

Json parse(const Packet& reply) {
  return Json::parse(reply.body(), nullptr, /*allow_exceptions=*/false);
}

const broker::ErrorRow& failure_of(const Packet& reply, const Json& document) {
  if (natsMsg_IsNoResponders(reply.native())) return find_error(NATS_NO_RESPONDERS);
  const auto& error = member(document, "error");
  return find_jetstream_error(integer(error, "err_code"), text(error, "description"));
}

/// The stream of an acknowledgement that is, to the letter, {"stream":"NAME","seq":N} with N > 0;
/// else nothing. Parsing these as JSON would take as long as sending the message.
std::string_view stream_of_plain_ack(std::string_view body) {
  const auto skip = [&](std::string_view start) {
    const bool there = body.starts_with(start);
    if (there) body.remove_prefix(start.size());
    return there;
  };
  if (!skip(R"({"stream":")")) return {};
  const auto name = body.substr(0, body.find('"'));
  skip(name);
  if (!skip(R"(", "seq":)") && !skip(R"(","seq":)")) return {};  // before and since server 2.10
  const auto number = body.substr(0, body.find_first_not_of("0123456789"));
  skip(number);
  return body == "}" && !number.empty() && number.front() != '0' ? name : std::string_view();
}

}  // namespace

Outcome outcome_of_ack(const Packet& reply, std::string_view stream) {
  const auto is_expected = [&](std::string_view name) {
    return !name.empty() && (stream.empty() || name == stream);
  };
  if (is_expected(stream_of_plain_ack(reply.body()))) return Outcome::confirmed();
  const auto ack = parse(reply);
  // A cluster answers a duplicate with sequence 0 while the original is not yet stored.
  const bool stored = !ack.contains("error") && integer(ack, "seq") > 0;
  if (stored && is_expected(text(ack, "stream"))) return Outcome::confirmed();
  return outcome_of_failure(failure_of(reply, ack));
}

Result<StreamSettings> stream_settings_of(const Packet& reply) {
  const auto document = parse(reply);
  const auto& config = member(document, "config");
  if (!config.is_object()) return failure_of(reply, document).error("nats");
  StreamSettings settings{text(config, "storage") == "memory", {}};
  for (const auto& subject : member(config, "subjects")) {
    if (subject.is_string()) settings.subjects.push_back(subject.get<std::string>());
  }
  return settings;
}

std::string stream_names_request(const std::string& subject) {
  return Json{{"subject", subject}}.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<std::string> first_stream_name(const Packet& reply) {
  const auto document = parse(reply);
  if (!document.is_object() || document.contains("error")) {
    return failure_of(reply, document).error("nats");
  }
  for (const auto& name : member(document, "streams")) {
    if (name.is_string()) return name.get<std::string>();
  }
  return std::string();
}

Result<ConsumerState> consumer_state_of(const Packet& reply) {
  const auto document = parse(reply);
  const auto& config = member(document, "config");
  if (!config.is_object()) return failure_of(reply, document).error("nats");
  const std::chrono::nanoseconds ack_wait(integer(config, "ack_wait"));
  const std::chrono::nanoseconds max_expires(integer(config, "max_expires"));
  const auto& delivered = member(document, "delivered");
  return ConsumerState{.explicit_pull = text(config, "ack_policy") == "explicit" &&
                                        text(config, "deliver_subject").empty(),
                       .headers_only = member(config, "headers_only") == true,
                       .ack_wait = std::chrono::ceil<milliseconds>(ack_wait),
                       .max_deliver = integer(config, "max_deliver"),
                       .max_ack_pending = integer(config, "max_ack_pending"),
                       .ack_pending = integer(document, "num_ack_pending"),
                       .waiting_requests = integer(document, "num_waiting"),
                       .max_batch = integer(config, "max_batch"),
                       .max_expires = std::chrono::floor<milliseconds>(max_expires),
                       .filtered = !text(config, "filter_subject").empty() ||
                                   !member(config, "filter_subjects").empty(),
                       .undelivered = integer(document, "num_pending"),
                       .deliveries = integer(delivered, "consumer_seq"),
                       .last_sequence = integer(delivered, "stream_seq")};
}

std::string pull_request(std::size_t batch, milliseconds expiry) {
  return Json{{"batch", batch}, {"expires", std::chrono::nanoseconds(expiry).count()}}.dump();
}

Result<void> check_pull_status(const Packet& status) {
  const auto code = status.headers()["Status"].substr(0, 3);
  if (code == "404" || code == "408") return {};
  return Error{ErrorCode::unavailable, Disposition::retry,
               "JetStream refused a pull request; check that the consumer exists and has a leader, "
               "and its max_batch, max_expires and max_waiting.",
               "nats", code};
}

}  // namespace postrider::nats
