#pragma once
/// \file
/// One reusable connection to a mail server, over libcurl's easy interface.

#include <memory>
#include <string>
#include <vector>

#include <postrider/outcome.hpp>

#include "publisher/mail/mail_options.hpp"

namespace postrider::mail {

/// A mail as SMTP carries it.
struct Letter {
  std::vector<std::string> recipients;
  std::string content;
};

/// Thread safety: one thread at a time, except `cut`.
class SmtpSession {
 public:
  /// Ownership: `settings` must outlive it.
  explicit SmtpSession(const SmtpSettings& settings);
  ~SmtpSession();

  /// Connects if necessary. Blocking: for about `timeout`, or until `cut`.
  [[nodiscard]] Outcome send(const Letter& letter, milliseconds timeout);
  /// Logs in and names the sender, but no recipient. `confirmed` means that both were accepted.
  [[nodiscard]] Outcome check(milliseconds timeout);
  /// Says QUIT. Blocking: until the server answers, or until `cut`.
  void disconnect();
  /// Makes the running call and all later ones end promptly.
  void cut() noexcept;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace postrider::mail
