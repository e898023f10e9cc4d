#pragma once
/// \file
/// The inbox's tables on the SQL model, and an `InboxStore` on them whose caller can be suspended
/// between any two statements.
///
/// `engine::InboxProcessor` is blocking code. To interleave it without threads, a session keeps
/// a journal of the answers that it gave. A suspended session fails every call, which makes the
/// processor return; in its next turn the same work is run again and gets the journal's answers, up
/// to the first statement that is new.

#include <any>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/inbox_store.hpp>

#include "simulator/sql_table.hpp"
#include "simulator/world.hpp"

namespace postrider::simulation {

/// Where a message stands that its client runs in a shared transaction.
enum class Sharing : std::uint8_t { none, waiting, running, committed, failed };

/// One connection, for one piece of work.
struct InboxSession {
  std::vector<std::any> journal;
  std::size_t statements_left = 0;  ///< in this turn
  bool suspended = false;           ///< what the processor has returned means nothing
  bool broken = false;
  TransactionId transaction = autocommit;
  std::optional<InboxMessage> claimed;  ///< in the open transaction
  bool handled = false;
  Sharing sharing = Sharing::none;
};

struct InboxDatabase {
  /// Message id and content hash.
  using Identity = std::pair<std::string, decltype(ContentHash::bytes)>;

  InboxDatabase(Dialect dialect, unsigned faults) : sql(dialect), fault_percent(faults) {}

  SqlDatabase sql;
  unsigned fault_percent;  ///< of statements
  SqlTable<ContentHash, std::string> receipts{sql};
  SqlTable<StoredMessage, Identity> messages{sql};
  SqlTable<std::int64_t, std::string> versions{sql};
  ReceiptHorizon horizon;
  std::vector<TransactionId> orphans;  ///< their clients are gone, and the server has not noticed
};

/// The application behind the store.
struct InboxApplication {
  std::function<Result<void>(const ReceivedEvent&)> handle;
  std::function<void(const std::string& message_id)> on_effect_committed;
  /// A clear message is left to the world, which runs it in a transaction together with others.
  bool shares = false;
};

/// Starts at the beginning of the session's journal. Ownership: the references are borrowed.
[[nodiscard]] std::unique_ptr<InboxStore> resume_session(Run& run, InboxDatabase& database,
                                                         InboxSession& session,
                                                         const InboxApplication& application);

}  // namespace postrider::simulation
