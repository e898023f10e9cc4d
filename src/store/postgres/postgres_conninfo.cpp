#include "store/postgres/postgres_conninfo.hpp"

#include <libpq-fe.h>

#include <cstdlib>
#include <memory>
#include <sstream>
#include <string_view>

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
  const bool numeric = host.find_first_not_of("0123456789.") == std::string_view::npos;
  return socket || host == "localhost" || host == "::1" || (numeric && host.starts_with("127."));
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

const char* default_ssl_mode(const std::string& conninfo) {
  auto options = parse_conninfo(conninfo);
  if (!options) options = parse_conninfo("");  // a bare name of a database
  const auto setting = [&](const char* name) { return connection_setting(options.get(), name); };
  if (!setting("sslmode").empty() || !setting("service").empty()) return nullptr;
  std::istringstream hosts(setting("host") + "," + setting("hostaddr"));
  for (std::string host; std::getline(hosts, host, ',');) {
    if (!is_this_machine(host)) return "verify-full";
  }
  return nullptr;
}

}  // namespace postrider::store::postgres
