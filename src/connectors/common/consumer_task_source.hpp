#pragma once
/// \file
/// `TaskSource` on top of `Consumer`. A broker that can do more than the seam overrides the hooks.

#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include <postrider/consumer.hpp>
#include <postrider/task_source.hpp>

namespace postrider::tasks {

class ConsumerTaskSource : public TaskSource {
 public:
  explicit ConsumerTaskSource(std::shared_ptr<Consumer> consumer)
      : consumer_(std::move(consumer)) {}

  [[nodiscard]] TaskSourceTraits traits() const final { return {consumer_->traits().name}; }
  Result<void> open(std::size_t prefetch, Deadline deadline) final;
  Result<TicketBatch> poll(Deadline deadline) final;
  Result<void> acknowledge(std::span<const TicketTag> tags) final;
  Result<void> cancel(Deadline deadline) final;
  void close(Deadline deadline) noexcept final { consumer_->close(deadline); }
  void wake() noexcept final { consumer_->wake(); }
  void cut() noexcept final { consumer_->cut(); }

 private:
  /// Takes a message that is no task off the broker.
  virtual Result<void> refuse(const MessageTag& tag);
  /// Tells the broker to send nothing more. One that is pulled from needs no telling.
  virtual Result<void> unsubscribe(Deadline /*deadline*/) { return {}; }

  [[nodiscard]] Room room() const;
  /// Reports progress when that is due. Returns how long a poll may wait.
  Result<Deadline> keep_tickets(Deadline deadline);
  Result<void> admit(const IncomingMessage& message, TicketBatch& batch);

  std::shared_ptr<Consumer> consumer_;
  std::set<MessageTag> held_;
  std::size_t prefetch_ = 0;
  bool cancelled_ = false;
  Deadline progress_due_ = Deadline::after({});
};

}  // namespace postrider::tasks
