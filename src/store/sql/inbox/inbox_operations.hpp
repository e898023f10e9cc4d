#pragma once
/// \file
/// What people do with the messages that receivers have stored: `InboxOperations`.
///
/// Each call is one transaction on a connection of the object's own, and each change leaves a line
/// in the audit. Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/inbox_store.hpp>
#include <postrider/operations.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

#include "values/inbox_lookup.hpp"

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
  /// Use a factory of postrider/store/, such as `make_sqlite_inbox_operations`.
  explicit InboxOperations(std::shared_ptr<store::Connection> connection)
      : connection_(std::move(connection)) {}

  Result<std::vector<InboxBacklog>> backlog(Deadline deadline);
  /// Order: by id, which is the order of arrival.
  Result<std::vector<InboxEntry>> list(const InboxFilter& filter, Deadline deadline);
  /// Errors: `not_found`, here and below.
  Result<StoredMessage> get(std::int64_t id, Deadline deadline);

  /// Makes a message due now, with all its attempts. If the version check stopped it, that check
  /// is waived.
  Result<void> retry(std::int64_t id, const Operator& who, Deadline deadline);
  /// Deletes a dead letter and counts it as processed: its line goes on, the next version is
  /// expected, and a later copy is a duplicate. Errors: `invalid_argument` when it is pending.
  Result<void> discard(std::int64_t id, const Operator& who, Deadline deadline);

  // The next three serve a receiver whose handler runs in another process. They write no audit.

  /// Returns whether the message has a receipt. Errors: `other_content` if its hash differs.
  Result<bool> has_receipt(const InboxMessage& identity, Deadline deadline);
  /// Opens no transaction and takes no lock.
  Result<InboxTraces> find_traces(const InboxLookup& lookup, Deadline deadline);
  using Work = std::function<Result<void>(InboxStore&)>;
  /// Runs `work` in one transaction, which its error rolls back. After a deadlock it may run again.
  /// The store that it gets has no handler, and leaves the transaction to this function.
  Result<void> transact(Deadline deadline, const Work& work);

 private:
  std::shared_ptr<store::Connection> connection_;
};

}  // namespace postrider
