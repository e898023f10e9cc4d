#pragma once
/// \file
/// Wakes a thread that waits in poll(2), beside its socket.

#include "base/system.hpp"

namespace postrider {

/// Rings until it is silenced. Thread safety: any thread.
class Bell {
 public:
  Bell() = default;
  Bell(const Bell&) = delete;
  Bell& operator=(const Bell&) = delete;

  void ring() noexcept;
  /// Returns whether it was ringing.
  bool silence() noexcept;
  [[nodiscard]] int descriptor() const noexcept { return channel_.reader.get(); }

 private:
  os::WakeChannel channel_ = os::open_wake_channel();
};

}  // namespace postrider
