#pragma once
/// \file
/// The table of what mail servers mean when they refuse.

#include <cstdint>
#include <string_view>

namespace postrider::mail {

enum class Cause : std::uint8_t {
  unlisted,     ///< The table does not say.
  mail,         ///< a recipient or the content of this mail
  account,      ///< the account, the sender or the server, so that other mails would fail too
  rate,         ///< too many mails in a short time
  connections,  ///< too many at the same time
};

struct ReplyMeaning {
  Cause cause = Cause::unlisted;
  std::string_view advice;  ///< one or two sentences; empty for `unlisted` and `mail`
};

/// `status` is the enhanced status code, such as 5.1.1, or empty. `text` is the whole reply.
[[nodiscard]] ReplyMeaning meaning_of_reply(std::string_view status, std::string_view text);

}  // namespace postrider::mail
