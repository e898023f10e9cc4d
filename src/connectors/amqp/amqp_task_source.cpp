#include <postrider/consumer/amqp.hpp>

#include <memory>
#include <utility>

#include "connectors/amqp/amqp_consumer.hpp"
#include "connectors/common/consumer_task_source.hpp"
#include "connectors/common/task_message.hpp"

namespace postrider {
namespace {

/// RabbitMQ pushes, and has dead letters of its own for what is no task.
class AmqpTaskSource final : public tasks::ConsumerTaskSource {
 public:
  explicit AmqpTaskSource(const std::shared_ptr<amqp::AmqpConsumer>& queue)
      : ConsumerTaskSource(queue), queue_(queue) {}

 private:
  Result<void> refuse(const MessageTag& tag) override { return queue_->reject(tag); }
  Result<void> unsubscribe(Deadline deadline) override { return queue_->cancel(deadline); }

  std::shared_ptr<amqp::AmqpConsumer> queue_;
};

}  // namespace

std::unique_ptr<TaskSource> make_amqp_task_source(AmqpSourceOptions options) {
  options.ordered = false;
  // One byte more is enough to see that a body is too large.
  return std::make_unique<AmqpTaskSource>(
      std::make_shared<amqp::AmqpConsumer>(std::move(options), tasks::most_task_bytes + 1));
}

}  // namespace postrider
