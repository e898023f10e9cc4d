#include "connectors/mail/mail_options.hpp"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "base/http_url.hpp"
#include "base/percent_encoding.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/server_url.hpp"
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
  } else if ((!url.user.empty() || !options.oauth_token_url.empty()) &&
             !is_loopback(url.servers.front().host)) {
    faults.emplace_back("plain_text would send the password unencrypted; remove one of them.");
  }
}

/// The sender's domain is part of every Message-ID, which must be ASCII.
bool is_sender(const std::string& text) {
  constexpr std::size_t max_bytes = 1024;
  const auto mailbox = parse_mailbox(text);
  return mailbox && text.size() <= max_bytes && is_ascii(mailbox->address);
}

bool is_domain(const std::string& name) {
  return is_ascii(name) && is_address("a@" + name);
}

bool is_ehlo_name(const std::string& name) {
  if (!name.starts_with('[') || !name.ends_with(']')) return is_domain(name);
  const auto literal = name.substr(1, name.size() - 2);
  constexpr std::string_view tag = "IPv6:";
  in6_addr address{};
  return literal.starts_with(tag)
             ? ::inet_pton(AF_INET6, literal.substr(tag.size()).c_str(), &address) == 1
             : ::inet_pton(AF_INET, literal.c_str(), &address) == 1;
}

/// RFC 5321 requires a fully qualified name or an address literal. A container has no such name.
std::string default_ehlo_name(const Mailbox& from) {
  std::array<char, 256> host{};
  (void)::gethostname(host.data(), host.size() - 1);  // A failure leaves the name empty.
  for (const auto& name :
       {std::string(host.data()), from.address.substr(from.address.find('@') + 1)}) {
    const bool is_local = name.ends_with(".local") || name.ends_with(".localdomain");
    if (name.find('.') != std::string::npos && !is_local && is_domain(name)) return name;
  }
  return "[127.0.0.1]";
}

/// Returns an entry of `allowed_senders` as payloads are compared with it.
std::optional<std::string> parse_allowed_sender(const std::string& entry) {
  const std::string stand_in = entry.starts_with('@') ? "a" : "";
  const auto address = parse_address(stand_in + entry);
  if (!address) return std::nullopt;
  return lower_case(address->substr(stand_in.size()));
}

/// Whether a payload could change the recipients, the sender or the structure with this header.
bool is_reserved_header(const std::string& name) {
  constexpr auto names = std::to_array<std::string_view>(
      {"from", "sender", "to", "cc", "bcc", "reply-to", "return-path", "subject", "date",
       "message-id", "mime-version", "content-type", "content-transfer-encoding"});
  return std::ranges::find(names, name) != names.end() || name.starts_with("resent-");
}

void check_allowances(const MailOptions& options, std::vector<std::string>& faults) {
  constexpr std::size_t max_name_bytes = 76;
  for (const auto& entry : options.allowed_senders) {
    if (parse_allowed_sender(entry)) continue;
    faults.push_back(fmt::format(
        "allowed_senders has \"{}\"; write an address, or a domain as \"@example.com\".", entry));
  }
  for (const auto& name : options.allowed_headers) {
    if (!is_http_token(name) || name.size() > max_name_bytes) {
      faults.push_back(fmt::format(
          "allowed_headers has \"{}\"; write a header's name, such as List-Unsubscribe.", name));
    } else if (is_reserved_header(lower_case(name))) {
      faults.push_back(
          fmt::format("allowed_headers has {}, which a payload may not set; remove it.", name));
    }
  }
}

void check_oauth(const MailOptions& options, const broker::ServerUrl& url,
                 std::vector<std::string>& faults) {
  if (options.oauth_token_url.empty()) {
    const auto others = options.oauth_client_id + options.oauth_client_secret +
                        options.oauth_refresh_token + options.oauth_scope + options.oauth_user;
    if (!others.empty()) faults.emplace_back("The oauth_ keys need oauth_token_url; set it.");
    return;
  }
  const auto endpoint = parse_http_url(options.oauth_token_url);
  if (!endpoint || !(endpoint->tls || is_loopback(endpoint->host))) {
    faults.emplace_back("oauth_token_url must be an https:// URL.");
  }
  if (options.oauth_client_id.empty() ||
      (options.oauth_client_secret.empty() && options.oauth_refresh_token.empty())) {
    faults.emplace_back(
        "oauth_token_url needs oauth_client_id, and oauth_client_secret or oauth_refresh_token.");
  }
  if (!url.user.empty()) {
    faults.emplace_back("With oauth_token_url the URL has no login; name it in oauth_user.");
  }
}

Allowances allowances_of(const MailOptions& options, const Mailbox& from) {
  Allowances allowed{{lower_case(from.address)}, {}};
  for (const auto& entry : options.allowed_senders)
    allowed.senders.push_back(parse_allowed_sender(entry).value_or(""));
  for (const auto& name : options.allowed_headers)
    allowed.headers.push_back(lower_case(name));
  return allowed;
}

std::optional<http::TokenRequest> token_request_of(const MailOptions& options) {
  if (options.oauth_token_url.empty()) return std::nullopt;
  http::TokenRequest request;
  request.url = options.oauth_token_url;
  request.client_id = options.oauth_client_id;
  request.client_secret = options.oauth_client_secret;
  request.scope = options.oauth_scope;
  request.refresh_token = options.oauth_refresh_token;
  request.ca_file = options.ca_file;
  request.timeout = options.connect_timeout;
  return request;
}

}  // namespace

Result<SmtpSettings> settings_of(const MailOptions& options) {
  if (auto valid = broker::require_none(validate(options)); !valid) return valid.error();
  const auto url = parse_smtp_url(options.url).value();
  const auto& [host, port] = url.servers.front();
  const auto authority =
      fmt::format("{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]", port);
  const bool local = is_loopback(host) && options.ca_file.empty();
  const auto from = parse_mailbox(options.from).value_or(Mailbox());
  const auto name = options.ehlo_name.empty() ? default_ehlo_name(from) : options.ehlo_name;
  const auto oauth_user = options.oauth_user.empty() ? from.address : options.oauth_user;
  return SmtpSettings{authority,
                      url.scheme + "://" + authority + "/" + uri_encoded(name),
                      options.oauth_token_url.empty() ? url.user : oauth_user,
                      url.password,
                      url.scheme == "smtps" || !(options.plain_text || local),
                      options.ca_file,
                      options.connect_timeout,
                      from,
                      allowances_of(options, from),
                      token_request_of(options)};
}

}  // namespace mail

std::vector<std::string> validate(const MailOptions& options) {
  std::vector<std::string> faults;
  if (const auto url = mail::parse_smtp_url(options.url)) {
    mail::check_tls(options, *url, faults);
    mail::check_oauth(options, *url, faults);
  } else {
    faults.push_back(url.error().message);
  }
  if (!mail::is_sender(options.from)) {
    faults.emplace_back(
        "from in [routes.mail] must be one ASCII address, such as \"Shop <shop@example.com>\".");
  }
  if (!options.ehlo_name.empty() && !mail::is_ehlo_name(options.ehlo_name)) {
    faults.emplace_back("ehlo_name must be a host name, or an address such as [192.0.2.1].");
  }
  mail::check_allowances(options, faults);
  check_count(faults, "connections", options.connections, 1, MailOptions::max_connections);
  check_duration(faults, "interval", options.interval, milliseconds(0), MailOptions::max_interval);
  broker::check_timeout("connect_timeout", options.connect_timeout, faults);
  check_count(faults, "window", options.window, 1, Route::most_window);
  return faults;
}

}  // namespace postrider
