#pragma once
/// \file
/// Tells systemd how the process is, by the protocol of sd_notify(3).

#include <string>
#include <string_view>

#include "observe/health.hpp"
#include "service/service.hpp"

namespace postrider::observe {

/// Sends READY=1 when the process is first ready, STATUS= at each change, and WATCHDOG=1 only while
/// it is live. Does nothing without NOTIFY_SOCKET in the environment.
///
/// Ownership: borrows `health`. Thread safety: any thread.
class SystemdNotifier final : public service::Service {
 public:
  explicit SystemdNotifier(const Probes& health);

  Result<service::Next> step(const service::Context& context) override;
  void stopping() const { send("STOPPING=1"); }

 private:
  bool send(std::string_view message) const;

  const Probes& health_;
  const std::string socket_path_;
  const milliseconds watchdog_timeout_;
  bool announced_ = false;
  std::string reported_;
};

}  // namespace postrider::observe
