#pragma once
/// \file
/// Writes a mail in the Internet message format. Source: RFC 5322, 2045 to 2047, and 2231.
///
/// libcurl's MIME writer does not encode header text and chooses random boundaries, so it is not
/// used. Here all user text is encoded: it cannot end a header or a part, or make a line too long.

#include <string>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>

#include "connectors/mail/mail_payload.hpp"

namespace postrider::mail {

/// Lines end with CRLF. The result is ASCII unless an address is not. `Message-ID` is `id` at the
/// domain of `from`, which is also the sender unless the mail has its own.
[[nodiscard]] std::string mime_message(const Mail& mail, const Mailbox& from, const EventId& id,
                                       Timestamp date);

}  // namespace postrider::mail
