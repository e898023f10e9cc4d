#pragma once
/// \file
/// The seam between a receiver and the application's database: `InboxStore`.
///
/// It is one connection of the application together with the handler that writes through it, so
/// that receipt and effect share a transaction. Applications get one from `sqlite_inbox_store`,
/// `postgres_inbox_store` or `mariadb_inbox_store` and call nothing of it themselves.
///
/// Requires: every call but `begin` and `roll_back` is made inside a transaction.
/// Blocking: as the application's connection does. Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/inbox.hpp>
#include <postrider/job.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

namespace postrider {

class InboxStore {
 public:
  virtual ~InboxStore() = default;

  /// Opens a transaction on the connection. Requires: none is open.
  /// Errors: those of the database. No transaction is open then.
  virtual Result<void> begin() = 0;
  /// Commits the receipt together with everything that the handler has written.
  /// Errors: those of the database. After `in_doubt`, both may be stored, and the next copy of the
  /// message finds out by its receipt. `reject` counts as a failure of the handler, as when it has
  /// broken a deferred constraint.
  virtual Result<void> commit() = 0;
  /// Idempotent; nothing after `commit`.
  virtual void roll_back() noexcept = 0;

  /// Writes the receipt; see inbox.hpp.
  virtual Result<InboxResult> claim(const InboxMessage& identity) = 0;
  /// Returns whether the message has a receipt with the same hash. Takes no lock.
  virtual Result<bool> has_equal_receipt(const InboxMessage& /*identity*/) { return false; }
  /// Calls the application's handler, which may throw.
  virtual Result<void> handle(const ReceivedEvent& event) = 0;
  /// The receiver calls this. A store overrides it if its handler has failure codes of its own.
  virtual Result<JobOutcome> run_handler(const ReceivedEvent& event) {
    if (auto handled = handle(event); !handled) return handled.error();
    return JobOutcome::done();
  }

  /// Dead letters count as part of the line only when they `halt` it.
  virtual Result<InboxLine> line(const InboxMessage& identity, const InboxPlace& place,
                                 bool halt) = 0;
  /// Due messages that are first in their lines, the longest due first.
  virtual Result<std::vector<InboxEntry>> due(std::string_view consumer, std::string_view source,
                                              bool halt, std::size_t limit) = 0;
  /// The receiver calls this. It is `due` for one queue, and its cost does not depend on how many
  /// messages wait behind others.
  virtual Result<InboxScanResult> scan(const InboxScan& request) {
    auto entries = due(request.consumer, request.source, request.halt, request.limit);
    if (!entries) return entries.error();
    const bool more = entries->size() >= request.limit;
    return InboxScanResult{std::move(entries).value(), more};
  }

  /// Stores a message; does nothing when it is stored already. A store may park one whose code is
  /// `behind`, here and in `update`: it is then not due until `wake`.
  virtual Result<void> insert(const InboxMessage& identity, std::string_view type,
                              const InboxPlace& place, const IncomingMessage& message,
                              const InboxVerdict& verdict) = 0;
  /// Locks and reads a message, if it is pending, due and not locked by another receiver.
  virtual Result<std::optional<StoredMessage>> take(std::int64_t id) = 0;
  /// Locks a message in any state, waiting for whoever has it.
  virtual Result<std::optional<InboxEntry>> lock(std::int64_t id) = 0;
  /// Does nothing when the message no longer has `expected_attempts`.
  virtual Result<void> update(std::int64_t id, int expected_attempts,
                              const InboxVerdict& verdict) = 0;
  virtual Result<void> remove(std::int64_t id) = 0;
  /// Makes a message due if it is parked, or with all its attempts if it waits for a version.
  virtual Result<void> wake(std::int64_t id) = 0;

  /// The highest version of the aggregate that was processed.
  virtual Result<std::optional<std::int64_t>> version(const InboxMessage& identity,
                                                      const InboxPlace& place) = 0;
  virtual Result<void> advance_version(const InboxMessage& identity, const InboxPlace& place) = 0;
};

/// Connects. Called by each handler's thread at its start and after each failure of the database.
using InboxStoreFactory = std::function<Result<std::unique_ptr<InboxStore>>()>;

/// Opens a new connection of the application, with the deleter that closes it; null when it cannot.
template <class Handle>
using Connect = std::function<std::shared_ptr<Handle>()>;

/// Writes the effect of an event in the transaction that is open on the connection, and leaves the
/// end of the transaction to the receiver. What its errors mean stands in receiver.hpp.
template <class Handle>
using EventHandler = std::function<Result<void>(Handle*, const ReceivedEvent&)>;

}  // namespace postrider
