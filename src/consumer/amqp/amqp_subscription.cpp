#include "consumer/amqp/amqp_subscription.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace postrider::amqp {
namespace {

constexpr std::string_view consumer_tag = "postrider";

/// Nothing for what has no plain text, such as a nested table.
std::optional<std::string> header_text(const amqp_field_value_t& field) {
  switch (field.kind) {
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES:
      return std::string(text_of(field.value.bytes));
    case AMQP_FIELD_KIND_BOOLEAN:
      return field.value.boolean != 0 ? "true" : "false";
    case AMQP_FIELD_KIND_I8:
      return std::to_string(field.value.i8);
    case AMQP_FIELD_KIND_I16:
      return std::to_string(field.value.i16);
    case AMQP_FIELD_KIND_I32:
      return std::to_string(field.value.i32);
    case AMQP_FIELD_KIND_I64:
      return std::to_string(field.value.i64);
    case AMQP_FIELD_KIND_U8:
      return std::to_string(field.value.u8);
    case AMQP_FIELD_KIND_U16:
      return std::to_string(field.value.u16);
    case AMQP_FIELD_KIND_U32:
      return std::to_string(field.value.u32);
    case AMQP_FIELD_KIND_U64:
    case AMQP_FIELD_KIND_TIMESTAMP:
      return std::to_string(field.value.u64);
    default:
      return std::nullopt;
  }
}

Headers headers_of(const amqp_basic_properties_t& properties) {
  const auto has = [&](amqp_flags_t flag) { return (properties._flags & flag) != 0; };
  Headers headers;
  for (int i = 0; has(AMQP_BASIC_HEADERS_FLAG) && i < properties.headers.num_entries; ++i) {
    const auto& entry = properties.headers.entries[i];
    if (auto text = header_text(entry.value)) headers.emplace(text_of(entry.key), std::move(*text));
  }
  if (has(AMQP_BASIC_MESSAGE_ID_FLAG)) headers["postrider-id"] = text_of(properties.message_id);
  if (has(AMQP_BASIC_TYPE_FLAG)) headers["postrider-type"] = text_of(properties.type);
  if (has(AMQP_BASIC_CONTENT_TYPE_FLAG)) headers["content-type"] = text_of(properties.content_type);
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

/// RabbitMQ refuses a second consumer beside an exclusive one with the code of a missing
/// permission. Only the text tells them apart.
bool is_in_exclusive_use(const amqp_rpc_reply_t& reply) {
  if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION ||
      reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD) {
    return false;
  }
  const auto* const close = static_cast<const amqp_channel_close_t*>(reply.reply.decoded);
  return text_of(close->reply_text).ends_with(" in exclusive use");
}

}  // namespace

Result<std::unique_ptr<Subscription>> Subscription::open(const LinkSettings& settings,
                                                         const std::string& queue,
                                                         std::size_t prefetch, SocketGuard& guard) {
  auto link = Link::open(settings, guard);
  if (!link) return std::move(link).error();
  std::unique_ptr<Subscription> opened(new Subscription(std::move(link).value()));
  if (auto begun = opened->begin(queue, prefetch); !begun) return std::move(begun).error();
  return opened;
}

Result<void> Subscription::begin(const std::string& queue, std::size_t prefetch) {
  if (auto opened = link_->open_channel(); !opened) return opened;
  const auto count = static_cast<std::uint16_t>(
      std::min<std::size_t>(prefetch, std::numeric_limits<std::uint16_t>::max()));
  amqp_basic_qos(link_->state(), channel, /*prefetch_size=*/0, count, /*global=*/0);
  if (auto bounded = link_->last_answer(ErrorSource::consumer); !bounded) return bounded;
  amqp_basic_consume(link_->state(), channel, bytes_of(queue), bytes_of(consumer_tag),
                     /*no_local=*/0, /*no_ack=*/0, /*exclusive=*/0, amqp_empty_table);
  const bool exclusive = is_in_exclusive_use(amqp_get_rpc_reply(link_->state()));
  auto consuming = link_->last_answer(ErrorSource::consumer);
  if (exclusive) return native_error(ErrorSource::consumer, AMQP_RESOURCE_LOCKED);
  return consuming;
}

Result<std::optional<IncomingMessage>> Subscription::next() {
  for (;;) {
    const auto frame = link_->next_frame();
    if (!frame) return frame.error();
    if (!*frame) return std::optional<IncomingMessage>();
    auto message = understand(**frame);
    if (!message || *message) return message;
  }
}

Result<std::optional<IncomingMessage>> Subscription::understand(const amqp_frame_t& frame) {
  if (frame.frame_type == AMQP_FRAME_METHOD) {
    if (auto understood = understand_method(frame.payload.method); !understood) {
      return std::move(understood).error();
    }
  } else if (frame.frame_type == AMQP_FRAME_HEADER && announced_) {
    begin_body(frame);
  } else if (frame.frame_type == AMQP_FRAME_BODY && has_header_) {
    add_to_body(frame.payload.body_fragment);
  }
  if (!is_complete()) return std::optional<IncomingMessage>();
  announced_ = false;
  has_header_ = false;
  return std::optional<IncomingMessage>(std::exchange(message_, {}));
}

Result<void> Subscription::understand_method(const amqp_method_t& method) {
  if (const auto closure = link_->closure_of(method)) {
    return native_error(ErrorSource::consumer, closure->reply_code);
  }
  if (method.id == AMQP_BASIC_CANCEL_METHOD) {  // the queue was deleted, or has moved
    return native_error(ErrorSource::consumer, AMQP_NOT_FOUND);
  }
  if (method.id == AMQP_QUEUE_DECLARE_OK_METHOD) {
    ready_count_ = static_cast<const amqp_queue_declare_ok_t*>(method.decoded)->message_count;
    count_asked_ = false;
  }
  if (method.id != AMQP_BASIC_DELIVER_METHOD) return {};
  const auto* deliver = static_cast<amqp_basic_deliver_t*>(method.decoded);
  message_ = {};
  message_.tag.number = deliver->delivery_tag;
  message_.redelivered = deliver->redelivered != 0;
  message_.topic = text_of(deliver->routing_key);
  message_.properties = {{"broker", "amqp"}, {"exchange", std::string(text_of(deliver->exchange))}};
  announced_ = true;
  return {};
}

void Subscription::begin_body(const amqp_frame_t& frame) {
  const auto& header = frame.payload.properties;
  has_header_ = true;
  missing_ = header.body_size;
  if (header.class_id != AMQP_BASIC_CLASS) return;
  const auto& properties = *static_cast<const amqp_basic_properties_t*>(header.decoded);
  message_.headers = headers_of(properties);
  add_properties(properties, message_.properties);
}

void Subscription::add_to_body(const amqp_bytes_t& fragment) {
  missing_ -= std::min<std::uint64_t>(missing_, fragment.len);
  message_.body += text_of(fragment).substr(0, kept_bytes_ - message_.body.size());
}

Result<void> Subscription::acknowledge(std::uint64_t tag) {
  return sent(amqp_basic_ack(link_->state(), channel, tag, /*multiple=*/0));
}

Result<void> Subscription::reject(std::uint64_t tag) {
  return sent(amqp_basic_reject(link_->state(), channel, tag, /*requeue=*/0));
}

Result<void> Subscription::cancel(milliseconds patience) {
  auto limit = timeval_of(std::max(patience, milliseconds(1)));
  amqp_set_rpc_timeout(link_->state(), &limit);
  amqp_basic_cancel(link_->state(), channel, bytes_of(consumer_tag));
  return link_->last_answer(ErrorSource::consumer);
}

Result<void> Subscription::ask_for_count(const std::string& queue) {
  if (std::exchange(count_asked_, true)) return {};
  amqp_queue_declare_t request{};
  request.queue = bytes_of(queue);
  request.passive = 1;
  return sent(amqp_send_method(link_->state(), channel, AMQP_QUEUE_DECLARE_METHOD, &request));
}

Result<void> Subscription::send_heartbeat() {
  amqp_frame_t frame{};
  frame.frame_type = AMQP_FRAME_HEARTBEAT;
  return sent(amqp_send_frame(link_->state(), &frame));
}

Result<void> Subscription::sent(int status) {
  if (status != AMQP_STATUS_OK) return link_->broken(status);
  return {};
}

}  // namespace postrider::amqp
