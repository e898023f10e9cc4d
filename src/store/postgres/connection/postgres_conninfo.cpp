#include "store/postgres/connection/postgres_conninfo.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <string_view>

#include "base/url.hpp"

namespace postrider::store::postgres {
namespace {

auto parse_conninfo(const std::string& conninfo) {
  return std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)>(
      PQconninfoParse(conninfo.c_str(), nullptr), &PQconninfoFree);
}

/// From the connection string, else from the keyword's environment variable, else empty.
std::string connection_setting(const PQconninfoOption* option, std::string_view keyword) {
  for (; option != nullptr && option->keyword != nullptr; ++option) {
    if (option->keyword != keyword) continue;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): libpq reads it in the same way
    const char* const value = option->val != nullptr ? option->val : std::getenv(option->envvar);
    return value == nullptr ? "" : value;
  }
  return {};
}

bool is_this_machine(std::string_view host) {
  const bool socket = host.empty() || host.starts_with('/') || host.starts_with('@');
  return socket || is_loopback_host(host);
}

/// An empty string is an empty list.
std::vector<std::string> split_at_commas(const std::string& text) {
  if (text.empty()) return {};
  const auto entries = split_hosts(text);
  return {entries.begin(), entries.end()};
}

}  // namespace

bool is_malformed(const std::string& conninfo) {
  const bool url = conninfo.starts_with("postgresql://") || conninfo.starts_with("postgres://");
  if (!parse_conninfo(conninfo)) return url || conninfo.find('=') != std::string::npos;
  if (!url) return false;
  // libpq looks for the end of the credentials only up to here.
  const auto end = conninfo.find_first_of("/@", conninfo.find("//") + 2);
  return end != std::string::npos && conninfo.find('@', end + 1) < conninfo.find('?', end);
}

// libpq's own message may quote a part of the password, so only known names are repeated.
std::string advice_for_malformed(const std::string& conninfo) {
  char* message = nullptr;
  PQconninfoFree(PQconninfoParse(conninfo.c_str(), &message));
  const std::string refusal = message == nullptr ? "" : message;
  PQfreemem(message);
  for (const std::string name :
       {"require_auth", "sslcertmode", "gssdelegation", "load_balance_hosts", "sslnegotiation",
        "sslkeylogfile", "min_protocol_version", "max_protocol_version", "scram_client_key",
        "scram_server_key", "oauth_issuer", "oauth_client_id", "oauth_client_secret",
        "oauth_scope"}) {
    if (refusal.find('"' + name + '"') == std::string::npos || parse_conninfo(name + "=")) continue;
    return fmt::format(
        "The parameter {} needs a newer libpq than this one, which is version {}. "
        "Remove the parameter, or use a newer libpq.",
        name, PQlibVersion() / 10'000);
  }
  return "Check the names of its parameters, and in a URL write @, / and % of a password as %40, "
         "%2F and %25.";
}

Result<std::string> current_conninfo(const PostgresOptions& options, Deadline deadline) {
  if (!options.conninfo_source) return options.conninfo;
  auto conninfo = options.conninfo_source(deadline);
  if (!conninfo || !is_malformed(*conninfo)) return conninfo;
  return Error{
      ErrorCode::config_invalid, Disposition::stop,
      "the connection string has changed and cannot be read. " + advice_for_malformed(*conninfo),
      "postgres", ""};
}

const char* default_ssl_mode(const std::string& conninfo) {
  auto options = parse_conninfo(conninfo);
  if (!options) options = parse_conninfo("");  // a bare name of a database
  const auto setting = [&](const char* name) { return connection_setting(options.get(), name); };
  if (!setting("sslmode").empty() || !setting("service").empty()) return nullptr;
  const auto hosts = setting("host") + "," + setting("hostaddr");
  return std::ranges::all_of(split_hosts(hosts), is_this_machine) ? nullptr : "verify-full";
}

HostList host_list(const std::string& conninfo) {
  auto options = parse_conninfo(conninfo);
  if (!options) options = parse_conninfo("");  // a bare name of a database
  const auto setting = [&](const char* name) { return connection_setting(options.get(), name); };
  const auto names = split_at_commas(setting("host"));
  const auto addresses = split_at_commas(setting("hostaddr"));
  auto ports = split_at_commas(setting("port"));
  const auto count = std::max(names.size(), addresses.size());
  if (ports.size() == 1) ports.assign(count, std::string(ports.front()));
  std::ranges::replace(ports, std::string(), std::string("5432"));
  const auto is_complete = [&](const std::vector<std::string>& entries) {
    return entries.empty() ||
           (entries.size() == count && std::ranges::count(entries, std::string()) == 0);
  };
  if (count < 2 || !is_complete(names) || !is_complete(addresses) || !is_complete(ports)) return {};

  HostList list{std::vector<Host>(count)};
  for (std::size_t i = 0; i < count; ++i) {
    if (!names.empty()) list.hosts[i].name = names[i];
    if (!addresses.empty()) list.hosts[i].address = addresses[i];
    if (!ports.empty()) list.hosts[i].port = ports[i];
  }
  const auto timeout = setting("connect_timeout");
  int seconds = 0;
  std::from_chars(timeout.data(), timeout.data() + timeout.size(), seconds);
  if (seconds > 0) list.connect_timeout = std::chrono::seconds(seconds);
  list.prefer_writable = setting("target_session_attrs").empty();
  return list;
}

}  // namespace postrider::store::postgres
