#include "connectors/amqp/amqp_headers.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/repeated_headers.hpp"

namespace postrider::amqp {
namespace {

/// Tables and arrays that are nested more deeply become null.
constexpr int max_field_depth = 32;

std::span<const amqp_table_entry_t> entries_of(const amqp_table_t& table) {
  return {table.entries, static_cast<std::size_t>(table.num_entries)};
}

// NOLINTNEXTLINE(misc-no-recursion): the depth is bounded
nlohmann::json json_of_field(const amqp_field_value_t& field, int depth) {
  const auto& value = field.value;
  if (depth > max_field_depth) return nullptr;
  switch (field.kind) {
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES:
      return std::string(text_of(value.bytes));
    case AMQP_FIELD_KIND_BOOLEAN:
      return value.boolean != 0;
    case AMQP_FIELD_KIND_I8:
      return value.i8;
    case AMQP_FIELD_KIND_I16:
      return value.i16;
    case AMQP_FIELD_KIND_I32:
      return value.i32;
    case AMQP_FIELD_KIND_I64:
      return value.i64;
    case AMQP_FIELD_KIND_U8:
      return value.u8;
    case AMQP_FIELD_KIND_U16:
      return value.u16;
    case AMQP_FIELD_KIND_U32:
      return value.u32;
    case AMQP_FIELD_KIND_U64:
    case AMQP_FIELD_KIND_TIMESTAMP:
      return value.u64;
    case AMQP_FIELD_KIND_F32:
      return value.f32;
    case AMQP_FIELD_KIND_F64:
      return value.f64;
    case AMQP_FIELD_KIND_DECIMAL:  // The common clients send the digits as a signed number.
      return static_cast<std::int32_t>(value.decimal.value) /
             std::pow(10.0, value.decimal.decimals);
    case AMQP_FIELD_KIND_ARRAY: {
      auto array = nlohmann::json::array();
      for (const auto& item :
           std::span(value.array.entries, static_cast<std::size_t>(value.array.num_entries))) {
        array.push_back(json_of_field(item, depth + 1));
      }
      return array;
    }
    case AMQP_FIELD_KIND_TABLE: {
      auto object = nlohmann::json::object();
      for (const auto& entry : entries_of(value.table))
        object[std::string(text_of(entry.key))] = json_of_field(entry.value, depth + 1);
      return object;
    }
    default:
      return nullptr;
  }
}

Headers headers_of(const amqp_basic_properties_t& given) {
  HeaderList list;
  if ((given._flags & AMQP_BASIC_HEADERS_FLAG) != 0) {
    for (const auto& entry : entries_of(given.headers)) {
      const auto value = json_of_field(entry.value, 0);
      if (value.is_null()) continue;
      list.emplace_back(text_of(entry.key),
                        value.is_string()
                            ? value.get<std::string>()
                            : value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    }
  }
  auto headers = number_repeated<Headers>(std::move(list), PlainValue::first);
  const auto set = [&](amqp_flags_t flag, const char* name, const amqp_bytes_t& bytes) {
    if ((given._flags & flag) != 0 && bytes.len > 0) headers[name] = text_of(bytes);
  };
  set(AMQP_BASIC_MESSAGE_ID_FLAG, "postrider-id", given.message_id);
  set(AMQP_BASIC_TYPE_FLAG, "postrider-type", given.type);
  set(AMQP_BASIC_CONTENT_TYPE_FLAG, "content-type", given.content_type);
  return headers;
}

void add_properties(const amqp_basic_properties_t& given, Headers& properties) {
  const auto add = [&](amqp_flags_t flag, const char* name, auto make_value) {
    if ((given._flags & flag) != 0) properties[name] = make_value();
  };
  const auto add_text = [&](amqp_flags_t flag, const char* name, const amqp_bytes_t& bytes) {
    add(flag, name, [&] { return text_of(bytes); });
  };
  add_text(AMQP_BASIC_MESSAGE_ID_FLAG, "message_id", given.message_id);
  add_text(AMQP_BASIC_CORRELATION_ID_FLAG, "correlation_id", given.correlation_id);
  add_text(AMQP_BASIC_CONTENT_ENCODING_FLAG, "content_encoding", given.content_encoding);
  add_text(AMQP_BASIC_REPLY_TO_FLAG, "reply_to", given.reply_to);
  add_text(AMQP_BASIC_EXPIRATION_FLAG, "expiration", given.expiration);
  add_text(AMQP_BASIC_USER_ID_FLAG, "user_id", given.user_id);
  add_text(AMQP_BASIC_APP_ID_FLAG, "app_id", given.app_id);
  add(AMQP_BASIC_PRIORITY_FLAG, "priority", [&] { return std::to_string(given.priority); });
  add(AMQP_BASIC_DELIVERY_MODE_FLAG, "delivery_mode",
      [&] { return std::to_string(given.delivery_mode); });
  add(AMQP_BASIC_TIMESTAMP_FLAG, "timestamp",
      [&] { return std::to_string(given.timestamp * 1000); });
}

}  // namespace

void read_content_header(const amqp_basic_properties_t& given, IncomingMessage& message) {
  message.headers = headers_of(given);
  add_properties(given, message.properties);
  // A quorum queue counts the earlier deliveries, and drops the message at its delivery limit.
  const auto earlier = message.headers.find("x-delivery-count");
  if (!message.redelivered || earlier == message.headers.end()) return;
  const auto& text = earlier->second;
  std::uint32_t count = 0;
  std::from_chars(text.data(), text.data() + text.size(), count);
  message.properties["delivery_count"] = std::to_string(std::uint64_t{count} + 1);
}

}  // namespace postrider::amqp
