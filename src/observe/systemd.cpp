#include "observe/systemd.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdlib>

#include "base/descriptor.hpp"
#include "base/system.hpp"

namespace postrider::observe {
namespace {

constexpr milliseconds starting_tick{50};
constexpr milliseconds running_tick{1000};

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
  return value == nullptr ? "" : value;
}

// Zero when the watchdog is off, or meant for another process.
milliseconds watchdog_timeout() {
  const auto pid = variable("WATCHDOG_PID");
  if (!pid.empty() && pid != std::to_string(::getpid())) return {};
  const auto text = variable("WATCHDOG_USEC");
  std::int64_t microseconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), microseconds);
  return std::chrono::ceil<milliseconds>(std::chrono::microseconds(microseconds));
}

}  // namespace

SystemdNotifier::SystemdNotifier(const Probes& health)
    : Service("systemd"),
      health_(health),
      socket_path_(variable("NOTIFY_SOCKET")),
      watchdog_timeout_(watchdog_timeout()) {}

Result<service::Next> SystemdNotifier::step(const service::Context& context) {
  if (socket_path_.empty()) return service::Next::done();
  const bool watched = watchdog_timeout_.count() > 0;
  const auto tick =
      watched ? std::clamp(watchdog_timeout_ / 3, starting_tick, running_tick) : running_tick;
  const auto trouble = health_.not_ready();
  const auto status = std::string("STATUS=").append(trouble.value_or("ready"));
  if (!announced_ && !trouble) announced_ = send("READY=1");
  if (status != reported_ && send(status)) reported_ = status;
  if (watched && health_.live()) send("WATCHDOG=1");
  return service::Next::at(context.now() + (announced_ ? tick : starting_tick));
}

bool SystemdNotifier::send(std::string_view message) const {
  sockaddr_un address{};
  if (socket_path_.empty() || socket_path_.size() >= sizeof(address.sun_path)) return false;
  address.sun_family = AF_UNIX;
  socket_path_.copy(address.sun_path, socket_path_.size());
  if (socket_path_.front() == '@') address.sun_path[0] = '\0';  // the abstract namespace
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_path_.size());
  const Descriptor socket(os::open_socket(AF_UNIX, SOCK_DGRAM, 0));
  return ::sendto(socket.get(), message.data(), message.size(), MSG_DONTWAIT | MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&address), size) >= 0;
}

}  // namespace postrider::observe
