#pragma once
/// \file
/// One reusable connection to a mail server, over libcurl's easy interface.

#include <memory>
#include <string>
#include <vector>

#include <postrider/result.hpp>

#include "connectors/mail/mail_options.hpp"
#include "connectors/mail/smtp_dialogue.hpp"

namespace postrider::mail {

/// A mail as SMTP carries it.
struct Letter {
  std::string sender;
  std::vector<std::string> recipients;
  std::string content;
};

/// Thread safety: one thread at a time, except `cut`.
class SmtpSession {
 public:
  /// Ownership: `settings` must outlive it.
  explicit SmtpSession(const SmtpSettings& settings);
  ~SmtpSession();

  /// Sets the access token for the XOAUTH2 login. A connection with another token is closed.
  void use_token(const std::string& token);
  /// Connects if necessary. Blocking: for about `timeout`, or until `cut`.
  [[nodiscard]] SendResult send(const Letter& letter, milliseconds timeout);
  /// Logs in and begins a mail without sending it. Returns a sentence about what was accepted.
  [[nodiscard]] Result<std::string> check(milliseconds timeout);
  [[nodiscard]] bool is_connected() const;
  /// Closes the connection without waiting for the server.
  void drop_connection();
  /// Says QUIT. Blocking: until the server answers, or until `cut`.
  void disconnect();
  /// Makes the running call and all later ones end promptly.
  void cut() noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace postrider::mail
