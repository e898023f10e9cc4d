// The connection of a handler to PostgreSQL.

#include <libpq-events.h>
#include <libpq-fe.h>

#include <algorithm>
#include <array>
#include <postrider/libpq.hpp>
#include <string_view>
#include <utility>
#include "application/native_connections.hpp"
#include "client/lending.hpp"
#include "registry/declaration.hpp"
#include "store/postgres/connection/handler_pipeline.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_conninfo.hpp"
#include "store/sql/factories.hpp"

namespace postrider::app_parts {
namespace {

void append_keyword(std::string& conninfo, std::string_view keyword, std::string_view value) {
  conninfo.append(" ").append(keyword).append("='");
  for (const char c : value) {
    if (c == '\'' || c == '\\') conninfo += '\\';
    conninfo += c;
  }
  conninfo += '\'';
}

/// A handler's connection verifies the server and notices a dead one as the others do.
/// Later keywords win, so the URL's own follow the defaults.
std::string conninfo_with_defaults(const std::string& url) {
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> options(
      PQconninfoParse(url.c_str(), nullptr), PQconninfoFree);
  if (!options || store::postgres::is_malformed(url))
    throw Exception(registry::unusable("the store's URL cannot be read. " +
                                       store::postgres::advice_for_malformed(url)));
  std::string conninfo =
      "connect_timeout=10 keepalives_idle=10 keepalives_interval=5 keepalives_count=3 "
      "tcp_user_timeout=15000 client_encoding=UTF8";
  if (const char* mode = store::postgres::default_ssl_mode(url))
    conninfo.append(" sslmode=").append(mode);
  if (store::postgres::host_list(url).prefer_writable)
    conninfo += " target_session_attrs=read-write";
  for (const auto* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) append_keyword(conninfo, option->keyword, option->val);
  }
  return conninfo;
}

/// Returns the index of the host to which the store's connections lead.
std::size_t host_of(const StoreAccess& access) {
  PostgresOptions options;
  options.conninfo = access.login.url;
  options.conninfo_source = access.login.url_source;
  options.names = access.names;
  options.pool = access.pool;
  store::postgres::PostgresConnection connection(options, store::postgres::Use::people);
  connection.open(access.deadline).value();
  return connection.host();
}

/// The store's host comes first, because a former primary may be silent, or writable again.
std::string conninfo_for_handlers(const std::string& url, const StoreAccess& access) {
  using store::postgres::Host;
  auto conninfo = conninfo_with_defaults(url);
  auto hosts = store::postgres::host_list(url).hosts;
  if (hosts.size() == 1) return conninfo;
  const auto first = static_cast<std::ptrdiff_t>(host_of(access) % hosts.size());
  std::ranges::rotate(hosts, hosts.begin() + first);
  const auto append_list = [&](std::string_view keyword, std::string Host::*field) {
    std::string list;
    for (const auto& host : hosts)
      list += (list.empty() ? "" : ",") + host.*field;
    append_keyword(conninfo, keyword, list);
  };
  append_list("host", &Host::name);
  append_list("hostaddr", &Host::address);
  append_list("port", &Host::port);
  return conninfo;
}

std::shared_ptr<PGconn> open_postgres(const std::string& conninfo) {
  std::shared_ptr<PGconn> connection(PQconnectdb(conninfo.c_str()), PQfinish);
  if (PQstatus(connection.get()) != CONNECTION_OK)
    throw_unreachable("postgres", PQerrorMessage(connection.get()));
  return connection;
}

class LibpqAppConnection final : public AppConnection {
 public:
  LibpqAppConnection(const std::string& conninfo, SchemaNames names)
      : handle_(open_postgres(conninfo)), names_(std::move(names)) {}

  void transact(const Work& work) override {
    transact_natively<PostgresTransaction>(handle_.get(), names_, work);
  }
  void cancel_query() override {
    std::array<char, 256> error{};
    PQcancel(cancel_.get(), error.data(), static_cast<int>(error.size()));
  }
  [[nodiscard]] int socket() const override { return PQsocket(handle_.get()); }
  [[nodiscard]] pg_conn* libpq_connection() const override { return handle_.get(); }

 private:
  const std::shared_ptr<PGconn> handle_;
  const std::shared_ptr<PGcancel> cancel_{PQgetCancel(handle_.get()), PQfreeCancel};
  const SchemaNames names_;
};

/// Reads the command tags of a connection's results. A transaction can end only with an error or a
/// ROLLBACK, because the guard refuses a commit. So does a savepoint, which looks the same here.
///
/// A read-only session would refuse the later writes instead, but behind a pooler also those of
/// other clients.
class CommandWatch {
 public:
  /// Ownership: this object must outlive the connection's last query.
  void start(PGconn* connection) {
    PQregisterEventProc(connection, on_event, "postrider", this);  // A repetition does nothing.
    place_ = Place::first_transaction;
    has_committed_later_ = false;
  }
  [[nodiscard]] bool has_committed_later() const { return has_committed_later_; }

 private:
  enum class Place : std::uint8_t { first_transaction, outside, later_transaction };

  static int on_event(PGEventId event, void* details, void* self) {
    if (event == PGEVT_RESULTCREATE)
      static_cast<CommandWatch*>(self)->note(static_cast<PGEventResultCreate*>(details)->result);
    return 1;
  }

  void note(PGresult* result) {
    const std::string_view tag = PQcmdStatus(result);
    const bool changes_no_data = tag.empty() || tag == "SET" || tag == "RESET" || tag == "SHOW" ||
                                 tag.starts_with("DEALLOCATE");
    if (tag == "ROLLBACK" || PQresultStatus(result) == PGRES_FATAL_ERROR) {
      place_ = Place::outside;
    } else if (place_ == Place::outside && (tag == "BEGIN" || tag == "START TRANSACTION")) {
      place_ = Place::later_transaction;
    } else if (place_ == Place::outside) {
      has_committed_later_ |= !changes_no_data;
    } else if (place_ == Place::later_transaction) {
      has_committed_later_ |= tag == "COMMIT";
    }
  }

  Place place_ = Place::first_transaction;
  bool has_committed_later_ = false;
};

class PipelinedPostgres final : public PipelinedConnection {
 public:
  PipelinedPostgres(std::unique_ptr<AppConnection> plain, const SchemaNames& names)
      : plain_(std::move(plain)), options_{names} {}

  void transact_pipelined(const Work& work, const std::function<void()>& check) override {
    const auto run = [&](void* handle) {
      commands_.start(pipeline_.handle());
      const Transaction tx(pipeline_.handle(), options_);
      dynamic_cast<store::postgres::BorrowedPostgres&>(tx.session()).use(pipeline_);
      const bool commits = work(handle, tx);
      if (!pipeline_.has_committed()) check();
      return commits;
    };
    // The transaction of another library sends its own BEGIN and COMMIT.
    if (dynamic_cast<LibpqAppConnection*>(plain_.get()) == nullptr) {
      pipeline_.join();
      return plain_->transact([&](void* handle, const Transaction& own) {
        const client::LentHandle lent(handle, own, options_.names);
        return run(handle);
      });
    }
    pipeline_.start(check).value();
    try {
      run(pipeline_.handle()) ? pipeline_.commit().value() : pipeline_.roll_back();
    } catch (...) {
      pipeline_.roll_back();
      throw;
    }
  }
  [[nodiscard]] bool has_failed_at_start() const override {
    return pipeline_.has_failed_at_start();
  }

  std::optional<bool> has_committed_later() override { return commands_.has_committed_later(); }

  void transact(const Work& work) override { plain_->transact(work); }
  void cancel_query() override { plain_->cancel_query(); }
  [[nodiscard]] int socket() const override { return plain_->socket(); }

 private:
  CommandWatch commands_;
  const std::unique_ptr<AppConnection> plain_;
  const OutboxOptions options_;
  store::postgres::HandlerPipeline pipeline_{[this] { return plain_->libpq_connection(); }};
};

std::unique_ptr<AppConnection> add_postgres_pipeline(std::unique_ptr<AppConnection> connection,
                                                     const SchemaNames& names) {
  if (connection->libpq_connection() == nullptr) return connection;
  return std::make_unique<PipelinedPostgres>(std::move(connection), names);
}

}  // namespace

void postrider_link_application_postgres(NativeDriver& driver) {
  driver = {connect_as<LibpqAppConnection>, conninfo_for_handlers, add_postgres_pipeline};
}

}  // namespace postrider::app_parts

std::string postrider::with_one_address(const std::string& conninfo) {
  const auto connection = app_parts::open_postgres(conninfo);
  auto narrowed = conninfo;
  app_parts::append_keyword(narrowed, "host", PQhost(connection.get()));
  app_parts::append_keyword(narrowed, "hostaddr", PQhostaddr(connection.get()));
  app_parts::append_keyword(narrowed, "port", PQport(connection.get()));
  // With sslmode=prefer, libpq also opens a second socket after TLS has failed.
  if (PQsslInUse(connection.get()) == 0) narrowed += " sslmode=disable";
  return narrowed;
}
