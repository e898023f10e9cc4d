#include "admin/token.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/http.hpp"
#include "base/digest.hpp"
#include "base/timestamp_text.hpp"

namespace postrider::admin {
namespace {

constexpr std::array<std::string_view, 4> role_names{"viewer", "participant", "operator", "admin"};
constexpr std::size_t most_name_bytes = 64;
constexpr std::size_t hash_digits = 64;

bool is_hash(std::string_view text) {
  return text.size() == hash_digits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

}  // namespace

std::string_view to_string(Role role) noexcept {
  return role_names[static_cast<std::size_t>(role)];
}

std::optional<Role> parse_role(std::string_view text) noexcept {
  const auto* const found = std::find(role_names.begin(), role_names.end(), text);
  if (found == role_names.end()) return std::nullopt;
  return static_cast<Role>(found - role_names.begin());
}

std::string to_string(const TokenEntry& entry) {
  auto text =
      fmt::format("{}:{}:{}", entry.principal.name, to_string(entry.principal.role), entry.hash);
  return entry.expires_at ? fmt::format("{}:{}", text, timestamp_text(*entry.expires_at)) : text;
}

std::optional<TokenEntry> parse_token_entry(std::string_view text) {
  const auto parts = split(text, ':');
  if (parts.size() < 3 || !is_token_name(parts[0]) || !is_hash(parts[2])) return std::nullopt;
  const auto role = parse_role(parts[1]);
  if (!role) return std::nullopt;
  TokenEntry entry{{parts[0], *role}, parts[2], std::nullopt};
  if (parts.size() == 3) return entry;
  // The expiry has colons of its own.
  entry.expires_at = parse_timestamp(text.substr(to_string(entry).size() + 1));
  if (!entry.expires_at) return std::nullopt;
  return entry;
}

bool is_token_name(std::string_view name) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '@' || c == '-';
  };
  return !name.empty() && name.size() <= most_name_bytes && std::ranges::all_of(name, allowed);
}

Result<std::string> generate_token() {
  std::array<std::uint8_t, 32> bytes{};
  if (::getentropy(bytes.data(), bytes.size()) != 0) {
    return Error{ErrorCode::internal, Disposition::stop,
                 "the system provides no random bytes. Allow the system call getrandom.", "admin",
                 ""};
  }
  // The prefix lets secret scanners recognise a leaked token.
  return fmt::format("postrider_{:02x}", fmt::join(bytes, ""));
}

std::string hash_of_token(std::string_view token) {
  return fmt::format("{:02x}", fmt::join(sha256({token}), ""));
}

}  // namespace postrider::admin
