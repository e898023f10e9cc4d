#pragma once
/// \file
/// Mail as destination, over libcurl's SMTP client. An event's payload is a JSON object with `to`,
/// `subject` and `text`. Its other fields and what each reply means: docs/integrations/mail.md.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/publisher.hpp>
#include <postrider/route.hpp>

namespace postrider {

struct MailOptions {
  static constexpr std::size_t max_connections = 64;
  static constexpr milliseconds max_interval{10'000};

  /// smtp://user:password@host:port uses STARTTLS, except on loopback without `ca_file`. smtps://
  /// uses TLS from the start. The certificate chain and the host name are always verified.
  std::string url;
  std::string from;  ///< "shop@example.com" or "Shop <shop@example.com>"
  /// Use smtp:// without STARTTLS, for a test server. A login is then allowed on loopback only.
  bool plain_text = false;
  std::string ca_file;          ///< trusted CAs; empty: the system's
  std::size_t connections = 4;  ///< 1 to `max_connections`; each has a thread
  milliseconds interval{0};     ///< the minimum time between two mails, up to `max_interval`
  /// For name, connection, greeting, TLS and login together. 100 ms to 10 min.
  milliseconds connect_timeout{30'000};
  std::size_t window = 1000;  ///< `traits().window` is at most this and at most `connections`
  /// The name in EHLO. If it is empty, the host's name is used if that is fully qualified, and
  /// otherwise the domain of `from`.
  std::string ehlo_name = {};
  /// The addresses that a payload may give as `from`. "@example.com" allows a whole domain.
  std::vector<std::string> allowed_senders = {};
  /// The names that a payload may use in `headers`, such as "List-Unsubscribe".
  std::vector<std::string> allowed_headers = {};
  /// Turns on the XOAUTH2 login, with tokens from this endpoint. The URL then has no login.
  std::string oauth_token_url = {};
  std::string oauth_client_id = {};
  std::string oauth_client_secret = {};
  std::string oauth_refresh_token = {};  ///< Without it, the client credentials grant is used.
  std::string oauth_scope = {};
  std::string oauth_user = {};  ///< The mailbox that logs in. If it is empty, that of `from`.
  /// Unless it is empty, the publishers of a process with this group, server and login share
  /// `interval`.
  std::string rate_group = {};
};

/// Every fault of `options` at once, one sentence each. The password is in none of them.
[[nodiscard]] std::vector<std::string> validate(const MailOptions& options);

/// Nothing is connected before the first submit, which also reports invalid options.
[[nodiscard]] std::unique_ptr<Publisher> make_mail_publisher(MailOptions options);

/// A route with the defaults that suit mail.
[[nodiscard]] inline Route mail_route() {
  Route route;
  route.timeout = std::chrono::minutes(2);  // Servers scan a mail before they accept it.
  route.on_failed = OnFailed::skip;         // A wrong address does not hold up later mails.
  return route;
}

}  // namespace postrider
