#pragma once
/// \file
/// A server that starts so quickly that each test has its own.

#include <optional>
#include <string>
#include <vector>

#include "support/servers/child_process.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {

/// Where `program` is, in PATH or /usr/sbin; empty when it is not installed.
[[nodiscard]] std::string find_server(const std::string& program);

/// Port and folder last over restarts. Failures throw.
class ServerProcess {
 public:
  [[nodiscard]] int port() const { return port_; }
  /// "127.0.0.1:port"
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(port()); }
  void kill() { process_.reset(); }
  /// SIGTERM, and a new process on the same data.
  void restart();

 protected:
  /// Returns when the log holds `ready`.
  void start(std::vector<std::string> arguments, std::string ready);
  /// Returns when the log holds `done` once more.
  void signal(int number, const std::string& done);
  [[nodiscard]] const TemporaryFolder& folder() const { return folder_; }

 private:
  [[nodiscard]] std::string log() const;
  void await_log(const std::string& text, std::size_t from);

  TemporaryFolder folder_{"server"};
  int port_ = free_port();
  std::vector<std::string> arguments_;
  std::string ready_;
  std::optional<ChildProcess> process_;
};

}  // namespace postrider::testing
