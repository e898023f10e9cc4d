#pragma once
/// \file
/// A receiver in a thread of the test, with what it has told.

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include <postrider/receiver.hpp>

#include "support/patience.hpp"

namespace postrider::testing {

inline ReceiverOptions quick_options() {
  ReceiverOptions options;
  options.consumer = "billing";
  options.source = "shop";
  options.retry_delays = {milliseconds(1), milliseconds(1)};
  options.poll_interval = milliseconds(20);
  options.broker_timeout = process_patience;
  return options;
}

class NoticeLog final : public Observer {
 public:
  void notice(const Notice& notice) override {
    const std::lock_guard lock(mutex_);
    kinds_.push_back(notice.kind);
  }
  [[nodiscard]] bool has(NoticeKind kind) const {
    const std::lock_guard lock(mutex_);
    return std::find(kinds_.begin(), kinds_.end(), kind) != kinds_.end();
  }

 private:
  mutable std::mutex mutex_;
  std::vector<NoticeKind> kinds_;
};

class RunningReceiver {
 public:
  RunningReceiver(ReceiverOptions options, std::unique_ptr<Consumer> consumer,
                  InboxStoreFactory stores)
      : receiver_(std::move(options), std::move(consumer), std::move(stores), notices_),
        thread_([this](const std::stop_token& stop) {
          const auto ran = receiver_.run(stop);
          EXPECT_TRUE(ran.ok()) << describe(ran.error());
        }) {}

  [[nodiscard]] bool reaches(std::uint64_t ReceiverCounts::*counter, std::uint64_t value) const {
    return comes_true([&] { return receiver_.counts().*counter >= value; });
  }
  [[nodiscard]] bool tells(NoticeKind kind) const {
    return comes_true([&] { return notices_.has(kind); });
  }
  void request_stop() { thread_.request_stop(); }

 private:
  NoticeLog notices_;
  Receiver receiver_;
  std::jthread thread_;
};

}  // namespace postrider::testing
