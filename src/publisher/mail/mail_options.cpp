#include "publisher/mail/mail_options.hpp"

#include <arpa/inet.h>

#include <algorithm>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "broker/common/option_checks.hpp"
#include "broker/common/server_url.hpp"
#include "values/range_check.hpp"

namespace postrider {
namespace mail {
namespace {

Result<broker::ServerUrl> parse_smtp_url(std::string_view text) {
  constexpr std::uint16_t smtp_port = 25;
  constexpr std::uint16_t smtps_port = 465;
  const bool smtps = text.starts_with("smtps://");
  auto url = broker::parse_server_url(text, smtps ? smtps_port : smtp_port);
  if (!url) return url;
  if ((!smtps && url->scheme != "smtp") || url->servers.size() != 1 || !url->path.empty() ||
      url->user.empty() != url->password.empty()) {
    return broker::bad_url("The URL must be smtp://user:password@host:port or smtps://….");
  }
  return url;
}

bool is_loopback(const std::string& host) {
  in_addr address{};
  if (::inet_pton(AF_INET, host.c_str(), &address) == 1) return host.starts_with("127.");
  return host == "::1" || lower_case(host) == "localhost";
}

void check_tls(const MailOptions& options, const broker::ServerUrl& url,
               std::vector<std::string>& faults) {
  if (!options.plain_text) return;
  if (url.scheme == "smtps" || !options.ca_file.empty()) {
    faults.emplace_back("plain_text contradicts smtps:// and ca_file; remove one of them.");
  } else if (!url.user.empty() && !is_loopback(url.servers.front().host)) {
    faults.emplace_back("plain_text would send the password unencrypted; remove one of them.");
  }
}

/// The sender's domain is part of every Message-ID, which must be ASCII.
bool is_sender(const std::string& text) {
  constexpr std::size_t max_bytes = 1024;
  const auto mailbox = parse_mailbox(text);
  return mailbox && text.size() <= max_bytes &&
         std::ranges::all_of(mailbox->address, [](unsigned char c) { return c < 0x80; });
}

}  // namespace

Result<SmtpSettings> settings_of(const MailOptions& options) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  const auto url = parse_smtp_url(options.url).value();
  const auto& [host, port] = url.servers.front();
  const auto authority =
      fmt::format("{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]", port);
  const bool local = is_loopback(host) && options.ca_file.empty();
  return SmtpSettings{authority,
                      url.scheme + "://" + authority,
                      url.user,
                      url.password,
                      url.scheme == "smtps" || !(options.plain_text || local),
                      options.ca_file,
                      options.connect_timeout,
                      parse_mailbox(options.from).value()};
}

}  // namespace mail

std::vector<std::string> validate(const MailOptions& options) {
  std::vector<std::string> faults;
  if (const auto url = mail::parse_smtp_url(options.url)) {
    mail::check_tls(options, *url, faults);
  } else {
    faults.push_back(url.error().message);
  }
  if (!mail::is_sender(options.from)) {
    faults.emplace_back(
        "from in [routes.mail] must be one ASCII address, such as \"Shop <shop@example.com>\".");
  }
  check_count(faults, "connections", options.connections, 1, MailOptions::max_connections);
  check_duration(faults, "interval", options.interval, milliseconds(0), MailOptions::max_interval);
  broker::check_timeout("connect_timeout", options.connect_timeout, faults);
  check_count(faults, "window", options.window, 1, Route::most_window);
  return faults;
}

}  // namespace postrider
