#pragma once
/// \file
/// For applications on Drogon 1.9. A transaction of Drogon commits in its destructor, later, and
/// also during an exception. These functions wait for the commit, and roll back what has failed.
///
///     co_await postrider::co_transact(db, [&](auto tx) -> drogon::Task<> {
///       co_await tx->execSqlCoro("INSERT INTO orders VALUES ($1)", id);
///       co_await postrider::co_write(tx, [&](auto& out) { add(out, OrderPlaced{id}); });
///     });
///
/// The handlers of an `App` take a `DrogonTransaction&`, and `run_with_drogon` runs both.
///
/// Postrider does not depend on Drogon. Only your project compiles this header, which is empty
/// without Drogon's headers.

#if __has_include(<drogon/orm/DbClient.h>) && __has_include(<json/json.h>)

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include <drogon/HttpAppFramework.h>
#include <drogon/orm/DbClient.h>
#include <drogon/utils/coroutine.h>

#include <postrider/app.hpp>
#include <postrider/libpq.hpp>

namespace postrider {

namespace drogon_parts {

using Open = std::shared_ptr<drogon::orm::Transaction>;

/// Drogon has no call that commits. This statement leaves an empty transaction for it to end.
inline constexpr const char* commit = "COMMIT AND CHAIN";

inline SqlDialect dialect_of(const drogon::orm::DbClient& client) {
  if (client.type() == drogon::orm::ClientType::PostgreSQL) return SqlDialect::postgres;
  return client.type() == drogon::orm::ClientType::Mysql ? SqlDialect::mariadb : SqlDialect::sqlite;
}

/// Drogon rolls the transaction back if a statement fails.
inline drogon::Task<> send(Open open, Statements statements) {
  for (const auto& each : statements) {
    auto binder = *open << each.sql;
    for (const auto& value : each.values)
      binder << value;
    co_await drogon::orm::internal::SqlAwaiter(std::move(binder));
  }
}

}  // namespace drogon_parts

/// Calls `write` with a `const Transaction&`, which takes the calls that `Statements` takes, and
/// then sends their statements without blocking.
///
/// Errors: those of the calls, and Drogon's. After any of them, `open` is rolled back.
template <class Write>
drogon::Task<> co_write(const std::shared_ptr<drogon::orm::Transaction>& open, const Write& write,
                        const OutboxOptions& options) {
  try {
    Statements statements(drogon_parts::dialect_of(*open));
    const Transaction collecting(statements, options);
    write(collecting);
    return drogon_parts::send(open, std::move(statements));
  } catch (...) {
    open->rollback();
    throw;
  }
}

// This is no default argument, which GCC 12 may destroy twice in a `co_await`.
template <class Write>
drogon::Task<> co_write(const std::shared_ptr<drogon::orm::Transaction>& open, const Write& write) {
  return postrider::co_write(open, write, OutboxOptions());
}

/// Awaits `body` in a new transaction, which it takes as a `std::shared_ptr`, and then the commit.
/// A callback of `setCommitCallback` is not called.
///
/// Errors: an exception of `body` rolls back and is passed on. Drogon's exception says that the
/// commit has failed, or that the transaction was rolled back before. If the connection breaks
/// during the commit, its outcome is unknown.
/// Requires: `client` has a timeout, or Drogon may never answer on a broken connection.
template <class Body>
drogon::Task<> co_transact(drogon::orm::DbClientPtr client, Body body) {
  const drogon_parts::Open open = co_await client->newTransactionCoro();
  // This also runs if the coroutine is destroyed while it waits.
  const std::unique_ptr<drogon::orm::Transaction, void (*)(drogon::orm::Transaction*)> ending(
      open.get(), [](drogon::orm::Transaction* ended) { ended->rollback(); });
  co_await body(open);
  if (drogon_parts::dialect_of(*open) == SqlDialect::sqlite) {
    co_await open->execSqlCoro("COMMIT");
    co_await open->execSqlCoro("BEGIN");
  } else {
    co_await open->execSqlCoro(drogon_parts::commit);
  }
}

namespace drogon_parts {

inline constexpr std::chrono::seconds connect_timeout{10};

/// A client of Drogon with one connection to PostgreSQL.
class Client {
 public:
  explicit Client(const std::string& conninfo)
      : client_(drogon::orm::DbClient::newPgClient(conninfo, 1)) {}
  /// The client's own thread must not be the one that destroys it.
  ~Client() {
    client_->closeAll();
    while (client_.use_count() > 1)
      std::this_thread::yield();
  }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  drogon::orm::DbClient* operator->() const { return client_.get(); }

 private:
  drogon::orm::DbClientPtr client_;
};

template <class T>
bool is_ready(const std::future<T>& answer, std::chrono::seconds patience) {
  return answer.wait_for(patience) == std::future_status::ready;
}

/// The transactions of one connection, for a thread that may block. Drogon hides its socket, and
/// may never answer once that is broken, so another session watches and cancels them.
class Link {
 public:
  /// Drogon watches only the first socket that libpq opens, and aborts if that is replaced.
  explicit Link(const std::string& conninfo)
      : conninfo_(with_one_address(conninfo)), client_(conninfo_) {}

  Open begin() {
    throw_if_lost();
    set_running({});
    const auto begun = std::make_shared<std::promise<Open>>();
    client_->newTransactionAsync([begun](const Open& open) { begun->set_value(open); });
    auto open = await(begun->get_future());
    const auto own = run(open,
                         "SELECT pg_backend_pid(), extract(epoch FROM now()), "
                         "current_setting('transaction_read_only')");
    set_running({own[0][0].as<std::string>(), own[0][1].as<std::string>()});
    is_read_only_ = own[0][2].as<std::string>() == "on";
    return open;
  }

  /// Whether the last transaction has begun as a read-only one, as on a standby.
  [[nodiscard]] bool is_read_only() const { return is_read_only_; }

  drogon::orm::Result run(const Open& open, const std::string& sql,
                          const std::vector<std::string>& values = {}) {
    return run_bound(open, sql, [&](auto& binder) {
      for (const auto& value : values)
        binder << value;
    });
  }

  /// `bind` passes the values to Drogon's binder.
  template <class Bind>
  drogon::orm::Result run_bound(const Open& open, const std::string& sql, const Bind& bind) {
    throw_if_lost();
    const auto done = std::make_shared<std::promise<drogon::orm::Result>>();
    auto binder = *open << sql;
    bind(binder);
    binder >> [done](const drogon::orm::Result& result) { done->set_value(result); };
    binder >> [done](const std::exception_ptr& thrown) { done->set_exception(thrown); };
    binder.exec();
    return await(done->get_future());
  }

  /// Rolls back what has not been committed, and finds out whether the connection still works.
  void end(const Open& open) noexcept {
    try {
      open->rollback();
      run(open, "SELECT 1");
    } catch (...) {  // Drogon refuses that statement as soon as the rollback is done.
      return;
    }
  }

  /// Thread safety: any thread.
  void cancel() { find_running("pg_cancel_backend(pid)", "false"); }

 private:
  /// The time tells a transaction from the next one of the same process, as behind a pooler.
  struct Running {
    std::string pid;
    std::string began_at;
  };

  void set_running(Running running) {
    const std::lock_guard lock(mutex_);
    running_ = std::move(running);
  }

  /// Selects `what` for our process in another session, if it has our transaction or `or_else`
  /// holds. Returns false unless that session has found it.
  bool find_running(const std::string& what, const std::string& or_else) {
    std::unique_lock lock(mutex_);
    const auto running = running_;
    lock.unlock();
    if (running.pid.empty()) return false;
    const Client other(conninfo_);
    // A role that the URL or the login has set may neither see nor cancel the login's sessions.
    auto answer = other->execSqlAsyncFuture(
        "SELECT CASE WHEN set_config('role', 'none', true) IS NOT NULL THEN (SELECT " + what +
            " FROM pg_stat_activity WHERE pid = $1 AND pid <> pg_backend_pid()"
            " AND (extract(epoch FROM xact_start) = $2 OR " +
            or_else + ")) END",
        running.pid, running.began_at);
    return is_ready(answer, connect_timeout) && !answer.get()[0][0].isNull();
  }

  void throw_if_lost() const {
    if (is_lost_) throw Exception(postgres_error("", "", "", "the handler's transaction"));
  }

  /// It waits for as long as the server has the transaction, or may be running a statement.
  template <class T>
  T await(std::future<T> answer) {
    constexpr std::chrono::seconds moment{1};
    auto patience = running_.pid.empty() ? connect_timeout : moment;
    for (; !is_ready(answer, patience); patience = connect_timeout) {
      is_lost_ = true;  // It stays so if the other session throws.
      is_lost_ = !find_running("1", "state IN ('active', 'disabled')") && !is_ready(answer, moment);
      throw_if_lost();
    }
    return answer.get();
  }

  std::string conninfo_;
  Client client_;
  bool is_lost_ = false;
  bool is_read_only_ = false;
  std::mutex mutex_;  ///< Only the thread of the transactions writes `running_`.
  Running running_;
};

/// What a handler gets in the place of Drogon's transaction, so that its statements fail too when
/// the connection breaks. They run on the calling thread, and so do their callbacks.
///
/// `Options` are the parameters that later versions of Drogon add for a new transaction.
template <class... Options>
class WatchedTransaction final
    : public drogon::orm::Transaction,
      public std::enable_shared_from_this<WatchedTransaction<Options...>> {
 public:
  WatchedTransaction(Link& link, Open open) : link_(&link), open_(std::move(open)) {
    type_ = open_->type();
  }

  /// Makes later statements fail, because the application may keep this object.
  void detach() { link_ = nullptr; }

  void rollback() override { open_->rollback(); }
  void setCommitCallback(const std::function<void(bool)>& /*never_called*/) override {}
  void setTimeout(double seconds) override { open_->setTimeout(seconds); }
  bool hasAvailableConnections() const noexcept override {
    return open_->hasAvailableConnections();
  }
  Open newTransaction(const std::function<void(bool)>& /*never_called*/, Options...) override {
    return this->shared_from_this();
  }
  void newTransactionAsync(const std::function<void(const Open&)>& begun, Options...) override {
    begun(this->shared_from_this());
  }

 private:
  void execSql(const char* sql, std::size_t sql_size, std::size_t count,
               std::vector<const char*>&& values, std::vector<int>&& sizes,
               std::vector<int>&& are_binary, drogon::orm::ResultCallback&& succeed,
               std::function<void(const std::exception_ptr&)>&& fail) override {
    const auto bind = [&](auto& binder) {
      for (std::size_t i = 0; i < count; ++i) {
        if (values[i] == nullptr) {
          binder << nullptr;
        } else if (are_binary[i] != 0) {
          binder << std::vector<char>(values[i], values[i] + sizes[i]);
        } else {
          binder << std::string(values[i]);
        }
      }
    };
    std::optional<drogon::orm::Result> result;
    std::exception_ptr failure;
    try {
      if (link_ == nullptr) throw drogon::orm::TransactionRollback("The handler has returned");
      result = link_->run_bound(open_, std::string(sql, sql_size), bind);
    } catch (const Exception& lost) {  // Drogon's callbacks take only its own exceptions.
      failure = std::make_exception_ptr(drogon::orm::BrokenConnection(lost.what()));
    } catch (...) {
      failure = std::current_exception();
    }
    result ? succeed(*result) : fail(failure);
  }

  Link* link_;
  Open open_;
};

template <class Callback, class... Options>
WatchedTransaction<Options...>* watched_for(void (drogon::orm::DbClient::*)(Callback, Options...));
using Watched =
    std::remove_pointer_t<decltype(watched_for(&drogon::orm::DbClient::newTransactionAsync))>;

/// Drogon keeps only the text of a server's error. That may quote values, so it is not passed on.
///
/// The server may speak any language. So the two states that decide whether a handler runs again
/// are recognised without its words: the loss of the guard's cursor, and a read-only server.
inline std::string_view sqlstate_of(std::string_view message, std::string_view statement,
                                    bool is_read_only) {
  if (statement.starts_with("guard_") && message.find("postrider_handler") != message.npos)
    return "34000";
  using Known = std::pair<std::string_view, std::string_view>;
  constexpr std::array known{Known{"The transaction has been rolled back", "25P02"},
                             Known{"ERROR:  duplicate key", "23505"},
                             Known{"ERROR:  deadlock", "40P01"},
                             Known{"ERROR:  could not serialize", "40001"},
                             Known{"ERROR:  canceling statement", "57014"},
                             Known{"ERROR:  permission denied", "42501"},
                             Known{"ERROR:  relation", "42P01"},
                             Known{"ERROR:  function", "42883"},
                             Known{"ERROR:  cannot execute", "25006"}};
  for (const auto& [start, sqlstate] : known) {
    if (message.starts_with(start)) return sqlstate;
  }
  return is_read_only ? "25006" : "XX000";
}

class Driver;
class Connection;

}  // namespace drogon_parts

/// The first parameter of a handler on PostgreSQL. Use `tx->execSqlSync` or a `Mapper` on
/// `tx.get()`, and pass it to the calls of postrider/client.hpp. It is valid until the handler
/// returns, and the app commits it. Every statement blocks, so use it on one thread at a time.
///
/// Let the exception of a failed statement pass, because Drogon has rolled back by then. Drogon
/// reopens an idle connection unseen, so put settings into the store's URL, not into `on_connect`.
class DrogonTransaction {
 public:
  ~DrogonTransaction() {
    static_cast<drogon_parts::Watched&>(*watched_).detach();
    link_.end(open_);
  }
  DrogonTransaction(const DrogonTransaction&) = delete;
  DrogonTransaction& operator=(const DrogonTransaction&) = delete;

  [[nodiscard]] const std::shared_ptr<drogon::orm::Transaction>& get() const { return watched_; }
  drogon::orm::Transaction* operator->() const { return watched_.get(); }

 private:
  friend class drogon_parts::Driver;
  friend class drogon_parts::Connection;

  explicit DrogonTransaction(drogon_parts::Link& link) : link_(link), open_(link.begin()) {}

  drogon::orm::Result run(const std::string& sql, const std::vector<std::string>& values = {}) {
    return link_.run(open_, sql, values);
  }

  drogon_parts::Link& link_;
  drogon_parts::Open open_;
  drogon_parts::Open watched_ = std::make_shared<drogon_parts::Watched>(link_, open_);
};

namespace drogon_parts {

class Driver final : public SqlDriver {
 public:
  explicit Driver(DrogonTransaction& tx) : tx_(tx) {}

  [[nodiscard]] SqlDialect dialect() const override { return SqlDialect::postgres; }
  /// Drogon refuses the statements of a transaction that has ended.
  Result<void> check_transaction() override { return {}; }

  Result<SqlTextRows> run(const SqlStatement& statement) override {
    try {
      return read(tx_.run(statement.sql, statement.values));
    } catch (const drogon::orm::DrogonDbException& failure) {
      const auto sqlstate =
          sqlstate_of(failure.base().what(), statement.name, tx_.link_.is_read_only());
      return postgres_error(sqlstate, "", "", statement.name);
    } catch (const Exception& lost) {
      return lost.error();
    }
  }

 private:
  static SqlTextRows read(const drogon::orm::Result& result) {
    SqlTextRows answer{{}, static_cast<std::int64_t>(result.affectedRows())};
    for (const auto& row : result) {
      auto& values = answer.rows.emplace_back();
      for (const auto& field : row) {
        auto& value = values.emplace_back();
        if (!field.isNull()) value = field.as<std::string>();  // This decodes a bytea.
      }
    }
    return answer;
  }

  DrogonTransaction& tx_;
};

}  // namespace drogon_parts

template <>
struct SqlDriverFor<DrogonTransaction> {
  using type = drogon_parts::Driver;
};

namespace drogon_parts {

class Connection final : public AppConnection {
 public:
  Connection(const std::string& conninfo, const SchemaNames& names) : link_(conninfo) {
    options_.names = names;
  }

  void transact(const Work& work) override {
    DrogonTransaction tx(link_);
    if (work(&tx, Transaction(tx, options_))) tx.run(commit);
  }

  void cancel_query() override { link_.cancel(); }

  static std::unique_ptr<AppConnection> connect(const std::string& conninfo,
                                                const SchemaNames& names) {
    return std::make_unique<Connection>(conninfo, names);
  }

 private:
  OutboxOptions options_;
  Link link_;
};

}  // namespace drogon_parts

template <>
struct AppDriver<DrogonTransaction&> {
  static constexpr AppConnector connector{SqlDialect::postgres, drogon_parts::Connection::connect};
  static DrogonTransaction& handle(void* open, const Transaction& /*tx*/) {
    return *static_cast<DrogonTransaction*>(open);
  }
};

/// Takes the place of `drogon::app().run()`. It starts `app` once Drogon's loops run. SIGTERM and
/// SIGINT stop `app` first and Drogon afterwards, because running handlers may need those loops.
///
/// Errors: those of `App::run`, after Drogon has stopped.
inline void run_with_drogon(App& app) {
  static std::atomic<bool> is_signalled = false;  // Drogon calls us inside its signal handler.
  constexpr double poll_seconds = 0.1;
  auto& server = drogon::app();
  const auto note_signal = [] { is_signalled = true; };
  server.setTermSignalHandler(note_signal).setIntSignalHandler(note_signal);

  std::exception_ptr failure;
  {
    std::jthread background;
    const auto run = [&](const std::stop_token& stop) {
      try {
        app.run(stop);
      } catch (...) {
        failure = std::current_exception();
      }
      server.quit();
    };
    server.registerBeginningAdvice([&] {
      background = std::jthread(run);
      server.getLoop()->runEvery(poll_seconds, [&] {
        if (is_signalled) background.request_stop();
      });
    });
    server.run();
  }
  if (failure) std::rethrow_exception(failure);
}

}  // namespace postrider

#endif
