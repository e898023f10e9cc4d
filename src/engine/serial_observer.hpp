#pragma once

#include <postrider/observer.hpp>

#include "base/mutex.hpp"

namespace postrider::engine {

/// Passes on the notices of several threads one at a time. Ownership: borrows `inner`.
class SerialObserver final : public Observer {
 public:
  explicit SerialObserver(Observer& inner) : inner_(inner) {}
  void notice(const Notice& notice) override {
    const MutexLock lock(mutex_);
    inner_.notice(notice);
  }

 private:
  Mutex mutex_;
  Observer& inner_;
};

}  // namespace postrider::engine
