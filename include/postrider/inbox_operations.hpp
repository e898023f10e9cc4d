#pragma once
/// \file
/// What people do with the messages that receivers have stored: `InboxOperations`.
///
/// Each call is one transaction on a connection of the object's own, and each change leaves a line
/// in the audit. Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/inbox_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// What one consumer has stored of one source and queue.
struct InboxBacklog {
  std::string consumer;
  std::string source;
  std::int64_t pending = 0;
  std::int64_t failed = 0;
  Timestamp oldest_received_at;
  std::string queue = {};  ///< empty for messages that any receiver of the consumer may process
};

struct InboxFilter {
  static constexpr std::size_t most_limit = 10'000;

  std::string consumer;  ///< empty: all
  std::optional<InboxStatus> status;
  std::int64_t after = 0;  ///< the last id of the previous page
  std::size_t limit = 50;  ///< more than `most_limit` counts as that
};

class InboxOperations {
 public:
  virtual ~InboxOperations() = default;

  virtual Result<std::vector<InboxBacklog>> backlog(Deadline deadline) = 0;
  /// Order: by id, which is the order of arrival.
  virtual Result<std::vector<InboxEntry>> list(const InboxFilter& filter, Deadline deadline) = 0;
  /// Errors: `not_found`, here and below.
  virtual Result<StoredMessage> get(std::int64_t id, Deadline deadline) = 0;

  /// Makes a message due now, with all its attempts. If the version check stopped it, that check
  /// is waived.
  virtual Result<void> retry(std::int64_t id, const Operator& who, Deadline deadline) = 0;
  /// Deletes a dead letter and counts it as processed: its line goes on, the next version is
  /// expected, and a later copy is a duplicate. Errors: `invalid_argument` when it is pending.
  virtual Result<void> discard(std::int64_t id, const Operator& who, Deadline deadline) = 0;

  // The next two serve a receiver whose handler runs in another process. They write no audit.

  /// Returns whether the message has a receipt. Errors: `other_content` if its hash differs.
  virtual Result<bool> has_receipt(const InboxMessage& /*identity*/, Deadline /*deadline*/) {
    return cannot_receive();
  }
  using Work = std::function<Result<void>(InboxStore&)>;
  /// Runs `work` in one transaction, which its error rolls back. After a deadlock it may run again.
  /// The store that it gets has no handler, and leaves the transaction to this function.
  virtual Result<void> transact(Deadline /*deadline*/, const Work& /*work*/) {
    return cannot_receive();
  }

 private:
  static Error cannot_receive() {
    return {ErrorCode::unsupported, Disposition::stop,
            "this store cannot receive messages. Use PostgreSQL, MariaDB or SQLite.", "inbox", ""};
  }
};

}  // namespace postrider
