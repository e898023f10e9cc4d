#pragma once
/// \file
/// A real SMTP server, and what it has received as Python's mail parser reads it.

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "support/servers/server_process.hpp"

namespace postrider::testing {

class SmtpServer : public ServerProcess {
 public:
  static constexpr const char* program = "aiosmtpd";

  /// smtp_server.py describes the settings, and the addresses that script its replies.
  explicit SmtpServer(std::vector<std::string> settings = {});

  [[nodiscard]] std::string url() const { return "smtp://" + address(); }
  [[nodiscard]] std::vector<nlohmann::json> mails() const;
  /// While it is frozen, it stores mails and does not confirm them.
  void set_frozen(bool frozen) const;
};

}  // namespace postrider::testing
