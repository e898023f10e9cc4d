#include "admin/http.hpp"

#include <arpa/inet.h>

#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace postrider::admin {
namespace {

template <class Number>
bool parse_whole(std::string_view text, Number& number, int base) {
  const auto* const end = text.data() + text.size();
  const auto [rest, fault] = std::from_chars(text.data(), end, number, base);
  return fault == std::errc() && rest == end;
}

std::optional<ListenAddress> parse_ip(std::string_view host) {
  const bool v6 = host.starts_with('[') && host.ends_with(']');
  const std::string ip(v6 ? host.substr(1, host.size() - 2) : host);
  in6_addr bytes{};
  if (::inet_pton(v6 ? AF_INET6 : AF_INET, ip.c_str(), &bytes) != 1) return std::nullopt;
  return ListenAddress{ip, 0, v6 ? ip == "::1" : ip.starts_with("127.")};
}

}  // namespace

std::string_view Request::header(const std::string& name) const {
  const auto found = headers.find(name);
  return found == headers.end() ? std::string_view() : std::string_view(found->second);
}

Response problem(unsigned status, std::string_view detail) {
  using Json = nlohmann::ordered_json;
  const Json body{{"status", status}, {"detail", detail}};
  return {status, "application/problem+json",
          body.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n"};
}

Result<ListenAddress> parse_listen_address(std::string_view text) {
  const auto colon = text.rfind(':');
  auto address = parse_ip(text.substr(0, colon));
  if (!address || colon == text.npos || !parse_whole(text.substr(colon + 1), address->port, 10)) {
    return config_error(fmt::format(
        "'{}' is not an IP address with a port. Write 127.0.0.1:7678 or [::1]:7678.", text));
  }
  return *address;
}

bool is_ip_literal(std::string_view host) {
  return parse_ip(host).has_value();
}

Error config_error(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "admin", ""};
}

}  // namespace postrider::admin
