#pragma once
/// \file
/// The checked form of `MailOptions`.

#include <optional>
#include <string>

#include <postrider/publisher/mail.hpp>
#include <postrider/result.hpp>

#include "connectors/http/http_oauth.hpp"
#include "connectors/mail/mail_address.hpp"
#include "connectors/mail/mail_payload.hpp"

namespace postrider::mail {

struct SmtpSettings {
  std::string authority;  ///< host and port: how messages name the server
  std::string url;        ///< without the login; its path is the name for EHLO
  std::string user;
  std::string password;
  bool tls = true;
  std::string ca_file;
  milliseconds connect_timeout{0};
  Mailbox from;
  Allowances allowed;
  std::optional<http::TokenRequest> oauth;
};

/// Errors: `config_invalid`, with every fault of `options`.
[[nodiscard]] Result<SmtpSettings> settings_of(const MailOptions& options);

}  // namespace postrider::mail
