#pragma once
/// \file
/// The inbox: delivery at least once becomes an effect exactly once.
///
/// A receiver writes the message's identity into a table of its own database in the transaction of
/// the effect, and acknowledges the message after the commit. The primary key of that table lets
/// one of two deliveries through; the other finds the receipt.
///
///     BEGIN
///       claim(…)                insert (consumer, source, message id)
///         inserted              → write the effect                 → processed
///         was there             → skip the effect                  → duplicate
///         was there, other hash → error `conflict`
///     COMMIT, then acknowledge; after an error: ROLLBACK and do not acknowledge
///
/// A process that dies before the commit leaves neither receipt nor effect, so the redelivery does
/// it; one that dies behind it leaves both, so the redelivery is a duplicate.
///
/// `claim` of postrider/client.hpp writes the receipt.

#include <cstdint>
#include <string>
#include <string_view>

#include <postrider/content_hash.hpp>
#include <postrider/result.hpp>
#include <postrider/schema.hpp>

namespace postrider {

/// Which message it is, to whom. Each text has 1 to 255 bytes.
struct InboxMessage {
  std::string consumer;      ///< whose effect: two consumers of one database each do their own
  std::string source;        ///< whose ids these are: the sending service or its outbox
  std::string message_id;    ///< the event's id, the same on every delivery
  ContentHash content_hash;  ///< of what was delivered; see `content_hash`
};

/// Tells whether `message` may be recorded. Errors: as of `check` of an event.
[[nodiscard]] Result<void> check(const InboxMessage& message);

enum class InboxResult : std::uint8_t {
  processed,  ///< the handler ran; commit, then acknowledge
  duplicate,  ///< it ran before; acknowledge
};

[[nodiscard]] std::string_view to_string(InboxResult result) noexcept;

/// The error of a message id that comes with other content than before: somebody reuses ids, or a
/// message was changed on its way. Set it aside for a person; never acknowledge it away.
[[nodiscard]] Error other_content(std::string_view origin);

}  // namespace postrider
