#pragma once
/// \file
/// A broker that delivers exactly what the test sends, once, and counts what it is told.

#include <atomic>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <postrider/consumer.hpp>

namespace postrider::testing {

/// "A2" is version 2 of the aggregate A; it is also the id and the body.
inline IncomingMessage message_named(const std::string& name) {
  IncomingMessage message;
  message.headers = {{"postrider-id", name},
                     {"postrider-type", "order.changed"},
                     {"postrider-aggregate-type", "order"},
                     {"postrider-aggregate-id", name.substr(0, 1)},
                     {"postrider-aggregate-version", name.substr(1)}};
  message.body = name;
  return message;
}

class ScriptedBroker {
 public:
  void send(IncomingMessage message) {
    const std::lock_guard lock(mutex_);
    message.tag = {1, ++sent};
    queue_.push_back(std::move(message));
    changed_.notify_all();
  }
  /// Ownership: the broker must outlive it.
  [[nodiscard]] std::unique_ptr<Consumer> consumer() { return std::make_unique<Member>(*this); }

  std::atomic<std::size_t> sent = 0;
  std::atomic<std::size_t> delivered = 0;
  std::atomic<std::size_t> acknowledged = 0;
  std::atomic<std::size_t> progress_reports = 0;

 private:
  class Member final : public Consumer {
   public:
    explicit Member(ScriptedBroker& broker) : broker_(broker) {}

    [[nodiscard]] ConsumerTraits traits() const override { return {"scripted", milliseconds(10)}; }
    Result<void> open(std::size_t, Deadline) override { return {}; }
    Result<ConsumerBatch> poll(Room room, Deadline deadline) override {
      auto& queue = broker_.queue_;
      const auto can_take = [&] { return room.any() && !queue.empty(); };
      std::unique_lock lock(broker_.mutex_);
      broker_.changed_.wait_for(lock, deadline.remaining(),
                                [&] { return std::exchange(woken_, false) || can_take(); });
      ConsumerBatch batch;
      for (; can_take(); queue.pop_front(), ++broker_.delivered) {
        room.take(queue.front());
        batch.messages.push_back(queue.front());
      }
      return batch;
    }
    Result<void> acknowledge(std::span<const MessageTag> tags, Deadline) override {
      broker_.acknowledged += tags.size();
      return {};
    }
    Result<void> report_progress(Deadline) override {
      ++broker_.progress_reports;
      return {};
    }
    void close(Deadline) noexcept override {}
    void wake() noexcept override {
      const std::lock_guard lock(broker_.mutex_);
      woken_ = true;
      broker_.changed_.notify_all();
    }
    void cut() noexcept override { wake(); }

   private:
    ScriptedBroker& broker_;
    bool woken_ = false;
  };

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<IncomingMessage> queue_;
};

}  // namespace postrider::testing
