#pragma once
/// \file
/// Bearer tokens. The configuration holds only their hashes, as NAME:ROLE:SHA256[:EXPIRY]. A fast
/// hash is enough, because a token is 256 random bits and not a password.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::admin {

/// In text they are viewer, participant, operator and admin. A participant may only reply to sagas.
enum class Role : std::uint8_t { view, participate, operate, administer };

/// Each role includes the ones before it, except that a participant cannot view anything.
[[nodiscard]] constexpr bool allows(Role held, Role needed) noexcept {
  return held == Role::participate ? needed == held : held >= needed;
}

[[nodiscard]] std::string_view to_string(Role role) noexcept;
[[nodiscard]] std::optional<Role> parse_role(std::string_view text) noexcept;

/// Who makes a request. The name goes into the audit.
struct Principal {
  std::string name;
  Role role = Role::view;
};

struct TokenEntry {
  Principal principal;
  std::string hash;
  std::optional<Timestamp> expires_at;
};

[[nodiscard]] std::string to_string(const TokenEntry& entry);
[[nodiscard]] std::optional<TokenEntry> parse_token_entry(std::string_view text);
/// 1 to 64 letters, digits and characters of "._@-".
[[nodiscard]] bool is_token_name(std::string_view name);

/// Errors: `internal` when the system gives no random bytes.
[[nodiscard]] Result<std::string> generate_token();
[[nodiscard]] std::string hash_of_token(std::string_view token);

}  // namespace postrider::admin
