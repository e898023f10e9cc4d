// The connection of a handler to MySQL or MariaDB.

#include <errmsg.h>
#include <mysql.h>

#include <chrono>
#include <cstdint>
#include <postrider/mariadb.hpp>
#include <utility>
#include "application/native_connections.hpp"
#include "base/mutex.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"

namespace postrider::app_parts {
namespace {

/// The store's connection knows the URL's hosts and TLS modes. The handle keeps it alive.
std::shared_ptr<MYSQL> open_mariadb(const std::string& url) {
  MariadbOptions options;
  options.url = url;
  const auto owner = std::make_shared<store::mariadb::MariadbConnection>(
      options, store::mariadb::AffectedRows::changed);
  owner->keep_session();
  owner->ready(Deadline::after(std::chrono::seconds(10))).value();
  // A handler's SQL must mean the same as on the application's other connections.
  const auto* const settings = "SET SESSION time_zone = DEFAULT, sql_mode = DEFAULT";
  // Without autocommit, what a handler writes after an ignored deadlock can still be rolled back.
  if (mysql_set_server_option(owner->handle(), MYSQL_OPTION_MULTI_STATEMENTS_OFF) != 0 ||
      mysql_query(owner->handle(), settings) != 0 || mysql_autocommit(owner->handle(), 0) != 0)
    throw_unreachable("mariadb", mysql_error(owner->handle()));
  return {owner, owner->handle()};
}

/// Returns the last column of the first row, or an empty string.
std::string value_of(MYSQL* handle, const std::string& query) {
  if (mysql_query(handle, query.c_str()) != 0) return {};
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> result(mysql_store_result(handle),
                                                                        mysql_free_result);
  auto* const row = result ? mysql_fetch_row(result.get()) : nullptr;
  const char* const value = row == nullptr ? nullptr : row[mysql_num_fields(result.get()) - 1];
  return value == nullptr ? "" : value;
}

/// Returns both ends of the session with this id, or an empty string if it cannot be seen.
std::string ends_of_session(MYSQL* handle, const std::string& id) {
  return value_of(
      handle,
      "SELECT CONCAT_WS(' ', @@hostname, @@port, host) FROM information_schema.processlist WHERE "
      "id = " +
          id);
}

/// A connection with an unread result refuses even a rollback. It is replaced, so that it neither
/// keeps its locks nor looks like an outage.
class MysqlAppConnection final : public WatchedConnection {
 public:
  MysqlAppConnection(std::string url, SchemaNames names)
      : url_(std::move(url)), names_(std::move(names)) {
    connect();
  }

  void transact(const Work& work) override {
    if (!handle_) connect();
    const std::unique_ptr<MysqlAppConnection, decltype(&close_if_stuck)> closing(this,
                                                                                 close_if_stuck);
    transact_natively<MariadbTransaction>(handle_.get(), names_,
                                          [&](void* handle, const Transaction& tx) {
                                            const bool commits = work(handle, tx);
                                            commits_ += commits ? 1 : 0;
                                            return commits;
                                          });
  }

  // Without autocommit a later write needs a COMMIT, which the server counts for each session.
  std::optional<bool> has_committed_later() override {
    const auto counted = value_of(handle_.get(), "SHOW SESSION STATUS LIKE 'Com_commit'");
    if (counted.empty()) return false;  // The connection is lost, or has an unread result.
    if (value_of(handle_.get(), "SELECT @@autocommit") == "1") {
      mysql_autocommit(handle_.get(), 0);
      return true;
    }
    // A proxy makes up the id that it names at the login, and shares the server's sessions.
    if (value_of(handle_.get(), "SELECT CONNECTION_ID()") != session().id) return std::nullopt;
    const auto own = std::exchange(commits_, std::stoull(counted));
    return commits_ > own;
  }

  // The URL may now lead to another server, on which the same id is somebody else's.
  void cancel_query() override {
    const auto [id, ends] = session();
    const auto other = open_mariadb(url_);
    if (!ends.empty() && ends == ends_of_session(other.get(), id))
      mysql_query(other.get(), ("KILL QUERY " + id).c_str());
  }

  [[nodiscard]] int socket() const override {
    return handle_ ? mysql_get_socket(handle_.get()) : -1;
  }

 private:
  struct ServerSession {
    std::string id, ends;
  };

  void connect() {
    handle_ = open_mariadb(url_);
    commits_ = 0;
    const auto id = std::to_string(mysql_thread_id(handle_.get()));
    const auto ends = ends_of_session(handle_.get(), id);
    const MutexLock lock(mutex_);
    session_ = {id, ends};
  }

  ServerSession session() {
    const MutexLock lock(mutex_);
    return session_;
  }

  static void close_if_stuck(MysqlAppConnection* self) {
    if (mysql_errno(self->handle_.get()) == CR_COMMANDS_OUT_OF_SYNC) self->handle_.reset();
  }

  const std::string url_;
  const SchemaNames names_;
  std::shared_ptr<MYSQL> handle_;
  std::uint64_t commits_ = 0;  ///< those of this session that are accounted for
  Mutex mutex_;
  ServerSession session_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace

void postrider_link_application_mariadb(NativeDriver& driver) {
  driver = {connect_as<MysqlAppConnection>};
}

}  // namespace postrider::app_parts
