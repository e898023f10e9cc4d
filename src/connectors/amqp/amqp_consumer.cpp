#include "connectors/amqp/amqp_consumer.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "connectors/amqp/amqp_limits.hpp"

namespace postrider {
namespace amqp {
namespace {

constexpr std::size_t most_queue_bytes = 255;

Error not_open() {
  return {ErrorCode::unavailable, Disposition::retry,
          "The consumer is not connected; it reconnects automatically.", "amqp", ""};
}

Error stream_refused() {
  return {ErrorCode::config_invalid, Disposition::stop,
          "The RabbitMQ queue is a stream, which keeps no position for its consumers, so messages "
          "would be skipped. Bind a classic or quorum queue instead, and start again.",
          "amqp", ""};
}

}  // namespace

AmqpConsumer::AmqpConsumer(AmqpSourceOptions options, std::size_t kept_bytes)
    : options_(std::move(options)), kept_bytes_(kept_bytes) {}

template <class T>
Result<T> AmqpConsumer::checked(Result<T> result) {
  if (result) return result;
  // A broker that refuses the count closes the channel, and would do so on every connection.
  if (result.error().code == ErrorCode::permission_denied && subscription_->awaits_count())
    may_count_ = false;
  subscription_.reset();
  return result;
}

Result<void> AmqpConsumer::open(std::size_t prefetch, Deadline deadline) {
  POSTRIDER_ASSERT(prefetch > 0);
  subscription_.reset();
  read_ahead_.reset();
  unacknowledged_.clear();
  if (is_stream_.value_or(false)) return stream_refused();
  if (settings_.addresses.empty()) settings_.addresses = POSTRIDER_TRY(parse_hosts(options_.url));
  settings_ = {settings_.addresses,
               {options_.ca_file, options_.certificate_file, options_.key_file},
               options_.heartbeat,
               std::clamp(deadline.remaining(), milliseconds(1), options_.connect_timeout)};
  auto opened = Subscription::open(settings_, options_.queue, prefetch, options_.ordered, guard_);
  if (!opened) return std::move(opened).error();
  subscription_ = std::move(opened).value();
  subscription_->keep_of_bodies(kept_bytes_);
  ++connections_;
  return {};
}

Result<ConsumerBatch> AmqpConsumer::poll(Room room, Deadline deadline) {
  for (;;) {
    if (!subscription_) return not_open();
    auto batch = checked(collect(room));
    if (!batch || !batch->empty() || !await_frames(deadline)) return batch;
  }
}

Result<ConsumerBatch> AmqpConsumer::collect(Room room) {
  POSTRIDER_TRY(subscription_->take_turn());
  ConsumerBatch batch;
  for (;;) {
    if (!read_ahead_) {
      auto next = subscription_->next();
      if (!next) return next.error();
      read_ahead_ = std::move(next).value();
      subscription_->release_buffers();
    }
    if (!read_ahead_) return batch;
    if (!room.any()) break;
    if (auto accepted = refuse_stream(*read_ahead_); !accepted) return accepted.error();
    read_ahead_->tag.connection = connections_;
    unacknowledged_.insert(read_ahead_->tag);
    room.take(*read_ahead_);
    batch.messages.push_back(std::move(*read_ahead_));
    read_ahead_.reset();
  }
  if (auto kept = keep_alive(); !kept) return kept.error();
  return batch;
}

/// AMQP does not tell a queue's type. A stream sets this header, but a message that was moved from
/// a stream to another queue has it too.
Result<void> AmqpConsumer::refuse_stream(const IncomingMessage& message) {
  if (is_stream_.has_value() || !message.headers.contains("x-stream-offset")) return {};
  const auto answer = is_stream(settings_, options_.queue);
  if (!answer) return answer.error();
  is_stream_ = *answer;
  return *answer ? Result<void>(stream_refused()) : Result<void>();
}

/// rabbitmq-c sends heartbeats only while it reads, which we do not while there is no room.
Result<void> AmqpConsumer::keep_alive() {
  if (!heartbeat_due_.passed()) return {};
  heartbeat_due_ = Deadline::after(options_.heartbeat / 4);
  return subscription_->send_heartbeat();
}

bool AmqpConsumer::await_frames(Deadline deadline) {
  auto patience = std::min(deadline.remaining(), options_.heartbeat / 4);
  if (subscription_->stands_by()) patience = std::min(patience, Subscription::standby_interval);
  std::array<pollfd, 2> waiting{pollfd{bell_.descriptor(), POLLIN, 0},
                                pollfd{read_ahead_ ? -1 : subscription_->descriptor(), POLLIN, 0}};
  (void)::poll(waiting.data(), waiting.size(), static_cast<int>(patience.count()));
  const bool woken = (waiting[0].revents & POLLIN) != 0;
  if (woken) bell_.silence();
  return !woken && !deadline.passed();
}

Result<void> AmqpConsumer::acknowledge(std::span<const MessageTag> tags, Deadline /*deadline*/) {
  if (!subscription_) return not_open();
  for (const auto& tag : tags) {
    if (unacknowledged_.erase(tag) == 0) continue;
    if (auto sent = checked(subscription_->acknowledge(tag.number)); !sent) return sent;
  }
  return {};
}

Result<std::optional<std::int64_t>> AmqpConsumer::lag(Deadline /*deadline*/) {
  if (!subscription_) return not_open();
  if (!may_count_) return std::optional<std::int64_t>();
  if (auto asked = checked(subscription_->ask_for_count()); !asked) return asked.error();
  return subscription_->ready_count();
}

bool AmqpConsumer::stands_by() const {
  return subscription_ && subscription_->stands_by();
}

Result<void> AmqpConsumer::reject(const MessageTag& tag) {
  if (!subscription_) return not_open();
  unacknowledged_.erase(tag);
  return checked(subscription_->reject(tag.number));
}

Result<void> AmqpConsumer::cancel(Deadline deadline) {
  if (!subscription_) return {};
  return checked(subscription_->cancel(deadline.remaining()));
}

void AmqpConsumer::close(Deadline deadline) noexcept {
  if (subscription_) subscription_->say_goodbye(deadline.remaining());
  subscription_.reset();
}

void AmqpConsumer::cut() noexcept {
  guard_.cut_for_good();
  bell_.ring();
}

}  // namespace amqp

std::vector<std::string> validate(const AmqpSourceOptions& options) {
  std::vector<std::string> faults;
  const auto address = amqp::parse_hosts(options.url);
  if (!address) faults.push_back(address.error().message);
  if (options.queue.empty() || options.queue.size() > amqp::most_queue_bytes) {
    faults.push_back(fmt::format("The RabbitMQ queue name has {} bytes; it must have 1 to {}.",
                                 options.queue.size(), amqp::most_queue_bytes));
  }
  if (address) {
    amqp::check_tls_files({options.ca_file, options.certificate_file, options.key_file},
                          address->front().tls, faults);
  }
  amqp::check_times(options.heartbeat, options.connect_timeout, faults);
  return faults;
}

std::unique_ptr<Consumer> make_amqp_consumer(AmqpSourceOptions options) {
  return std::make_unique<amqp::AmqpConsumer>(std::move(options),
                                              std::numeric_limits<std::size_t>::max());
}

}  // namespace postrider
