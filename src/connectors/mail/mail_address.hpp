#pragma once
/// \file
/// Mail addresses. Source: RFC 5321 and 6531, without quoted local parts and address literals.

#include <optional>
#include <string>
#include <string_view>

namespace postrider::mail {

struct Mailbox {
  std::string name;     ///< any UTF-8; may be empty
  std::string address;  ///< as `parse_address` returns it
};

/// Whether `text` is local@domain and holds nothing that could end an SMTP command, a header or an
/// entry of an address list.
[[nodiscard]] bool is_address(std::string_view text);

[[nodiscard]] bool is_ascii(std::string_view text) noexcept;

/// Returns `text` with an international domain in its ASCII form (xn--…), or nothing if it is no
/// address or its domain is invalid.
[[nodiscard]] std::optional<std::string> parse_address(std::string_view text);

/// Reads exactly one of `a@example.com`, `Name <a@example.com>` and `"Name" <a@example.com>`.
/// Returns nothing for anything else, and so for a list.
[[nodiscard]] std::optional<Mailbox> parse_mailbox(std::string_view text);

}  // namespace postrider::mail
