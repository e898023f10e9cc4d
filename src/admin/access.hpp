#pragma once
/// \file
/// Who may ask what of the admin server. Decisions only; the threats are in
/// docs/internals/controls.md.

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "admin/http.hpp"
#include "admin/token.hpp"

namespace postrider::admin {

/// Thread safety: one thread at a time.
class AccessControl {
 public:
  /// `hosts` are names beside localhost.
  AccessControl(const std::vector<std::string>& hosts, std::vector<TokenEntry> tokens);

  [[nodiscard]] bool has_tokens() const { return !tokens_.empty(); }

  /// The refusal of a request under a foreign host name, as DNS rebinding makes them.
  [[nodiscard]] std::optional<Response> check_host(const Request& request) const;

  /// Who is asking, or the refusal: the request comes from another site, or lacks the role.
  [[nodiscard]] std::variant<Principal, Response> authorize(const Request& request, Role needed,
                                                            Timestamp now);

 private:
  [[nodiscard]] std::optional<Principal> authenticate(const Request& request, Timestamp now) const;
  [[nodiscard]] bool fails_too_often(const std::string& peer, Timestamp now);

  std::vector<std::string> hosts_{"localhost"};
  std::vector<TokenEntry> tokens_;
  Timestamp window_start_;
  std::map<std::string, int> failures_;  // in this window, by peer
};

}  // namespace postrider::admin
