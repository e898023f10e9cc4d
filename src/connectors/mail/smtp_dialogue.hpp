#pragma once
/// \file
/// What an SMTP exchange means for its mail. libcurl has one error code for very different replies,
/// so the command that failed and the reply decide. A reply's text can quote an address and is
/// passed on only as an excerpt.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <postrider/outcome.hpp>

#include "connectors/mail/smtp_replies.hpp"

namespace postrider::mail {

/// How libcurl's side of an exchange ended.
enum class Ending : std::uint8_t {
  success,
  host_not_found,
  unreachable,
  timeout,
  tls_missing,
  tls_untrusted,
  tls_ca_file,
  tls_failed,
  login_failed,
  utf8_missing,
  other,  ///< a reply that is no success, or a lost connection
};

/// What one attempt came to, before earlier attempts are considered.
struct SendResult {
  Outcome outcome;
  Cause cause = Cause::mail;
  /// With `Cause::unlisted`: the command and the reply's codes, by which refusals are compared.
  std::string signature = {};
  std::size_t refused_recipient = 0;  ///< counts from 1; 0 if the refusal came at another command
};

/// Follows the exchange of one mail.
class Dialogue {
 public:
  void on_command(std::string_view line);
  void on_reply(std::string_view line);
  /// libcurl took a part of the mail to send it. After the last part the server may deliver it.
  void on_content(bool is_last);

  /// Whether the server has not yet accepted the first command of the mail.
  [[nodiscard]] bool is_at_start() const noexcept { return stage_ <= Stage::sender; }
  /// Whether the last command was answered with 4xx or 5xx.
  [[nodiscard]] bool was_refused() const noexcept { return reply_ >= 400; }
  /// The beginning of that reply.
  [[nodiscard]] const std::string& refusal() const noexcept { return refusal_; }

  /// The following three are known only if the exchange began with a new connection.
  [[nodiscard]] bool offers_utf8() const noexcept { return offers_utf8_; }
  [[nodiscard]] bool tried_login() const noexcept { return tried_login_; }
  [[nodiscard]] bool logged_in() const noexcept { return logged_in_; }

  /// `authority` is the server's host and port.
  [[nodiscard]] SendResult result(Ending ending, std::string_view authority) const;

 private:
  enum class Stage : std::uint8_t { connecting, sender, recipient, content, content_sent };

  [[nodiscard]] Outcome outcome_of_ending(Ending ending, std::string_view authority) const;
  [[nodiscard]] SendResult result_of_refusal(std::string_view authority) const;

  Stage stage_ = Stage::connecting;
  std::size_t recipient_ = 0;  ///< counts from 1
  int reply_ = 0;              ///< to the last command; 0 while there is none
  std::string status_;         ///< its enhanced status code, such as 5.1.1
  std::string refusal_;
  bool has_quit_ = false;
  bool offers_utf8_ = false;
  bool tried_login_ = false;
  bool logged_in_ = false;
};

}  // namespace postrider::mail
