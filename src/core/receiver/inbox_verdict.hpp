#pragma once
/// \file
/// Whether a message may be handled now, and what becomes of one that was not: the whole policy of
/// a receiver.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/receiver_values.hpp>

#include "core/receiver/arrival.hpp"

namespace postrider::core {

/// What one transaction for a message came to.
struct InboxOutcome {
  enum class Kind : std::uint8_t {
    processed,
    duplicate,            ///< it has a receipt, or a copy of it is stored
    behind,               ///< an earlier message of its aggregate is stored
    suspect,              ///< its attempt has to be counted before it is made
    contention,           ///< the database asked for a repetition
    version_gap,          ///< an earlier version is missing
    version_stale,        ///< another message had its version
    content_conflict,     ///< another message had its id
    older_than_receipts,  ///< the purge may have deleted its receipt
    undecodable,
    snoozed,   ///< the handler has put it off, or there is no handler yet
    refused,   ///< the handler may succeed later
    rejected,  ///< the handler never will
  };

  Kind kind = Kind::processed;
  std::string code = {};                   ///< the handler's
  std::optional<milliseconds> delay = {};  ///< the handler's, in place of the next retry delay
  std::string detail = {};
  bool early = false;  ///< it waits for a message that may be behind it in its line
  ErrorText error = {};

  [[nodiscard]] bool settled() const { return kind == Kind::processed || kind == Kind::duplicate; }
};

/// Why a message may not be handled now; nothing when it may.
using Obstacle = std::optional<InboxOutcome::Kind>;

/// For a message that comes from the broker.
[[nodiscard]] Obstacle check_line(const InboxLine& line, const Arrival& arrival);
/// For a stored one.
[[nodiscard]] Obstacle check_line(const InboxLine& line, const InboxEntry& entry);
/// `last` is the highest version that was processed. Requires: `version` is not negative.
[[nodiscard]] Obstacle check_version(std::int64_t version, std::optional<std::int64_t> last,
                                     const ReceiverOptions& options);

/// The `attempts` before this one have left `last_code`. Requires: the outcome is not settled.
[[nodiscard]] InboxVerdict judge_message(const InboxOutcome& outcome, int attempts,
                                         const ReceiverOptions& options,
                                         std::string_view last_code = {});

/// What is committed before a stored message is handled, and stays if the process dies of it. A
/// dead letter when that has happened too often.
[[nodiscard]] InboxVerdict presume_crash(const InboxEntry& entry, const ReceiverOptions& options);

}  // namespace postrider::core
