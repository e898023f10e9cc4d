#pragma once
/// \file
/// Reads and checks the JSON payload of a mail.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/result.hpp>

#include "connectors/mail/mail_address.hpp"

namespace postrider::mail {

/// Common providers accept 25 to 40 MB.
inline constexpr std::size_t max_payload_bytes = 32U << 20U;

struct Attachment {
  std::string filename;
  std::string content_type;  ///< printable ASCII
  std::string base64;        ///< valid, and without line breaks
};

/// Every string is valid UTF-8.
struct Mail {
  std::vector<Mailbox> to;
  std::vector<Mailbox> cc;
  std::vector<Mailbox> bcc;
  std::vector<Mailbox> reply_to;
  std::string subject;
  std::string text;
  std::string html;
  std::vector<Attachment> attachments;
  std::optional<Mailbox> from;
  std::vector<std::pair<std::string, std::string>> headers;  ///< values without control characters

  /// The addresses of `to`, `cc` and `bcc`, in that order.
  [[nodiscard]] std::vector<std::string> recipients() const;
};

/// Whether a header's value may be continued on a new line before the byte at `position`.
[[nodiscard]] inline bool can_fold_at(std::string_view value, std::size_t position) noexcept {
  return value[position] == ' ' && position + 1 < value.size() && value[position + 1] != ' ';
}

/// What a route allows its payloads to choose. Every entry is in lower case.
struct Allowances {
  std::vector<std::string> senders;  ///< addresses, and domains that begin with @
  std::vector<std::string> headers;
};

/// Errors: `reject`, with the name of the field and never its value.
[[nodiscard]] Result<Mail> parse_payload(std::string_view payload, const Allowances& allowed = {});

}  // namespace postrider::mail
