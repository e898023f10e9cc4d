#pragma once
/// \file
/// The transactions of a receiver, on one connection of the application.
///
///   delivered   {receipt, checks, handler}; if that is rolled back: {insert the row}
///   stored      {count the attempt}, {lock, receipt, checks, handler, delete the row};
///               if that is rolled back: {update the row}
///   lookup      one read, after which a clear message skips the checks; see
///               core/receiver/read_ahead.hpp
///
/// A handler's failure counts only if the same connection can then record it. That is what tells a
/// bad message from a database that is down, whatever error the handler has made of it.
///
/// Thread safety: one thread at a time.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/inbox_store.hpp>

#include "core/receiver/inbox_verdict.hpp"
#include "core/receiver/receiver_core.hpp"
#include "values/inbox_lookup.hpp"

namespace postrider::engine {

/// Decodes `message` with the application's function and identifies it.
[[nodiscard]] core::Arrival arrival_of(IncomingMessage message, const ReceiverOptions& options);

/// What one piece of work has committed.
struct WorkReport {
  std::string message_id;
  std::string type;
  std::optional<InboxResult> result;    ///< the message is done with
  std::optional<InboxVerdict> verdict;  ///< the message is stored
  std::vector<core::DueMessage> due;
  core::ScanProgress scan = {};
  core::Findings findings = {};
};

class InboxProcessor {
 public:
  /// Ownership: both must outlive it.
  InboxProcessor(const ReceiverOptions& options, const InboxStoreFactory& stores)
      : options_(&options), stores_(&stores) {}

  /// Errors: the database has failed. The work may be repeated, and gets a new connection.
  [[nodiscard]] Result<WorkReport> run(const core::Work& work);

 private:
  /// One message on its way through the transactions.
  struct Subject {
    const core::Arrival& arrival;
    const StoredMessage* stored = nullptr;  ///< as it was before this attempt was counted
    bool has_line = false;                  ///< its line has stored messages
    std::optional<std::int64_t> next = {};  ///< the stored message whose turn it is now
    bool is_clear = false;                  ///< only during its first transaction
  };

  Result<WorkReport> process(const core::Work& work);
  Result<WorkReport> process(const core::Scan& scan);
  Result<WorkReport> process(const core::Lookup& lookup);
  Result<WorkReport> process(const core::DueMessage& due);

  Result<WorkReport> settle(Subject subject);
  Result<core::InboxOutcome> attempt(Subject& subject);
  Result<core::InboxOutcome> attempt_once(Subject& subject);
  Result<core::InboxOutcome> admit_and_handle(Subject& subject);
  Result<core::Obstacle> find_obstacle(Subject& subject);
  core::InboxOutcome handle(const ReceivedEvent& event);
  Result<void> advance_line(Subject& subject);
  Result<void> wake_head(Subject& subject, const InboxLine& line);
  Result<void> defer(Subject& subject, const InboxVerdict& verdict);
  Result<InboxLine> line_of(const Subject& subject);
  /// Null if the store cannot read ahead.
  [[nodiscard]] ReadAheadStore* read_ahead_store() const;

  template <class Body>
  auto in_transaction(Body body) -> decltype(body());

  const ReceiverOptions* options_;
  const InboxStoreFactory* stores_;
  std::unique_ptr<InboxStore> store_;
};

}  // namespace postrider::engine
