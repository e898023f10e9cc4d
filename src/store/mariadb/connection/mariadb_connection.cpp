#include "store/mariadb/connection/mariadb_connection.hpp"

#include <fmt/format.h>
#include <mariadb/mysql.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <iterator>
#include <mutex>

#include "store/common/sql_names.hpp"
#include "store/mariadb/connection/mariadb_plugins.hpp"
#include "store/mariadb/connection/mariadb_url.hpp"

namespace postrider::store::mariadb {
namespace {

/// A rollback gets this long, also when the call's own time is over: less would cost a connection.
constexpr milliseconds rollback_patience{1000};
/// The server's own limit of a statement doubles from here until it covers the call's time.
constexpr std::int64_t least_statement_limit_ms = 125;
constexpr unsigned long minimum_mariadb_version = 101'100;
constexpr unsigned long minimum_mysql_version = 80'400;

/// READ COMMITTED: a poll must not lock the gaps that writers insert into. An IN list stays a list:
/// as a derived table it would be joined in an order of the optimizer's, and lock other rows.
/// The remaining settings undo server-wide defaults that would cut results short, refuse our
/// statements, or leave a transaction open after COMMIT.
constexpr const char* session_settings =
    "SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO',"
    " time_zone = '+00:00', autocommit = 1, sql_select_limit = 18446744073709551615,"
    " completion_type = 'NO_CHAIN', sql_safe_updates = 0, max_join_size = 18446744073709551615,"
    " sql_big_selects = 1, sql_auto_is_null = 0, foreign_key_checks = 1, unique_checks = 1";
constexpr const char* mariadb_settings =
    "tx_isolation = 'READ-COMMITTED', in_predicate_conversion_threshold = 0";
/// Beyond its memory limit, the range optimizer would scan and lock the whole table. Cached
/// statistics would show an old AUTO_INCREMENT.
constexpr const char* mysql_settings =
    "transaction_isolation = 'READ-COMMITTED', range_optimizer_max_mem_size = 0,"
    " information_schema_stats_expiry = 0";

constexpr const char* restore_wait_timeout = "SET SESSION wait_timeout = DEFAULT";

/// The line break ends a comment at the end of a statement.
std::string join_statements(std::span<const TextStatement> statements) {
  std::string all;
  for (const auto& statement : statements) {
    if (!all.empty()) all += "\n;";
    all.append(statement.sql, 0, statement.sql.find_last_not_of("; \n") + 1);
  }
  return all;
}

Error packet_too_large(std::string_view doing, std::size_t bytes, std::int64_t limit) {
  return {ErrorCode::limit_exceeded, Disposition::reject,
          fmt::format("{}: the statement has {} bytes and the server accepts fewer than {}. "
                      "Make the payload smaller, or raise max_allowed_packet.",
                      doing, bytes, limit),
          "mariadb", "1153"};
}

MYSQL* new_handle() {
  // The first call initializes the library, which is not safe from two threads.
  static std::once_flag once;
  std::call_once(once, [] { mysql_server_init(0, nullptr, nullptr); });
  return mysql_init(nullptr);
}

/// Before version 3.4, the library checks the chain whenever it has a CA file, and its option adds
/// the host's name. From then on it checks nothing without the option, so verify_ca has to set it.
bool needs_verify_option(const Address& address) {
  if (!address.tls || address.tls_mode < TlsMode::verify_ca) return false;
  const std::string_view package = mysql_get_client_info();
  const bool checks_chain_alone = package.starts_with("3.1.") || package.starts_with("3.3.");
  return address.tls_mode == TlsMode::verify || !checks_chain_alone;
}

void set_options(MYSQL* handle, const Address& address) {
  mysql_optionsv(handle, MYSQL_OPT_NONBLOCK, nullptr);
  mysql_optionsv(handle, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  mysql_optionsv(handle, MYSQL_OPT_CONNECT_ATTR_RESET, nullptr);
  mysql_optionsv(handle, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", "postrider");
  static const auto plugins = plugin_folder();
  if (!plugins.empty()) mysql_optionsv(handle, MYSQL_PLUGIN_DIR, plugins.c_str());
  my_bool reconnect = 0;
  mysql_optionsv(handle, MYSQL_OPT_RECONNECT, &reconnect);
  // The server may not ask us for files.
  unsigned int local_files = 0;
  mysql_optionsv(handle, MYSQL_OPT_LOCAL_INFILE, &local_files);
  if (address.port_given && address.socket.empty()) {
    // Otherwise the library takes "localhost" for the default Unix socket and ignores the port.
    unsigned int protocol = MYSQL_PROTOCOL_TCP;
    mysql_optionsv(handle, MYSQL_OPT_PROTOCOL, &protocol);
  }
  my_bool tls = address.tls ? 1 : 0;
  mysql_optionsv(handle, MYSQL_OPT_SSL_ENFORCE, &tls);
  my_bool verify = needs_verify_option(address) ? 1 : 0;
  mysql_optionsv(handle, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
  if (address.tls) mysql_optionsv(handle, MARIADB_OPT_TLS_VERSION, "TLSv1.2,TLSv1.3");
  if (!address.tls_ca.empty()) mysql_optionsv(handle, MYSQL_OPT_SSL_CA, address.tls_ca.c_str());
}

Error refused(ErrorCode code, std::string message) {
  return {code, Disposition::stop, std::move(message), "mariadb", ""};
}

Result<void> check_partition_option(int partitions) {
  if (partitions >= 1 && partitions <= 1024) return {};
  return refused(ErrorCode::config_invalid,
                 fmt::format("there cannot be {} partitions. Choose 1 to 1024.", partitions));
}

}  // namespace

void MariadbConnection::CloseHandle::operator()(st_mysql* handle) const noexcept {
  mysql_close(handle);
}

MariadbConnection::MariadbConnection(MariadbOptions options)
    : options_(std::move(options)), deadline_(Deadline::after(milliseconds::zero())) {}

MariadbConnection::~MariadbConnection() = default;

Result<void> MariadbConnection::ready(Deadline deadline) {
  deadline_ = deadline;
  if (deadline.passed()) return deadline_passed("connect");
  if (handle_ != nullptr && closed_by_server()) abandon();
  if (handle_ == nullptr) {
    if (auto connected = connect(); !connected) {
      abandon();
      return connected;
    }
  }
  wanted_limits_ = statement_limits();
  return {};
}

MariadbQuery MariadbConnection::query(std::string_view statement) {
  return make_query(*this, statement_name(statement), statement);
}

Result<void> MariadbConnection::run_text(const std::string& sql, std::string_view doing) {
  if (auto done = execute(sql, doing); !done) return done.error();
  return {};
}

/// After a deadlock all of `work` is repeated.
Result<void> MariadbConnection::run_writing(Deadline deadline, const Work& work) {
  for (int repeats = 0;; ++repeats) {
    if (auto opened = ready(deadline); !opened) return opened;
    auto done = run_transaction(/*read_only=*/false, work);
    const bool in_conflict = !done && done.error().code == ErrorCode::conflict &&
                             done.error().disposition == Disposition::retry;
    if (!in_conflict || repeats == most_repeats || deadline.passed()) return done;
  }
}

Result<void> MariadbConnection::run_reading(Deadline deadline, const Work& work) {
  if (auto opened = ready(deadline); !opened) return opened;
  return run_transaction(/*read_only=*/true, work);
}

Result<ResultRows> MariadbConnection::execute(const std::string& sql, std::string_view doing) {
  return note_changes(run_now({sql, std::string(doing)}));
}

Result<ResultRows> MariadbConnection::note_changes(Result<StatementAnswer> answer) {
  if (!answer) return answer.error();
  if (answer->rows == nullptr) changes_ = answer->changes;
  return std::move(answer->rows);
}

MariadbConnection::Reply MariadbConnection::send_trip(Trip trip) {
  std::vector<TextStatement> all;
  if (wanted_limits_ != limits_) all.push_back({wanted_limits_, ""});
  if (trip.begins && lowers_wait_timeout())
    all.push_back({fmt::format("SET SESSION wait_timeout = {}", silence_limit_s_), ""});
  if (trip.begins && trip.read_only) {
    all.push_back({"SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", ""});
    all.push_back({"START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY", ""});
  } else if (trip.begins) {
    all.push_back({"START TRANSACTION", ""});
  }
  // The server may hold back their answers while it runs the caller's first statement.
  for (auto& statement : all)
    statement.doing = trip.statements.empty() ? "begin" : trip.statements.front().doing;
  const auto first = all.size();
  std::ranges::move(trip.statements, std::back_inserter(all));
  const auto end = all.size();
  if (trip.commits) all.push_back({"COMMIT", "commit"});
  if (trip.commits && lowers_wait_timeout()) all.push_back({restore_wait_timeout, "commit"});

  auto reply = exchange(all, trip.commits && !trip.read_only ? std::optional(end) : std::nullopt);
  const auto answered = reply.rows.size();
  if (answered > 0) limits_ = wanted_limits_;
  if (!reply.result && trip.commits && answered > end) {
    abandon();  // It has committed, but would keep the short wait_timeout.
    reply.result = {};
  }
  reply.only_last_failed = answered >= first && answered + 1 == end;
  reply.rows.erase(reply.rows.begin(),
                   reply.rows.begin() + static_cast<std::ptrdiff_t>(std::min(first, answered)));
  return reply;
}

void MariadbConnection::send_rollback() {
  if (handle_ == nullptr) return;
  if (deadline_.remaining() < rollback_patience) deadline_ = Deadline::after(rollback_patience);
  std::vector<TextStatement> all{{"ROLLBACK", "rollback"}};
  if (lowers_wait_timeout()) all.push_back({restore_wait_timeout, "rollback"});
  if (!exchange(all, std::nullopt).result) abandon();
}

MariadbConnection::Reply MariadbConnection::exchange(std::span<const TextStatement> statements,
                                                     std::optional<std::size_t> commit) {
  if (handle_ == nullptr)
    return {{}, mariadb_error(2006, "", statements[0].doing, Phase::ordinary)};
  const auto sql = join_statements(statements);
  if (most_packet_bytes_ > 0 && std::ssize(sql) >= most_packet_bytes_)
    return {{}, packet_too_large(statements[0].doing, sql.size(), most_packet_bytes_)};
  auto* const handle = handle_.get();
  const auto when_lost = commit ? Phase::commit : Phase::ordinary;
  Reply reply;
  for (const auto& statement : statements) {
    int failure = 0;
    bool in_time =
        reply.rows.empty()
            ? complete(mysql_real_query_start(&failure, handle, sql.data(), sql.size()),
                       [&](int came) { return mysql_real_query_cont(&failure, handle, came); })
            : complete(mysql_next_result_start(&failure, handle),
                       [&](int came) { return mysql_next_result_cont(&failure, handle, came); });
    MYSQL_RES* rows = nullptr;
    if (in_time && failure == 0) {
      in_time = complete(mysql_store_result_start(&rows, handle),
                         [&](int came) { return mysql_store_result_cont(&rows, handle, came); });
    }
    if (!in_time) return {std::move(reply.rows), deadline_passed(statement.doing, when_lost)};
    if (failure != 0 || (rows == nullptr && mysql_errno(handle) != 0)) {
      // After an error of its own, the server does not go on to the COMMIT.
      const bool may_commit = commit == reply.rows.size() || ends_connection(mysql_errno(handle));
      return {std::move(reply.rows),
              failed(statement.doing, may_commit ? when_lost : Phase::ordinary)};
    }
    reply.rows.push_back(
        {ResultRows(rows), static_cast<std::int64_t>(mysql_affected_rows(handle))});
  }
  if (mysql_more_results(handle) == 0) return reply;
  abandon();
  return {{},
          refused(ErrorCode::invalid_argument,
                  statements[0].doing +
                      ": the SQL has more than one statement. Remove its semicolon.")};
}

bool MariadbConnection::complete(int wanted, const std::function<int(int)>& resume) {
  while (wanted != 0) {
    const auto came = await(wanted);
    if (!came) {
      abandon();
      return false;
    }
    wanted = resume(*came);
  }
  return true;
}

Result<void> MariadbConnection::connect() {
  if (auto checked = validate(options_.names, SchemaSupport::none); !checked) return checked;
  if (auto checked = check_partition_option(options_.partitions); !checked) return checked;
  const auto url = options_.url_source ? options_.url_source(deadline_) : options_.url;
  if (!url) return url.error();
  const auto address = parse_url(*url);
  if (!address) return address.error();
  handle_.reset(new_handle());
  auto* const handle = handle_.get();
  set_options(handle, *address);
  const bool by_socket = !address->socket.empty();
  const char* const host = by_socket ? nullptr : address->host.c_str();
  const char* const socket = by_socket ? address->socket.c_str() : nullptr;
  MYSQL* connected = nullptr;
  for (int wanted = mysql_real_connect_start(&connected, handle, host, address->user.c_str(),
                                             address->password.c_str(), address->database.c_str(),
                                             by_socket ? 0 : address->port, socket,
                                             CLIENT_FOUND_ROWS | CLIENT_MULTI_STATEMENTS);
       wanted != 0;) {
    const auto came = await(wanted);
    if (!came) return deadline_passed("connect");
    wanted = mysql_real_connect_cont(&connected, handle, *came);
  }
  if (connected == nullptr) return failed("connect", Phase::ordinary);
  // Unless it verifies the server, the library falls back to plain text without a word.
  if (address->tls && address->tls_mode != TlsMode::preferred &&
      mysql_get_ssl_cipher(handle) == nullptr) {
    return refused(
        ErrorCode::unavailable,
        "connect: the server does not offer TLS. Enable it there, or add tls=off to the URL.");
  }
  limits_.clear();
  wanted_limits_.clear();
  ++session_;
  if (auto checked = check_server(); !checked) return checked;
  auto settings =
      fmt::format("{}, {}", session_settings, mysql_ ? mysql_settings : mariadb_settings);
  if (!mysql_ && !orders_events_) settings += ", @postrider_ordering = 'off'";
  if (!mysql_ && silence_limit_s_ > 0)
    settings += fmt::format(", idle_transaction_timeout = {}", silence_limit_s_);
  return set_up_session(std::move(settings));
}

/// Past its packet limit the server cuts the connection, which would look like a network that fails
/// again and again.
Result<void> MariadbConnection::set_up_session(std::string settings) {
  most_packet_bytes_ = 0;
  const std::vector<TextStatement> all{{std::move(settings), "session settings"},
                                       {"SELECT @@max_allowed_packet", "session settings"}};
  const auto reply = exchange(all, std::nullopt);
  if (!reply.result) return reply.result;
  MYSQL_ROW row = mysql_fetch_row(reply.rows.back().rows.get());
  if (row != nullptr && row[0] != nullptr) most_packet_bytes_ = std::strtoll(row[0], nullptr, 10);
  return {};
}

Result<void> MariadbConnection::check_server() {
  mysql_ = is_mysql(handle_.get());
  const auto minimum = mysql_ ? minimum_mysql_version : minimum_mariadb_version;
  if (mysql_get_server_version(handle_.get()) >= minimum) return {};
  return refused(ErrorCode::unsupported,
                 mysql_ ? "the server is older than MySQL 8.4. Use 8.4 or later."
                        : "the server is older than MariaDB 10.11. Use 10.11 or later.");
}

/// So that a statement whose caller has gone does not keep its locks.
std::string MariadbConnection::statement_limits() const {
  const auto needed = deadline_.remaining().count();
  std::int64_t limit = least_statement_limit_ms;
  while (limit < needed)
    limit *= 2;
  // MySQL limits only SELECT by its time, and other statements by how long they wait for locks.
  const auto seconds = std::min<std::int64_t>((limit + 999) / 1000, 1'000'000);
  auto set =
      mysql_ ? fmt::format("SET SESSION max_execution_time = {}, lock_wait_timeout = {}",
                           std::min<std::int64_t>(limit, 1'000'000'000), seconds)
             : fmt::format("SET SESSION max_statement_time = {}.{:03}", limit / 1000, limit % 1000);
  set += ", innodb_lock_wait_timeout = ";
  if (wants_brief_waits_) {
    set += '1';  // MySQL has no shorter one.
  } else if (mysql_) {
    set += fmt::format("least(cast({} AS UNSIGNED), @@global.innodb_lock_wait_timeout)", seconds);
  } else {
    set += "DEFAULT";
  }
  return set;
}

/// Between two calls the server has nothing to say but that it leaves; under TLS there may be
/// records of the protocol itself.
bool MariadbConnection::closed_by_server() const {
  char byte = 0;
  const auto peeked = ::recv(mysql_get_socket(handle_.get()), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  if (peeked < 0) return errno != EAGAIN && errno != EWOULDBLOCK && errno != EINTR;
  return peeked == 0 || mysql_get_ssl_cipher(handle_.get()) == nullptr;
}

std::optional<int> MariadbConnection::await(int wanted) const {
  pollfd socket{mysql_get_socket(handle_.get()), 0, 0};
  if ((wanted & MYSQL_WAIT_READ) != 0) socket.events |= POLLIN;
  if ((wanted & MYSQL_WAIT_WRITE) != 0) socket.events |= POLLOUT;
  if ((wanted & MYSQL_WAIT_EXCEPT) != 0) socket.events |= POLLPRI;
  while (true) {
    auto patience = deadline_.remaining();
    bool library_gives_up = false;
    if ((wanted & MYSQL_WAIT_TIMEOUT) != 0) {
      const milliseconds limit(mysql_get_timeout_value_ms(handle_.get()));
      library_gives_up = limit < patience;
      patience = std::min(patience, limit);
    }
    constexpr milliseconds longest_poll{1'000'000};
    const int found = poll(&socket, 1, static_cast<int>(std::min(patience, longest_poll).count()));
    if (found == 0 && library_gives_up) return MYSQL_WAIT_TIMEOUT;
    if (found == 0 && deadline_.passed()) return std::nullopt;
    if (found <= 0) continue;  // Interrupted, or a very long time.
    int came = 0;
    if ((socket.revents & (POLLIN | POLLHUP | POLLERR)) != 0) came |= MYSQL_WAIT_READ;
    if ((socket.revents & (POLLOUT | POLLHUP | POLLERR)) != 0) came |= MYSQL_WAIT_WRITE;
    if ((socket.revents & POLLPRI) != 0) came |= MYSQL_WAIT_EXCEPT;
    return came & wanted;
  }
}

Error MariadbConnection::failed(std::string_view doing, Phase phase) {
  const auto native = mysql_errno(handle_.get());
  auto error = mariadb_error(native, mysql_error(handle_.get()), doing, phase);
  // A session stays read-only after the server's default is lifted or its address has moved on.
  if (ends_connection(native) || error.code == ErrorCode::primary_not_writable) abandon();
  return error;
}

void MariadbConnection::abandon() noexcept {
  if (handle_ == nullptr) return;
  // Closing says good-bye; on a dead network that would block.
  const auto socket = mysql_get_socket(handle_.get());
  if (socket >= 0) ::shutdown(socket, SHUT_RDWR);
  handle_.reset();
}

}  // namespace postrider::store::mariadb
