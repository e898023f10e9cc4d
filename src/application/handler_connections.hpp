#pragma once
/// \file
/// Runs the transactions of handlers, with their receipts.

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <postrider/app/binding.hpp>
#include <span>
#include <string_view>
#include <vector>
#include "application/handler_pool.hpp"
#include "registry/rds_login.hpp"
#include "runtime/session/session.hpp"

namespace postrider::app_parts {

inline constexpr std::string_view partly_committed_code = "partly_committed";

/// Thread safety: any thread.
class HandlerConnections {
 public:
  struct Message {
    const Effect* effect;
    const Event* event;
    const InboxMessage* receipt;
  };
  struct Answer {
    JobOutcome outcome;
    bool is_final = true;  ///< Otherwise its work may be lost, and it has to run again alone.
  };
  /// Gets the time since the first handler began. Returns null to commit.
  using NextMessage = std::function<const Message*(Instant::duration)>;

  /// If the session has many stores, it only holds the pool, and the dialect of the handlers.
  /// Ownership: borrows the session.
  explicit HandlerConnections(const runtime::Session& session);
  /// For one of those stores. Throws if the handlers belong to another database.
  HandlerConnections(const runtime::Session& session, const HandlerConnections& all);

  /// Throws if the connector belongs to another database.
  void check(const AppConnector& connector);
  /// Runs `work` on each new connection of this connector.
  /// Requires: no other thread uses this object.
  void add_set_up(const AppConnector& connector, AppConnection::Work work);
  void transact(const AppConnector& connector, const AppConnection::Work& work);
  /// Leaves it to `work` to notice that its transaction has ended. `is_lost` is as for `run`.
  /// If its first statement fails, `work` may be called again.
  void transact_unguarded(const AppConnector& connector, const AppConnection::Work& work,
                          bool& is_lost);
  /// Throws nothing. If the database was lost, the outcome is a snooze with database_failed.
  /// `receipt` is empty for an effect that recognises duplicates by itself.
  [[nodiscard]] JobOutcome apply(const Effect& effect, const Event& event,
                                 const std::optional<InboxMessage>& receipt = {});
  /// Tells the attempt that it runs in a transaction, and returns its receipt.
  [[nodiscard]] InboxMessage prepare_job(const Event& event, Attempt& attempt) const;
  /// Like `apply`. If `first` succeeds, further messages run in its transaction, each behind a
  /// savepoint. Returns an answer for each. Requires for `next`: SQLite's own connector.
  [[nodiscard]] std::vector<Answer> apply_in_turn(const Message& first, const NextMessage& next);
  /// Commits all messages or none, and throws nothing. A failure may be that of any of them.
  /// Requires: they have one connector, and the database is PostgreSQL.
  [[nodiscard]] JobOutcome apply_together(std::span<const Message> messages);

  [[nodiscard]] std::optional<SqlDialect> dialect() const { return dialect_; }
  [[nodiscard]] HandlerPool& pool() { return *pool_; }
  /// Returns the previous pool. Requires: no other thread uses this object.
  std::shared_ptr<HandlerPool> replace_pool();

 private:
  using Driver = HandlerPool::Driver;
  /// Only the application can use a commit ticket, or needs a transaction without a snapshot.
  enum class Caller : bool { application, handler };

  struct Call;
  struct SetUp {
    AppConnector connector;
    AppConnection::Work work;
  };

  /// Returns the outcome of the last handler of a transaction, which may have ended it.
  [[nodiscard]] JobOutcome conclude(const Call& call, bool is_lost);
  [[nodiscard]] bool is_stored(const InboxMessage& receipt);
  /// Keeps the handler from running again until an operator has deleted this receipt.
  void store_unfinished(InboxMessage receipt);
  void set_up(AppConnection& connection, Driver driver) const;
  /// `is_lost` says whether the database is the cause of what it throws. `prepare` is repeatable,
  /// and returns whether `work` follows in its transaction.
  void run(Caller caller, Driver driver, const std::function<bool(const Transaction&)>& prepare,
           const AppConnection::Work& work, bool& is_lost);
  [[nodiscard]] HandlerPool::Open connect(Driver driver) const;

  const runtime::Session& session_;
  std::optional<SqlDialect> dialect_;
  std::vector<SetUp> set_ups_;
  const std::string store_;
  const SchemaNames names_;
  const registry::StoreLogin login_;
  const milliseconds idle_timeout_;
  const std::size_t max_kept_;
  std::shared_ptr<HandlerPool> pool_ = std::make_shared<HandlerPool>(idle_timeout_, max_kept_);
};

/// Whether a database server is lost or takes no writes, which is not the fault of a handler.
[[nodiscard]] bool is_database_outage(const Error& error);

/// Returns what a handler's exception means: a retry, unless it is an `Exception` that is final,
/// or the handler has been asked to stop.
[[nodiscard]] JobOutcome outcome_of_thrown(const std::exception_ptr& thrown);

}  // namespace postrider::app_parts
