#pragma once
/// \file
/// `App` for an application on libpqxx, whose handlers take a `pqxx::work&`.

#include <memory>
#include <postrider/app.hpp>
#include <postrider/pqxx.hpp>
#include <string>
#include <string_view>
#include <utility>

namespace postrider {

namespace pqxx_parts {

// A connection that knows its `PGconn`, which each version reveals in its own way.
#if PQXX_VERSION_MAJOR < 7
class NotingPolicy : public pqxx::connect_direct {
 public:
  using connect_direct::connect_direct;
  handle do_startconnect(handle old) override { return raw = connect_direct::do_startconnect(old); }
  handle do_disconnect(handle old) noexcept override {
    return raw = connect_direct::do_disconnect(old);
  }

  handle raw = nullptr;
};

class Connection : private NotingPolicy, private pqxx::connection_base {
 public:
  explicit Connection(const std::string& conninfo)
      : NotingPolicy(conninfo), connection_base(static_cast<NotingPolicy&>(*this)) {
    init();
  }
  ~Connection() noexcept override { close(); }

  pqxx::connection_base& get() { return *this; }
  using connection_base::sock;
  [[nodiscard]] pg_conn* libpq() const { return raw; }
};
#else
class Connection {
 public:
  explicit Connection(const std::string& conninfo) : connection_(open(conninfo)) {}

  pqxx::connection& get() { return connection_; }
  [[nodiscard]] int sock() const { return connection_.sock(); }
  [[nodiscard]] pg_conn* libpq() const { return connection_.is_open() ? raw_ : nullptr; }

 private:
  pqxx::connection open(const std::string& conninfo) {
    // libpqxx does not promise to keep these calls, so only 7.10.1 to 8 use them.
#if PQXX_VERSION_MAJOR * 100 + PQXX_VERSION_MINOR >= 710 && PQXX_VERSION_MAJOR <= 8
    if (std::string_view(PQXX_VERSION) != "7.10.0") {
      raw_ = static_cast<pg_conn*>(pqxx::connection(conninfo).release_raw_connection());
      return pqxx::connection::seize_raw_connection(raw_);
    }
#endif
    return pqxx::connection(conninfo);
  }

  pg_conn* raw_ = nullptr;
  pqxx::connection connection_;
};
#endif

}  // namespace pqxx_parts

class PqxxAppConnection final : public AppConnection {
 public:
  PqxxAppConnection(const std::string& conninfo, SchemaNames names) : connection_(conninfo) {
    options_.names = std::move(names);
  }

  void transact(const Work& work) override {
    const int backend = connection_.get().backendpid();
    try {
      pqxx::work open(connection_.get());
      if (!work(&open, Transaction(open, options_))) return;
      // After an error that the work has caught, libpqxx would take the rollback for a commit.
      if (auto* const raw = connection_.libpq()) {
        make_preparing_driver(raw)->check_transaction().value();  // This needs no round trip.
      } else {
        PqxxSqlDriver(open).check_transaction().value();
      }
      open.commit();
    } catch (const pqxx::broken_connection&) {
      // The loss of a connection that the work has opened itself is the work's own failure.
      if (backend != 0 && connection_.get().backendpid() == backend) throw;
      // Version 6 reconnects by itself, so the app could not find out afterwards.
      throw Exception(postgres_error("", "", "", "the handler's transaction"));
    }
  }

  void cancel_query() override { connection_.get().cancel_query(); }
  [[nodiscard]] int socket() const override { return connection_.sock(); }
  [[nodiscard]] pg_conn* libpq_connection() const override { return connection_.libpq(); }

  static std::unique_ptr<AppConnection> connect(const std::string& conninfo,
                                                const SchemaNames& names) {
    return std::make_unique<PqxxAppConnection>(conninfo, names);
  }

 private:
  pqxx_parts::Connection connection_;
  OutboxOptions options_;
};

template <>
struct AppDriver<pqxx::work&> {
  static constexpr AppConnector connector{SqlDialect::postgres, PqxxAppConnection::connect};
  static pqxx::work& handle(void* open, const Transaction& /*tx*/) {
    return *static_cast<pqxx::work*>(open);
  }
};

template <>
struct AppDriver<pqxx::transaction_base&> : AppDriver<pqxx::work&> {};

}  // namespace postrider
