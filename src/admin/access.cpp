#include "admin/access.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/digest.hpp"

namespace postrider::admin {
namespace {

constexpr int most_failures = 20;  // per peer and window
constexpr std::chrono::seconds failure_window{60};
constexpr std::size_t most_failing_peers = 10'000;

std::string_view without_port(std::string_view host) {
  const auto end = host.find_last_not_of("0123456789");
  return end != host.npos && host[end] == ':' ? host.substr(0, end) : host;
}

// Browsers set these headers, and a page cannot forge them. Other clients send neither.
bool is_cross_origin(const Request& request) {
  const auto site = request.header("sec-fetch-site");
  if (!site.empty()) return site != "same-origin" && site != "none";
  const auto origin = request.header("origin");
  return !origin.empty() && !origin.ends_with(fmt::format("://{}", request.header("host")));
}

Response with_header(Response response, const std::string& name, std::string value) {
  response.headers[name] = std::move(value);
  return response;
}

}  // namespace

AccessControl::AccessControl(const std::vector<std::string>& hosts, std::vector<TokenEntry> tokens)
    : tokens_(std::move(tokens)) {
  for (const auto& host : hosts)
    hosts_.push_back(lower_case(without_port(host)));
}

std::optional<Response> AccessControl::check_host(const Request& request) const {
  const auto host = lower_case(without_port(request.header("host")));
  if (is_ip_literal(host) || std::ranges::find(hosts_, host) != hosts_.end()) return std::nullopt;
  return problem(421, "This host name is not served. Add it to admin.hosts.");
}

std::variant<Principal, Response> AccessControl::authorize(const Request& request, Role needed,
                                                           Timestamp now) {
  if (is_cross_origin(request)) return problem(403, "Requests from other origins are refused.");
  const auto principal = authenticate(request, now);
  if (principal && allows(principal->role, needed)) return *principal;
  if (principal) {
    return problem(
        403, fmt::format("This needs a token with the role {}. `postrider token` creates one.",
                         to_string(needed)));
  }
  // A valid token is never locked out: behind a proxy, all clients have one address.
  if (request.headers.contains("authorization") && fails_too_often(request.peer, now)) {
    return with_header(problem(429, "Too many invalid tokens. Try again later."), "Retry-After",
                       std::to_string(failure_window.count()));
  }
  return with_header(problem(401, "A valid bearer token is required."), "WWW-Authenticate",
                     "Bearer");
}

std::optional<Principal> AccessControl::authenticate(const Request& request, Timestamp now) const {
  constexpr std::string_view scheme = "bearer ";
  const auto credentials = request.header("authorization");
  if (lower_case(credentials.substr(0, scheme.size())) != scheme) return std::nullopt;
  const auto hash = hash_of_token(credentials.substr(scheme.size()));
  std::optional<Principal> found;
  for (const auto& token : tokens_) {
    const bool current = !token.expires_at || now < *token.expires_at;
    if (equal_in_constant_time(hash, token.hash) && current) found = token.principal;
  }
  return found;
}

bool AccessControl::fails_too_often(const std::string& peer, Timestamp now) {
  if (std::chrono::abs(now - window_start_) >= failure_window) {
    window_start_ = now;
    failures_.clear();
  }
  return failures_.size() >= most_failing_peers || ++failures_[peer] > most_failures;
}

}  // namespace postrider::admin
