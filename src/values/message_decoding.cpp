#include "values/message_decoding.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/http_fields.hpp"
#include "base/utf8.hpp"
#include "values/content_type_attribute.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace {

/// Returns the value of the first of `names` that is there, or an empty string.
std::string first_of(const Headers& headers, std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    if (const auto found = headers.find(name); found != headers.end()) return found->second;
  }
  return {};
}

/// Prefers the exact spelling, because the names of Kafka's headers are case-sensitive.
std::string header_in_any_case(const Headers& headers, std::string_view name) {
  if (const auto exact = headers.find(name); exact != headers.end()) return exact->second;
  for (const auto& [other, value] : headers) {
    if (other.size() == name.size() && lower_case(other) == lower_case(name)) return value;
  }
  return {};
}

/// The body of a message, which is parsed when it is first needed.
class JsonBody {
 public:
  explicit JsonBody(const std::string& text) : text_(text) {}

  /// Returns a string or an integer. Other numbers may be rounded, which could make two ids equal.
  std::string at(const std::string& pointer) {
    if (!document_) document_ = nlohmann::json::parse(text_, nullptr, false);
    try {
      const nlohmann::json::json_pointer path(pointer);
      if (!document_->contains(path)) return {};
      const auto& value = document_->at(path);
      if (value.is_string()) return value.get<std::string>();
      return value.is_number_integer() ? value.dump() : std::string();
    } catch (const nlohmann::json::exception&) {
      return {};  // The pointer has an index that no array can have.
    }
  }

 private:
  const std::string& text_;
  std::optional<nlohmann::json> document_;
};

struct CloudEventAttributes {
  std::string id;
  std::string source;
  std::string type;
  std::string partition_key;
};

CloudEventAttributes cloud_event_of(const IncomingMessage& message, std::string_view content_type,
                                    JsonBody& body) {
  for (const std::string prefix : {"ce_", "ce-", "cloudEvents_", "cloudEvents:"}) {
    const auto attribute = [&](const char* name) {
      return header_in_any_case(message.headers, prefix + name);
    };
    if (auto id = attribute("id"); !id.empty())
      return {std::move(id), attribute("source"), attribute("type"), attribute("partitionkey")};
  }
  // The bindings for NATS and for SQS send a structured event without a content type.
  const bool may_be_structured =
      content_type.empty() ? message.body.find("\"specversion\"") != std::string::npos
                           : lower_case(content_type).starts_with("application/cloudevents+json");
  if (!may_be_structured || body.at("/specversion").empty()) return {};
  return {body.at("/id"), body.at("/source"), body.at("/type"), body.at("/partitionkey")};
}

struct PartLocation {
  enum class Kind : std::uint8_t { header, json, property, key, topic, position, none };
  Kind kind = Kind::none;
  std::string name;
};
using PartLocations = std::vector<PartLocation>;

struct ParsedLayout {
  PartLocations id;
  PartLocations type;
  PartLocations key;
};

bool is_json_pointer(const std::string& text) {
  try {
    return !nlohmann::json::json_pointer(text).empty();
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

std::optional<PartLocation> parse_location(std::string_view text) {
  using enum PartLocation::Kind;
  constexpr std::array<std::pair<std::string_view, PartLocation::Kind>, 7> words{
      {{"header:", header},
       {"json:", json},
       {"property:", property},
       {"key", key},
       {"topic", topic},
       {"position", position},
       {"none", none}}};
  for (const auto& [word, kind] : words) {
    if (!text.starts_with(word)) continue;
    std::string name(text.substr(word.size()));
    if (name.empty() == word.ends_with(':') || (kind == json && !is_json_pointer(name))) break;
    return PartLocation{kind, std::move(name)};
  }
  return std::nullopt;
}

Result<void> parse_locations(std::string_view setting, const std::vector<std::string>& texts,
                             PartLocations& locations) {
  using Kind = PartLocation::Kind;
  const bool is_id = setting == "id_from";
  for (const auto& text : texts) {
    auto location = parse_location(text);
    if (!location || (is_id && (location->kind == Kind::topic || location->kind == Kind::none))) {
      return Error{ErrorCode::config_invalid, Disposition::stop,
                   fmt::format("{} cannot be '{}'. Write header:NAME, json:/POINTER, "
                               "property:NAME, key{}.",
                               setting, text, is_id ? " or position" : ", topic or none"),
                   "receiver", ""};
    }
    locations.push_back(*std::move(location));
  }
  return {};
}

/// Returns nothing if no location has a value, and an empty string for "none".
std::optional<std::string> value_at(const PartLocations& locations, const IncomingMessage& message,
                                    JsonBody& body) {
  using Kind = PartLocation::Kind;
  for (const auto& [kind, name] : locations) {
    if (kind == Kind::none) return std::string();
    std::string value;
    if (kind == Kind::header) value = header_in_any_case(message.headers, name);
    if (kind == Kind::json) value = body.at(name);
    if (kind == Kind::property) value = first_of(message.properties, {name});
    if (kind == Kind::key) value = message.key;
    if (kind == Kind::topic) value = message.topic;
    if (kind == Kind::position) value = message.position;
    if (!value.empty()) return value;
  }
  return std::nullopt;
}

/// False for a Redis entry, and for a message that version 0.1 stored without its topic.
bool has_own_headers(const IncomingMessage& message) {
  return message.properties.contains("broker") && !headers_are_data(message);
}

bool looks_like_debezium(const std::string& id, const IncomingMessage& message) {
  return Uuid::parse(id).ok() || message.topic.starts_with("outbox.event.");
}

/// Whether brokers or tracing libraries may set this header differently in copies of a message.
bool differs_between_copies(std::string_view name) {
  constexpr std::array<std::string_view, 20> prefixes{"traceparent",
                                                      "tracestate",
                                                      "baggage",
                                                      "b3",
                                                      "x-b3-",
                                                      "x-datadog-",
                                                      "newrelic",
                                                      "sentry-trace",
                                                      "uber-trace-id",
                                                      "__debezium",
                                                      "Nats-",
                                                      "postrider-",
                                                      "x-death",
                                                      "x-first-death-",
                                                      "x-last-death-",
                                                      "x-delivery-count",
                                                      "x-acquired-count",
                                                      "x-received-from",
                                                      "x-shovelled",
                                                      "timestamp_in_ms"};
  return std::ranges::any_of(prefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

Headers topic_and_stable_headers(const IncomingMessage& message) {
  auto content = message.headers;
  std::erase_if(content, [](const auto& header) { return differs_between_copies(header.first); });
  // The topic of an SQS message is the queue, and one event may arrive through several.
  const bool has_topic = first_of(message.properties, {"broker"}) != "sqs";
  content["postrider-topic"] = has_topic ? message.topic : "";
  return content;
}

/// A message without a position gets one when it is stored, but keeps its delivery id.
std::string delivery_of(const IncomingMessage& message) {
  const auto id = first_of(message.properties, {"delivery_id"});
  return id.empty() ? message.position : id;
}

/// Returns a scope that two messages share only if their content is equal.
std::string content_scope(const IncomingMessage& message) {
  std::string envelope = fmt::format("{}:{}", message.key.size(), message.key);
  for (const auto& [name, value] : topic_and_stable_headers(message))
    envelope += fmt::format("{}:{}{}:{}", name.size(), name, value.size(), value);
  const auto digest = sha256({std::to_string(envelope.size()), ":", envelope, message.body});
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

/// Returns the header in which Debezium sends an event's id. Other producers use the same name for
/// what a message is about, and then two different messages would be taken for one.
std::string debezium_id_of(const IncomingMessage& message) {
  const auto& headers = message.headers;
  if (headers_are_data(message)) {
    const bool is_debezium = first_of(message.properties, {"format"}) == "debezium";
    return is_debezium ? first_of(headers, {"id", "ID"}) : std::string();
  }
  auto id = first_of(headers, {"id"});
  // On Kafka and RabbitMQ, Debezium's topics and ids can be anything.
  const auto broker = first_of(message.properties, {"broker"});
  if (broker != "nats" && broker != "sqs") return id;
  // A route in Debezium's format sends a Nats-Msg-Id that starts with the event's id.
  const auto nats_id = first_of(headers, {"Nats-Msg-Id"});
  if (!nats_id.empty() && nats_id != id && !nats_id.starts_with(id + ':')) return {};
  return looks_like_debezium(id, message) ? id : std::string();
}

void read_usual_id(const IncomingMessage& message, const CloudEventAttributes& cloud_event,
                   ReceivedEvent& event) {
  const auto& headers = message.headers;
  event.id = first_of(headers, {"postrider-id"});
  if (event.id.empty()) event.id = cloud_event.id;
  if (!event.id.empty()) {
    if (event.id == cloud_event.id) event.id_scope = cloud_event.source;
    return;
  }
  event.id = debezium_id_of(message);
  if (!event.id.empty()) {
    if (has_own_headers(message) && !looks_like_debezium(event.id, message))
      event.id_scope = content_scope(message);
    return;
  }
  event.id = first_of(headers, {"Nats-Msg-Id"});
  if (!event.id.empty()) event.id_scope = first_of(message.properties, {"stream"});
  if (event.id.empty()) event.id = message.position;
}

std::optional<Aggregate> aggregate_for_key(std::string key) {
  if (key.empty()) return std::nullopt;
  return Aggregate{"key", name_for(std::move(key))};
}

std::optional<Aggregate> usual_aggregate(const IncomingMessage& message, std::string key,
                                         bool key_gives_order) {
  Aggregate named{first_of(message.headers, {"postrider-aggregate-type"}),
                  first_of(message.headers, {"postrider-aggregate-id"})};
  if (!named.type.empty() || !named.id.empty()) return named;
  if (key.empty() && key_gives_order) key = message.key;
  return aggregate_for_key(std::move(key));
}

Result<std::optional<std::int64_t>> version_of(const Headers& headers) {
  const auto text = first_of(headers, {"postrider-aggregate-version"});
  if (text.empty()) return std::optional<std::int64_t>();
  std::int64_t version = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, version);
  if (read.ec != std::errc() || read.ptr != end) {
    return invalid_value(
        "the header postrider-aggregate-version is not an integer. Fix the sender.");
  }
  return std::optional(version);
}

Headers properties_with_key(const IncomingMessage& message) {
  auto properties = message.properties;
  if (first_invalid_utf8(message.key) || first_control(message.key)) {
    properties["key_base64"] = encode_base64(message.key);
  } else if (!message.key.empty()) {
    properties["key"] = message.key;
  }
  return properties;
}

Result<ReceivedEvent> decode_with(const ParsedLayout& layout, const IncomingMessage& message) {
  const auto& headers = message.headers;
  JsonBody body(message.body);
  ReceivedEvent event;
  event.content_type = first_of(headers, {"content-type", "Content-Type"});
  const auto cloud_event = cloud_event_of(message, event.content_type, body);
  if (const auto* const attribute = content_type_attribute(headers))
    event.content_type = *attribute;

  if (layout.id.empty()) {
    read_usual_id(message, cloud_event, event);
  } else {
    event.id = value_at(layout.id, message, body).value_or("");
  }
  if (event.id.empty()) {
    return invalid_value(layout.id.empty()
                             ? "the message has no id, so its duplicates cannot be detected. Set "
                               "an id in the sender, or set id_from."
                             : "the message has no id where id_from expects one. Fix the sender, "
                               "or add another place to id_from.");
  }
  event.id = name_for(std::move(event.id));

  const auto version = version_of(headers);
  if (!version) return version.error();
  event.aggregate_version = *version;
  auto usual_type = first_of(headers, {"postrider-type", "ce_type", "ce-type", "cloudEvents_type"});
  if (usual_type.empty()) usual_type = cloud_event.type;
  event.type = value_at(layout.type, message, body).value_or(std::move(usual_type));
  if (auto key = value_at(layout.key, message, body)) {
    event.aggregate = aggregate_for_key(*std::move(key));
  } else {
    auto named =
        first_of(headers, {"ce_partitionkey", "ce-partitionkey", "cloudEvents_partitionkey"});
    event.aggregate = usual_aggregate(message, named.empty() ? cloud_event.partition_key : named,
                                      !tenant_of(message));
  }
  event.headers = headers;
  event.payload = message.body;
  event.topic = message.topic;
  event.properties = properties_with_key(message);
  return event;
}

}  // namespace

std::string name_for(std::string bytes) {
  constexpr std::size_t max_readable_bytes = 32;
  if (check_name("a name", bytes, EventLimits().name_bytes)) return bytes;
  if (bytes.size() > max_readable_bytes)
    return fmt::format("sha256:{:02x}", fmt::join(sha256({bytes}), ""));
  const std::vector<std::uint8_t> octets(bytes.begin(), bytes.end());
  return fmt::format("hex:{:02x}", fmt::join(octets, ""));
}

bool headers_are_data(const IncomingMessage& message) {
  return first_of(message.properties, {"broker"}) == "redis";
}

Headers distinguishing_parts(const ReceivedEvent& event, const IncomingMessage& message) {
  if (!has_own_headers(message)) return {};
  const auto& headers = message.headers;
  if (first_of(headers, {"postrider-id"}).empty()) {
    const auto id = first_of(headers, {"id"});
    if (id.empty() || name_for(id) != event.id) return {};
    auto parts = topic_and_stable_headers(message);
    // This may be Debezium's copy or another message. It must be neither handled nor dropped.
    if (!event.id_scope.empty() && event.id_scope == content_scope(message))
      parts["postrider-position"] = delivery_of(message);
    return parts;
  }
  // Without a type, only the routing key says what has happened.
  if (event.type.empty() && first_of(message.properties, {"broker"}) == "amqp")
    return {{"postrider-topic", message.topic}};
  return {};
}

std::optional<Aggregate> tenant_of(const IncomingMessage& message) {
  return aggregate_for_key(first_of(message.properties, {"tenant"}));
}

std::optional<ReceivedEvent> former_envelope(const IncomingMessage& message) {
  const auto& headers = message.headers;
  ReceivedEvent event;
  event.id = first_of(headers, {"postrider-id", "ce_id", "ce-id", "cloudEvents_id", "id"});
  if (event.id.empty()) return std::nullopt;
  event.type = first_of(headers, {"postrider-type", "ce_type", "ce-type", "cloudEvents_type"});
  event.aggregate = usual_aggregate(
      message,
      first_of(headers, {"ce_partitionkey", "ce-partitionkey", "cloudEvents_partitionkey"}), true);
  event.content_type = first_of(headers, {"content-type", "Content-Type"});
  return event;
}

Result<ReceivedEvent> decode_message(const IncomingMessage& message) {
  return decode_with({}, message);
}

Result<MessageDecoder> make_decoder(const MessageLayout& layout) {
  ParsedLayout parsed;
  auto valid = parse_locations("id_from", layout.id_from, parsed.id);
  if (valid) valid = parse_locations("type_from", layout.type_from, parsed.type);
  if (valid) valid = parse_locations("key_from", layout.key_from, parsed.key);
  if (!valid) return valid.error();
  return MessageDecoder([parsed = std::move(parsed)](const IncomingMessage& message) {
    return decode_with(parsed, message);
  });
}

}  // namespace postrider
