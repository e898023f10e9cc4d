#pragma once
/// \file
/// Carries `postrider attempt` from a job's command to the worker that started it.
///
/// The command then needs neither the configuration nor the database's password, and the worker
/// learns when a deadline is extended. The socket is a Unix datagram socket in the abstract
/// namespace. Any local process can reach it, so each request carries a random token. A second
/// socket only echoes, so that a command can tell a frozen worker from a slow database.

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include <postrider/attempt.hpp>

#include "base/bell.hpp"
#include "base/descriptor.hpp"
#include "base/keyed_calls.hpp"

namespace postrider::cli {

/// The environment variable that holds `AttemptServer::address`.
inline constexpr const char* attempt_socket_variable = "POSTRIDER_ATTEMPT_SOCKET";

class AttemptServer {
 public:
  /// Opens the socket. Requests wait there until `start`.
  AttemptServer();
  ~AttemptServer() { stop(); }
  AttemptServer(const AttemptServer&) = delete;
  AttemptServer& operator=(const AttemptServer&) = delete;

  /// The socket's name and the token. Empty if the system has refused the socket.
  [[nodiscard]] std::string address() const;
  /// Answers requests in the background. Ownership: borrows `desk` until `stop`.
  void start(AttemptDesk& desk);
  /// Waits for the requests that are being answered. Idempotent.
  void stop();

 private:
  void serve(const Descriptor& socket, const std::function<void()>& answer) const;
  void answer_one(AttemptDesk& desk);
  void echo_one() const;

  const std::string name_;
  const std::string token_;
  Descriptor socket_;
  Descriptor echo_socket_;
  Bell bell_;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
  std::thread echo_thread_;
  KeyedCalls updates_;  // by store, so that one which hangs delays no other
};

/// Sends `update` to the worker at `address` and waits for the answer. Returns nothing if that
/// worker is frozen or cannot be reached, for example from another network namespace.
[[nodiscard]] std::optional<Result<AttemptState>> ask_worker(std::string_view address,
                                                             const AttemptUpdate& update,
                                                             std::string_view store = {});

}  // namespace postrider::cli
