#pragma once
/// \file
/// Tells systemd how the process is, by the protocol of sd_notify(3).

#include <stop_token>
#include <string>
#include <string_view>
#include <thread>

#include "observe/health.hpp"

namespace postrider::observe {

/// Sends READY=1 when the process is first ready, STATUS= at each change, and WATCHDOG=1 only while
/// it is live. Does nothing without NOTIFY_SOCKET in the environment.
///
/// Ownership: borrows `health`. Thread safety: any thread.
class SystemdNotifier {
 public:
  explicit SystemdNotifier(const Health& health);

  void stopping() const { send("STOPPING=1"); }

 private:
  void run(const std::stop_token& stop) const;
  bool send(std::string_view message) const;

  const Health& health_;
  const std::string socket_path_;
  std::jthread thread_;
};

}  // namespace postrider::observe
