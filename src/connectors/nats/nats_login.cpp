#include "connectors/nats/nats_login.hpp"

#include <unistd.h>

#include <initializer_list>

#include "base/utf8.hpp"
#include "connectors/common/option_checks.hpp"
#include "connectors/common/server_url.hpp"
#include "connectors/nats/nats_errors.hpp"

namespace postrider::nats {
namespace {

constexpr std::uint16_t default_port = 4222;
constexpr std::string_view tls_scheme = "nats+tls";
constexpr milliseconds ping_interval{10'000};  // two unanswered pings end the connection

Result<broker::ServerUrl> parse_url(std::string_view text) {
  auto url = broker::parse_server_url(text, default_port);
  if (!url) return url;
  if (url->scheme != "nats" && url->scheme != tls_scheme) {
    return broker::bad_url("The URL must begin with nats:// or nats+tls://.");
  }
  if (!url->path.empty())
    return broker::bad_url("The URL has a path, which NATS does not use; remove it.");
  // libnats 3.4 puts them into JSON without escaping.
  const auto login = url->user + url->password;
  if (login.find_first_of("\"\\") != std::string::npos || first_control(login)) {
    return broker::bad_url(
        "libnats cannot send a quote, backslash or control character in a login; choose another.");
  }
  return url;
}

natsStatus first_failure(std::initializer_list<natsStatus> statuses) {
  for (const auto status : statuses) {
    if (status != NATS_OK) return status;
  }
  return NATS_OK;
}

natsStatus set_servers(natsOptions* native, const broker::ServerUrl& url) {
  std::vector<std::string> urls;
  for (const auto& [host, port] : url.servers) {
    const auto name = host.find(':') == std::string::npos ? host : "[" + host + "]";
    urls.push_back("nats://" + name + ":" + std::to_string(port));
  }
  std::vector<const char*> texts;
  for (const auto& one : urls)
    texts.push_back(one.c_str());
  return natsOptions_SetServers(native, texts.data(), static_cast<int>(texts.size()));
}

natsStatus set_credentials(natsOptions* native, const broker::ServerUrl& url,
                           const std::string& file) {
  if (!file.empty()) return natsOptions_SetUserCredentialsFromFiles(native, file.c_str(), nullptr);
  if (!url.user.empty())
    return natsOptions_SetUserInfo(native, url.user.c_str(), url.password.c_str());
  return url.password.empty() ? NATS_OK : natsOptions_SetToken(native, url.password.c_str());
}

natsStatus set_tls(natsOptions* native, const NatsConnectionOptions& options) {
  auto status = natsOptions_SetSecure(native, true);
  if (status == NATS_OK && !options.ca_file.empty()) {
    status = natsOptions_LoadCATrustedCertificates(native, options.ca_file.c_str());
  }
  if (status != NATS_OK || options.key_file.empty()) return status;
  return natsOptions_LoadCertificatesChain(native, options.certificate_file.c_str(),
                                           options.key_file.c_str());
}

// Errors are read from the connection. Without a handler libnats prints them to standard error.
void ignore_error(natsConnection* /*client*/, natsSubscription* /*subscription*/,
                  natsStatus /*status*/, void* /*closure*/) {}

natsStatus configure(natsOptions* native, const broker::ServerUrl& url,
                     const NatsConnectionOptions& options) {
  return first_failure({
      set_servers(native, url),
      set_credentials(native, url, options.credentials_file),
      url.scheme == tls_scheme ? set_tls(native, options) : NATS_OK,
      natsOptions_SetName(native, "postrider"),
      // A reconnect inside the library would hide the loss and send buffered messages late.
      natsOptions_SetAllowReconnect(native, false),
      natsOptions_SetTimeout(native, options.connect_timeout.count()),
      natsOptions_SetWriteDeadline(native, options.connect_timeout.count()),
      natsOptions_SetPingInterval(native, ping_interval.count()),
      natsOptions_SetErrorHandler(native, ignore_error, nullptr),
  });
}

Result<void> check_readable(const NatsConnectionOptions& options) {
  for (const auto& file :
       {options.credentials_file, options.ca_file, options.certificate_file, options.key_file}) {
    if (file.empty() || ::access(file.c_str(), R_OK) == 0) continue;
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 file + " cannot be read; check its path and permissions.", "nats", ""};
  }
  return {};
}

}  // namespace

std::vector<std::string> faults_of(const NatsConnectionOptions& options) {
  std::vector<std::string> faults;
  const auto url = parse_url(options.url);
  if (!url) faults.push_back(url.error().message);
  if (options.certificate_file.empty() != options.key_file.empty()) {
    faults.emplace_back(
        "certificate_file and key_file must be used together; set both or neither.");
  }
  if (url && url->scheme != tls_scheme && !(options.ca_file.empty() && options.key_file.empty())) {
    faults.emplace_back("Certificates are given but the URL does not use TLS; write nats+tls://.");
  }
  if (url && !url->password.empty() && !options.credentials_file.empty()) {
    faults.emplace_back("Both the URL and credentials_file hold a login; remove one.");
  }
  broker::check_timeout("connect_timeout", options.connect_timeout, faults);
  return faults;
}

Result<Client> log_in(const NatsConnectionOptions& options) {
  const auto url = parse_url(options.url);
  if (!url) return url.error();
  if (auto readable = check_readable(options); !readable) return readable.error();
  natsOptions* native = nullptr;
  auto status = natsOptions_Create(&native);
  const std::unique_ptr<natsOptions, void (*)(natsOptions*)> owner(native, natsOptions_Destroy);
  if (status == NATS_OK) status = configure(native, *url, options);
  natsConnection* client = nullptr;
  if (status == NATS_OK) status = natsConnection_Connect(&client, native);
  if (status != NATS_OK) return error_of(status);
  return Client(client, natsConnection_Destroy);
}

}  // namespace postrider::nats
