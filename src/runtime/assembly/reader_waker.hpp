#pragma once
/// \file
/// Runs a waker only while its relay owns partitions, which saves a standby a connection.

#include <functional>
#include <memory>
#include <utility>

#include <postrider/waker.hpp>

#include "base/mutex.hpp"

namespace postrider::runtime {

class ReaderWaker final : public Waker {
 public:
  explicit ReaderWaker(std::shared_ptr<Waker> inner) : inner_(std::move(inner)) {}

  void start(std::function<void()> wake, Observer& observer) override {
    const MutexLock lock(mutex_);
    wake_ = std::move(wake);
    observer_ = &observer;
  }

  void stop() override {
    const MutexLock lock(mutex_);
    observer_ = nullptr;
    if (std::exchange(is_running_, false)) inner_->stop();
  }

  [[nodiscard]] bool is_listening() const noexcept override { return inner_->is_listening(); }

  /// Call it after each lease call. Thread safety: any thread.
  void follow(bool owns_partitions) {
    const MutexLock lock(mutex_);
    if (observer_ == nullptr || std::exchange(is_running_, owns_partitions) == owns_partitions)
      return;
    owns_partitions ? inner_->start(wake_, *observer_) : inner_->stop();
  }

 private:
  const std::shared_ptr<Waker> inner_;
  Mutex mutex_;
  std::function<void()> wake_ POSTRIDER_GUARDED_BY(mutex_);
  Observer* observer_ POSTRIDER_GUARDED_BY(mutex_) = nullptr;
  bool is_running_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

}  // namespace postrider::runtime
