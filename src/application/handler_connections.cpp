#include "application/handler_connections.hpp"

#include <postrider/trace_scope.hpp>
#include <stdexcept>
#include <utility>
#include <vector>
#include "application/native_connections.hpp"
#include "base/thread_pointer.hpp"
#include "client/guard.hpp"
#include "client/lending.hpp"
#include "config/secret_files.hpp"
#include "store/sql/connection.hpp"
#include "values/subscriber.hpp"

namespace postrider::app_parts {
namespace {

constexpr milliseconds reconnect_delay{1000};
/// If the store's address moves to another server, handlers must not go on writing to the old one.
constexpr milliseconds connection_lifetime{25'000};

/// A handler may throw anything after a failed statement, so the connection itself is asked.
bool has_lost_database(AppConnection& connection, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const Exception& exception) {
    if (is_database_outage(exception.error())) return true;
  } catch (...) {
  }
  try {
    connection.transact([](void*, const Transaction& tx) {
      static_cast<void>(Tables(tx.session()).now().value());
      return false;
    });
    return false;
  } catch (...) {
    return true;
  }
}

/// Notes that this thread is in a transaction of an app.
class OpenTransaction {
 public:
  OpenTransaction(const HandlerConnections& of, AppConnection& on) : owner(&of), connection(&on) {}
  ~OpenTransaction() { Current::exchange(outer_); }
  OpenTransaction(const OpenTransaction&) = delete;
  OpenTransaction& operator=(const OpenTransaction&) = delete;

  [[nodiscard]] static const OpenTransaction* current() { return Current::get(); }

  const HandlerConnections* const owner;
  AppConnection* const connection;

 private:
  using Current = ThreadPointer<const OpenTransaction, ThreadSlot::open_transaction>;

  const OpenTransaction* const outer_ = Current::exchange(this);
};

registry::StoreLogin login_of(const runtime::Session& session) {
  if (session.has_many_stores()) return {};
  const auto& settings = session.settings();
  return registry::store_login(settings.store, config::store_url_source(settings)).value();
}

bool was_handler_interrupted() {
  return HandlerScope::current() != nullptr && HandlerScope::current()->was_interrupted;
}

/// The error becomes the handler's own, which is stored, retried and thrown by `run_jobs`.
void blame_handler(const Result<void>& released) {
  if (released || released.error().code != ErrorCode::no_transaction) return released.value();
  throw std::runtime_error(released.error().message);
}

/// What may be stored of a handler whose transaction has ended while it ran.
struct Leftovers {
  bool earlier_work = false;  ///< with the receipt, if the end was a commit
  bool later_work = false;    ///< without the receipt
};

std::optional<bool> has_committed_later() {
  auto* const watched = dynamic_cast<WatchedConnection*>(OpenTransaction::current()->connection);
  return watched != nullptr ? watched->has_committed_later() : std::nullopt;
}

bool has_deferred_violations() {
  auto* const watched = dynamic_cast<WatchedConnection*>(OpenTransaction::current()->connection);
  return watched != nullptr && watched->has_deferred_violations();
}

/// `released` is the result of releasing the guard. If the connection cannot tell, a handler that
/// has returned is taken to have gone on writing, and one that has thrown to have stopped.
Leftovers leftovers_after(const Transaction& tx, const Result<void>& released, bool has_returned) {
  constexpr std::string_view no_such_cursor = "34000";
  const bool is_postgres = tx.session().sql_dialect() == SqlDialect::postgres;
  if (released || (is_postgres && released.error().native_code != no_such_cursor)) return {};
  const bool is_connected = released.error().code == ErrorCode::no_transaction;
  return {!is_postgres, is_connected && has_committed_later().value_or(has_returned)};
}

Leftovers leftovers_of_failure(const Transaction& tx) {
  if (tx.session().sql_dialect() == SqlDialect::postgres && has_committed_later() != true)
    return {};
  return leftovers_after(tx, client::release_guard(tx), false);
}

/// A saga's step checks its own guard. Requires: its exception is being handled.
bool has_step_written_later(const Transaction& tx) {
  try {
    throw;
  } catch (const Exception& failure) {
    const bool has_gone_on = failure.code() == ErrorCode::no_transaction;
    return leftovers_of_failure(tx).later_work ||
           (has_gone_on && leftovers_after(tx, failure.error(), true).later_work);
  } catch (...) {
    return leftovers_of_failure(tx).later_work;
  }
}

JobOutcome run_watched(const Transaction& tx, const std::function<JobOutcome()>& handler,
                       Leftovers& leftovers) {
  try {
    auto outcome = handler();
    if (outcome.kind != JobOutcome::Kind::done) leftovers = leftovers_of_failure(tx);
    return outcome;
  } catch (...) {
    leftovers = leftovers_of_failure(tx);
    throw;
  }
}

/// Throws unless the guard has outlasted all that the handler wrote.
void end_guard(const Transaction& tx, Leftovers& leftovers) {
  const auto released = client::release_guard_at_end(tx);
  leftovers = leftovers_after(tx, released, true);
  blame_handler(released);
}

/// A deferred constraint fails only at the commit. That is retried like a failure of the handler's
/// own statement, since another handler may yet write the row that it refers to.
JobOutcome outcome_of_failed_commit(const std::exception_ptr& thrown) {
  auto outcome = outcome_of_thrown(thrown);
  if (outcome.kind != JobOutcome::Kind::fail) return outcome;
  auto retry = JobOutcome::retry(job_code::handler_error, outcome.detail);
  retry.error = ErrorText::of(outcome.code, outcome.detail);
  return retry;
}

JobOutcome partly_committed() {
  return JobOutcome::fail(partly_committed_code,
                          "the handler has committed a part of its work. Fix it, repair the "
                          "data, and delete its row in inbox_receipts before a retry.");
}

}  // namespace

bool is_database_outage(const Error& error) {
  constexpr std::string_view disk_full = "53100";
  return (error.origin == "postgres" || error.origin == "mariadb") &&
         (error.code == ErrorCode::unavailable || error.code == ErrorCode::primary_not_writable ||
          error.native_code == disk_full);
}

JobOutcome outcome_of_thrown(const std::exception_ptr& thrown) {
  if (was_handler_interrupted()) return JobOutcome::cancelled();
  auto outcome = job_outcome_of(thrown);
  if (outcome.code != job_code::handler_error) return outcome;
  // Throwing is how most C++ code obeys a stop token.
  if (HandlerScope::current() != nullptr && HandlerScope::current()->stop.stop_requested())
    return JobOutcome::cancelled();
  outcome.kind = JobOutcome::Kind::retry;
  return outcome;
}

HandlerConnections::HandlerConnections(const runtime::Session& session)
    : session_(session),
      store_(session.settings().store_name),
      names_(session.settings().names),
      login_(login_of(session)),
      idle_timeout_(session.settings().pool.idle_timeout),
      max_kept_(session.settings().worker.concurrency) {
  if (!session.has_many_stores()) dialect_ = tables_of(session).dialect();
}

HandlerConnections::HandlerConnections(const runtime::Session& session,
                                       const HandlerConnections& all)
    : HandlerConnections(session) {
  pool_ = all.pool_;
  set_ups_ = all.set_ups_;
  AppConnector of_handlers;
  of_handlers.dialect = all.dialect_;
  check(of_handlers);
}

void HandlerConnections::check(const AppConnector& connector) {
  if (!dialect_) dialect_ = connector.dialect;
  if (!connector.dialect || connector.dialect == dialect_) return;
  throw Exception(
      runtime::config_error("the function's first parameter is a transaction of another database "
                            "than the store's. Change its type, or correct the store's URL."));
}

void HandlerConnections::add_set_up(const AppConnector& connector, AppConnection::Work work) {
  check(connector);
  set_ups_.push_back({connector, std::move(work)});
  pool_->close_idle();
}

void HandlerConnections::transact(const AppConnector& connector, const AppConnection::Work& work) {
  check(connector);
  const auto* const outer = OpenTransaction::current();
  if (dialect_ == SqlDialect::sqlite && outer != nullptr && outer->owner == this) {
    throw std::logic_error(
        "transact was called inside another transaction, whose lock it would wait for on SQLite. "
        "Use the open transaction instead.");
  }
  // After an ignored deadlock, MySQL silently begins a new transaction. No driver notices a raw
  // ROLLBACK that is followed by BEGIN, and libpqxx notices none at all.
  const auto mark = [](const Transaction& tx) {
    client::set_marker(tx);
    return true;
  };
  const auto guarded = [&](void* handle, const Transaction& tx) {
    if (!work(handle, tx)) return false;
    client::check_marker(tx).value();
    return true;
  };
  bool is_lost = false;
  run(Caller::application, connector.connect, mark, guarded, is_lost);
}

void HandlerConnections::transact_unguarded(const AppConnector& connector,
                                            const AppConnection::Work& work, bool& is_lost) {
  const auto always = [](const Transaction&) { return true; };
  const auto watched = [&](void* handle, const Transaction& tx) {
    try {
      return work(handle, tx);
    } catch (...) {
      if (!has_step_written_later(tx)) throw;
      throw Exception({ErrorCode::no_transaction, Disposition::reject,
                       "the step has committed statements after the end of its transaction. Leave "
                       "COMMIT and ROLLBACK to the app.",
                       "app", std::string(partly_committed_code)});
    }
  };
  run(Caller::handler, connector.connect, always, watched, is_lost);
}

/// The way of one message through a transaction.
struct HandlerConnections::Call {
  Message message;
  JobOutcome outcome = JobOutcome::done();
  Leftovers leftovers = {};
  bool is_marked = false;
  bool has_returned = false;
  bool is_undone = false;  ///< although it has succeeded

  /// Returns false for a duplicate.
  bool prepare(const Transaction& tx) {
    const auto* const receipt = message.receipt;
    if (tx.session().sql_dialect() == SqlDialect::postgres)
      return client::claim_and_guard(tx, {receipt, receipt != nullptr ? 1U : 0U});
    if (receipt != nullptr && !claim(tx, *receipt)) return false;
    is_marked = receipt != nullptr && client::mark_unfinished(tx, *receipt);
    client::set_guard(tx);
    return true;
  }

  /// Returns whether its work is to be committed.
  bool run(void* handle, const Transaction& tx) {
    const auto handler = [&] { return message.effect->apply(handle, tx, *message.event); };
    outcome = run_watched(tx, handler, leftovers);
    if (outcome.kind != JobOutcome::Kind::done) return false;
    has_returned = true;
    end_guard(tx, leftovers);
    if (is_marked) client::mark_finished(tx, *message.receipt);
    return true;
  }

  /// Returns false if the transaction has ended. Only a commit can report a deferred foreign key,
  /// so a handler that violates one has to run alone.
  bool run_behind_savepoint(void* handle, const Transaction& tx) {
    client::set_savepoint(tx);
    bool has_succeeded = false;
    try {
      const TraceScope trace(message.event->headers, message.event->aggregate);
      has_succeeded = prepare(tx) && run(handle, tx);
    } catch (...) {
      outcome = outcome_of_thrown(std::current_exception());
    }
    is_undone = has_succeeded && has_deferred_violations();
    return client::end_savepoint(tx, has_succeeded && !is_undone).ok();
  }
};

JobOutcome HandlerConnections::apply(const Effect& effect, const Event& event,
                                     const std::optional<InboxMessage>& receipt) {
  const Message message{&effect, &event, receipt ? &*receipt : nullptr};
  return std::move(apply_in_turn(message, {}).front().outcome);
}

std::vector<HandlerConnections::Answer> HandlerConnections::apply_in_turn(const Message& first,
                                                                          const NextMessage& next) {
  std::vector<Call> calls{{first}};
  bool commits = false;
  const auto is_new = [&](const Transaction& tx) { return calls.front().prepare(tx); };
  const auto work = [&](void* handle, const Transaction& tx) {
    const auto began = system_clock().steady();
    if (!calls.front().run(handle, tx)) return false;
    if (next && !has_deferred_violations()) {
      while (const auto* const message = next(system_clock().steady() - began)) {
        if (!calls.emplace_back(*message).run_behind_savepoint(handle, tx)) return false;
      }
    }
    commits = true;
    return true;
  };
  bool is_lost = false;
  try {
    run(Caller::handler, first.effect->connector.connect, is_new, work, is_lost);
  } catch (...) {
    commits = false;
    const auto outcome_of =
        calls.front().has_returned ? outcome_of_failed_commit : outcome_of_thrown;
    if (calls.size() == 1) calls.front().outcome = outcome_of(std::current_exception());
  }
  if (calls.size() == 1) return {{conclude(calls.front(), is_lost)}};
  if (calls.back().outcome.kind != JobOutcome::Kind::done)
    calls.back().outcome = conclude(calls.back(), is_lost);
  std::vector<Answer> answers;
  for (auto& call : calls) {
    const bool has_failed = call.outcome.kind != JobOutcome::Kind::done;
    answers.push_back({std::move(call.outcome), has_failed || (commits && !call.is_undone)});
  }
  return answers;
}

JobOutcome HandlerConnections::conclude(const Call& call, bool is_lost) {
  const auto* const receipt = call.message.receipt;
  if (call.leftovers.later_work) {
    if (receipt != nullptr) store_unfinished(*receipt);
    return partly_committed();
  }
  if (was_handler_interrupted()) return call.outcome;
  if (is_lost) {
    auto outcome = JobOutcome::snooze(reconnect_delay);
    outcome.code = job_code::database_failed;
    outcome.detail = "the handler's connection to the database failed";
    return outcome;
  }
  if (call.leftovers.earlier_work && receipt != nullptr && is_stored(*receipt))
    return partly_committed();
  return call.outcome;
}

InboxMessage HandlerConnections::prepare_job(const Event& event, Attempt& attempt) const {
  attempt.in_transaction_ = true;
  attempt.locks_database_ = dialect_ == SqlDialect::sqlite;
  auto receipt = client::receipt_of(attempt.job(), event);
  if (const auto own = subscriber_receipt(attempt.task_.job))
    receipt = {own->consumer, own->source, own->message_id, receipt.content_hash};
  return receipt;
}

JobOutcome HandlerConnections::apply_together(std::span<const Message> messages) {
  auto outcome = JobOutcome::retry("duplicate");
  const auto are_new = [&](const Transaction& tx) {
    std::vector<InboxMessage> receipts;
    for (const auto& message : messages)
      receipts.push_back(*message.receipt);
    return client::claim_and_guard(tx, receipts);
  };
  Leftovers leftovers;
  const Message* last = nullptr;
  const auto work = [&](void* handle, const Transaction& tx) {
    for (const auto& message : messages) {
      last = &message;
      const auto handler = [&] {
        if (HandlerScope::current()->stop.stop_requested()) return JobOutcome::cancelled();
        const TraceScope trace(message.event->headers, message.event->aggregate);
        auto own = message.effect->apply(handle, tx, *message.event);
        if (own.kind == JobOutcome::Kind::done && &message != &messages.back())
          client::check_guard(tx);
        return own;
      };
      outcome = run_watched(tx, handler, leftovers);
      if (outcome.kind != JobOutcome::Kind::done) return false;
    }
    end_guard(tx, leftovers);
    return true;
  };
  try {
    bool is_lost = false;
    run(Caller::handler, messages.front().effect->connector.connect, are_new, work, is_lost);
  } catch (...) {
    outcome = outcome_of_thrown(std::current_exception());
  }
  if (leftovers.later_work) store_unfinished(*last->receipt);
  return outcome;
}

void HandlerConnections::store_unfinished(InboxMessage receipt) {
  receipt.content_hash = {};
  try {
    transact({}, [&](void*, const Transaction& tx) { return claim(tx, receipt); });
  } catch (...) {  // The attempt's result is final in any case.
    return;
  }
}

bool HandlerConnections::is_stored(const InboxMessage& receipt) {
  bool is_new = true;
  try {
    transact({}, [&](void*, const Transaction& tx) {
      is_new = claim(tx, receipt);
      return false;
    });
  } catch (const Exception& failure) {
    return failure.code() == ErrorCode::conflict &&
           failure.error().disposition != Disposition::retry;
  }
  return !is_new;
}

std::shared_ptr<HandlerPool> HandlerConnections::replace_pool() {
  return std::exchange(pool_, std::make_shared<HandlerPool>(idle_timeout_, max_kept_));
}

void HandlerConnections::run(Caller caller, Driver driver,
                             const std::function<bool(const Transaction&)>& prepare,
                             const AppConnection::Work& work, bool& is_lost) {
  is_lost = true;  // An interruption is no more the handler's fault than an outage.
  HandlerPool::Permit permit(*pool_);
  bool has_begun = false;
  bool is_prepared = false;
  AppConnection* connection = nullptr;
  const auto noting_begin = [&](void* handle, const Transaction& tx) {
    has_begun = true;
    if (!prepare(tx)) return false;
    is_prepared = true;
    const client::LentHandle lent(handle, tx, names_);
    const OpenTransaction noted(*this, *connection);
    return work(handle, tx);
  };
  // The work may have ignored its cancelled statement.
  const auto check_interruption = [&] { permit.throw_if_interrupted(); };
  const auto checked = [&](void* handle, const Transaction& tx) {
    const bool commits = noting_begin(handle, tx);
    check_interruption();
    return commits;
  };
  // An idle connection may be closed, lead to a former primary, or have the settings of an earlier
  // handler, so a new one gets a second try.
  for (auto open = pool_->take_idle(driver, store_);; open = {}) {
    const bool was_idle = open.connection != nullptr;
    has_begun = false;
    PipelinedConnection* pipelined = nullptr;
    try {
      if (!was_idle) open = connect(driver);
      connection = open.connection.get();
      permit.watch(open.connection);
      if (!was_idle) set_up(*connection, driver);
      if (caller == Caller::handler) pipelined = dynamic_cast<PipelinedConnection*>(connection);
      pipelined != nullptr ? pipelined->transact_pipelined(noting_begin, check_interruption)
                           : open.connection->transact(checked);
    } catch (...) {
      if (!permit.unwatch()) throw;
      if (pipelined != nullptr && pipelined->has_failed_at_start()) is_prepared = false;
      if (was_idle && !is_prepared) continue;
      is_lost = !has_begun || has_lost_database(*open.connection, std::current_exception());
      if (!is_lost) pool_->keep(std::move(open));
      throw;
    }
    is_lost = false;
    if (permit.unwatch()) pool_->keep(std::move(open));
    return;
  }
}

void HandlerConnections::set_up(AppConnection& connection, Driver driver) const {
  for (const auto& [connector, work] : set_ups_) {
    const bool takes_any_connection = !connector.dialect && connector.connect == nullptr;
    if (takes_any_connection || connector.connect == driver) connection.transact(work);
  }
}

HandlerPool::Open HandlerConnections::connect(Driver driver) const {
  const auto native = native_driver(dialect_.value());
  auto address = login_.url_source ? login_.url_source(session_.deadline()).value() : login_.url;
  if (native.address_of != nullptr) {
    address =
        native.address_of(address, {login_, names_, session_.backend().pool, session_.deadline()});
  }
  auto connection = (driver != nullptr ? driver : native.connect)(address, names_);
  if (native.add_pipeline != nullptr)
    connection = native.add_pipeline(std::move(connection), names_);
  return {std::move(connection), driver, system_clock().steady() + connection_lifetime, {}, store_};
}

}  // namespace postrider::app_parts
