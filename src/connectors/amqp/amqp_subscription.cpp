#include "connectors/amqp/amqp_subscription.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/try.hpp"
#include "base/utf8.hpp"
#include "connectors/amqp/amqp_headers.hpp"

namespace postrider::amqp {
namespace {

constexpr std::string_view consumer_tag = "postrider";
/// RabbitMQ adds headers such as x-death to a message, and sends a frame above the agreed size.
constexpr int max_received_frame_bytes = 4 << 20;

/// RabbitMQ refuses a second consumer beside an exclusive one with the code of a missing
/// permission, and a queue whose node is down with that of a missing queue. Only the text tells
/// them apart.
std::optional<int> code_by_text(const amqp_rpc_reply_t& reply) {
  if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION ||
      reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD) {
    return std::nullopt;
  }
  const auto* const close = static_cast<const amqp_channel_close_t*>(reply.reply.decoded);
  const auto text = text_of(close->reply_text);
  if (text.ends_with(" in exclusive use")) return AMQP_RESOURCE_LOCKED;
  const bool is_down = text.starts_with("NOT_FOUND - home node ") ||
                       text.ends_with(" stopped by supervisor") ||
                       text.ends_with(" due to timeout");
  return is_down ? std::optional(queue_down) : std::nullopt;
}

}  // namespace

Result<bool> is_stream(LinkSettings settings, const std::string& queue) {
  SocketGuard guard;
  const auto link = Link::open(settings, guard);
  if (!link) return link.error();
  if (auto opened = (*link)->open_channel(); !opened) return opened.error();
  // Only a stream refuses basic.get in this way. Another queue takes its message back at the close.
  const auto reply = amqp_basic_get((*link)->state(), channel, bytes_of(queue), /*no_ack=*/0);
  if (reply.reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION)
    return (*link)->broken(reply.library_error);
  const auto closure = (*link)->closure_of(reply.reply);
  if ((*link)->usable()) (*link)->say_goodbye(settings.connect_timeout);
  return closure && closure->reply_code == AMQP_NOT_IMPLEMENTED;
}

Result<std::unique_ptr<Subscription>> Subscription::open(LinkSettings& settings,
                                                         const std::string& queue,
                                                         std::size_t prefetch, bool alone,
                                                         SocketGuard& guard) {
  auto link = Link::open(settings, guard);
  if (!link) return std::move(link).error();
  std::unique_ptr<Subscription> opened(new Subscription(std::move(link).value(), queue, prefetch));
  POSTRIDER_TRY(opened->connect());
  POSTRIDER_TRY(alone ? opened->take_turn() : opened->consume());
  return opened;
}

Result<void> Subscription::connect() {
  auto* const state = link_->state();
  const int tuned = amqp_tune_connection(state, amqp_get_channel_max(state),
                                         max_received_frame_bytes, amqp_get_heartbeat(state));
  if (tuned != AMQP_STATUS_OK) return link_->broken(tuned);
  return link_->open_channel();
}

// An exclusive consumer would not do: a quorum queue ignores it, and one with a single active
// consumer refuses it. If the user may neither count nor lock, it reads as any other consumer.
Result<void> Subscription::take_turn() {
  if (!stands_by_ || !next_look_.passed()) return {};
  next_look_ = Deadline::after(standby_interval);
  if (POSTRIDER_TRY(has_other_consumer()) || !POSTRIDER_TRY(lock_queue())) return {};
  return consume();
}

Result<bool> Subscription::has_other_consumer() {
  const auto* const queue =
      amqp_queue_declare(link_->state(), channel, bytes_of(queue_), /*passive=*/1, /*durable=*/0,
                         /*exclusive=*/0, /*auto_delete=*/0, amqp_empty_table);
  if (POSTRIDER_TRY(refusal())) return false;
  ready_count_ = queue->message_count;
  return queue->consumer_count > 0;
}

// Two receivers may count at the same time. Only one of them gets this empty, exclusive queue,
// which ends with its connection.
Result<bool> Subscription::lock_queue() {
  constexpr std::string_view suffix = ".postrider-active";
  constexpr std::size_t max_name_bytes = 255;
  const auto name = std::string(utf8_prefix(queue_, max_name_bytes - suffix.size())).append(suffix);
  amqp_queue_declare(link_->state(), channel, bytes_of(name), /*passive=*/0, /*durable=*/0,
                     /*exclusive=*/1, /*auto_delete=*/0, amqp_empty_table);
  return POSTRIDER_TRY(refusal()) != AMQP_RESOURCE_LOCKED;
}

Result<std::optional<int>> Subscription::refusal() {
  const auto reply = amqp_get_rpc_reply(link_->state());
  const auto answer = link_->answer_of(reply, ErrorSource::consumer);
  if (answer) return std::optional<int>();
  if (!link_->usable() || reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD) return answer.error();
  const int code = static_cast<const amqp_channel_close_t*>(reply.reply.decoded)->reply_code;
  POSTRIDER_TRY(link_->open_channel());
  return std::optional(code);
}

Result<void> Subscription::consume() {
  stands_by_ = false;
  const auto count = static_cast<std::uint16_t>(
      std::min<std::size_t>(prefetch_, std::numeric_limits<std::uint16_t>::max()));
  amqp_basic_qos(link_->state(), channel, /*prefetch_size=*/0, count, /*global=*/0);
  if (auto bounded = link_->last_answer(ErrorSource::consumer); !bounded) return bounded;
  amqp_basic_consume(link_->state(), channel, bytes_of(queue_), bytes_of(consumer_tag),
                     /*no_local=*/0, /*no_ack=*/0, /*exclusive=*/0, amqp_empty_table);
  const auto code = code_by_text(amqp_get_rpc_reply(link_->state()));
  auto consuming = link_->last_answer(ErrorSource::consumer);
  if (code) return native_error(ErrorSource::consumer, *code);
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
  // The broker gives no reason. If the queue is gone, the next subscription finds that out.
  if (method.id == AMQP_BASIC_CANCEL_METHOD) {
    return native_error(ErrorSource::consumer, consumer_cancelled);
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
  read_content_header(*static_cast<const amqp_basic_properties_t*>(header.decoded), message_);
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

Result<void> Subscription::ask_for_count() {
  if (stands_by_ || std::exchange(count_asked_, true)) return {};
  amqp_queue_declare_t request{};
  request.queue = bytes_of(queue_);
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
