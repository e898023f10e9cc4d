#include "store/mariadb/connection/mariadb_connection.hpp"

#include <fmt/format.h>
#include <mysql.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "base/try.hpp"
#include "store/common/pool/host_choice.hpp"
#include "store/common/sql_names.hpp"
#include "store/common/statement_words.hpp"
#include "store/mariadb/connection/mariadb_plugins.hpp"
#include "store/mariadb/connection/mariadb_url.hpp"

namespace postrider::store::mariadb {
namespace {

/// A rollback gets this long, also when the call's own time is over: less would cost a connection.
constexpr milliseconds rollback_patience{1000};
/// The server's own limit of a statement doubles from here until it covers the call's time.
constexpr std::int64_t least_statement_limit_ms = 125;

/// READ COMMITTED: a poll must not lock the gaps that writers insert into. An IN list stays a list:
/// as a derived table it would be joined in an order of the optimizer's, and lock other rows.
/// The remaining settings undo server-wide defaults that would cut results short, refuse our
/// statements, or leave a transaction open after COMMIT. `init_connect` can replace the character
/// set of the login, and quoting with backslashes is not safe in all of them.
constexpr const char* session_settings =
    "SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO',"
    " time_zone = '+00:00', autocommit = 1, sql_select_limit = 18446744073709551615,"
    " completion_type = 'NO_CHAIN', sql_safe_updates = 0, max_join_size = 18446744073709551615,"
    " sql_big_selects = 1, sql_auto_is_null = 0, foreign_key_checks = 1, unique_checks = 1,"
    " character_set_client = 'utf8mb4', character_set_results = 'utf8mb4', collation_connection ="
    " if(@@character_set_connection = 'utf8mb4', @@collation_connection, 'utf8mb4_general_ci')";
constexpr const char* mariadb_settings =
    "tx_isolation = 'READ-COMMITTED', in_predicate_conversion_threshold = 0";
/// Beyond its memory limit, the range optimizer would scan and lock the whole table. Cached
/// statistics would show an old AUTO_INCREMENT.
constexpr const char* mysql_settings =
    "transaction_isolation = 'READ-COMMITTED', range_optimizer_max_mem_size = 0,"
    " information_schema_stats_expiry = 0";
/// With these, a statement sees all that other nodes have committed before it. Otherwise a relay
/// that changes its node could miss the dead letter that it has just stored, and overtake it.
constexpr const char* galera_settings = "SET SESSION wsrep_sync_wait = @@wsrep_sync_wait | 7";
constexpr const char* group_settings =
    "SET SESSION group_replication_consistency ="
    " if(@@group_replication_consistency LIKE '%AFTER', 'BEFORE_AND_AFTER', 'BEFORE')";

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
                      in_words(doing), bytes, limit),
          "mariadb", "1153"};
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
  static const auto& plugins = *new auto(plugin_folder());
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

MariadbConnection::MariadbConnection(MariadbOptions options, AffectedRows affected)
    : options_(std::move(options)),
      affected_(affected),
      open_link_(opener(options_, affected)),
      borrower_(options_.pool.get(), options_.url, open_link_, options_.names),
      deadline_(Deadline::after(milliseconds::zero())) {}

MariadbConnection::~MariadbConnection() = default;

Result<void> MariadbConnection::ready(Deadline deadline) {
  deadline_ = deadline;
  if (deadline.passed()) return deadline_passed("connect");
  if (link_ != nullptr && link_->is_closed_by_server()) abandon();
  // An object that only borrows needs a connection here once, to learn its dialect.
  if (link_ == nullptr && (session_ == 0 || borrower_.keeps_session())) {
    POSTRIDER_TRY(validate(options_.names, SchemaSupport::none));
    POSTRIDER_TRY(check_partition_option(options_.partitions));
    POSTRIDER_TRY(acquire());
    give_back();
  }
  wanted_limits_ = statement_limits();
  return {};
}

st_mysql* MariadbConnection::handle() const noexcept {
  return link_->handle;
}

Result<void> MariadbConnection::acquire() {
  auto* const borrowed = POSTRIDER_TRY(borrower_.borrow(open_link_, deadline_));
  link_ = static_cast<MariadbLink*>(borrowed);
  if (session_ == 0 || borrower_.keeps_session() || node_ != link_->server.node) ++session_;
  node_ = link_->server.node;
  mysql_ = link_->mysql;
  peers_ = link_->peers;
  if (link_->max_packet_bytes > 0)
    fit_trips_into(static_cast<std::size_t>(link_->max_packet_bytes));
  return {};
}

void MariadbConnection::give_back() noexcept {
  if (link_ == nullptr || borrower_.keeps_session()) return;
  link_ = nullptr;
  borrower_.give_back();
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
  if (link_ == nullptr) {
    const bool may_borrow =
        session_ > 0 && !borrower_.keeps_session() && (trip.begins || !trip.in_transaction);
    const auto doing = trip.statements.empty() ? "commit" : trip.statements.front().doing;
    if (!may_borrow) return {{}, mariadb_error(2006, "", doing, Phase::ordinary)};
    if (deadline_.passed()) return {{}, deadline_passed(doing)};
    if (auto acquired = acquire(); !acquired) return {{}, acquired};
  }
  // A statement that may be too large travels alone, so that its transaction survives a refusal.
  if (trip.begins && trip.statements.size() == 1 && link_->max_packet_bytes > 0 &&
      std::ssize(trip.statements.front().sql) > link_->max_packet_bytes / 2) {
    if (auto begun = send_trip({{}, true, trip.read_only, true, false}); !begun.result)
      return begun;
    trip.begins = false;
  }
  std::vector<TextStatement> all;
  if (link_->borrower != borrower_.id()) {
    all.push_back({wanted_limits_ + own_settings(), ""});
  } else if (wanted_limits_ != link_->limits) {
    all.push_back({wanted_limits_, ""});
  }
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
  if (answered > 0 && link_ != nullptr) {
    link_->limits = wanted_limits_;
    link_->borrower = borrower_.id();
  }
  if (!reply.result && trip.commits && answered > end) {
    abandon();  // It has committed, but would keep the short wait_timeout.
    reply.result = {};
  }
  if (!trip.in_transaction || (trip.commits && reply.result)) give_back();
  reply.only_last_failed = answered >= first && answered + 1 == end;
  reply.rows.erase(reply.rows.begin(),
                   reply.rows.begin() + static_cast<std::ptrdiff_t>(std::min(first, answered)));
  return reply;
}

void MariadbConnection::send_rollback() {
  if (link_ == nullptr) return;
  if (deadline_.remaining() < rollback_patience) deadline_ = Deadline::after(rollback_patience);
  std::vector<TextStatement> all{{"ROLLBACK", "rollback"}};
  if (lowers_wait_timeout()) all.push_back({restore_wait_timeout, "rollback"});
  // A rollback does not end LOCK TABLES.
  if (!borrower_.keeps_session()) all.push_back({"UNLOCK TABLES", "rollback"});
  if (!exchange(all, std::nullopt).result) abandon();
  give_back();
}

MariadbConnection::Reply MariadbConnection::exchange(std::span<const TextStatement> statements,
                                                     std::optional<std::size_t> commit) {
  const auto sql = join_statements(statements);
  if (link_->max_packet_bytes > 0 && std::ssize(sql) >= link_->max_packet_bytes)
    return {{}, packet_too_large(statements[0].doing, sql.size(), link_->max_packet_bytes)};
  auto* const handle = link_->handle;
  const bool sends_singly = link_->sends_singly;
  const auto when_lost = commit ? Phase::commit : Phase::ordinary;
  Reply reply;
  for (const auto& statement : statements) {
    const auto& text = sends_singly ? statement.sql : sql;
    int failure = 0;
    bool in_time =
        sends_singly || reply.rows.empty()
            ? complete(mysql_real_query_start(&failure, handle, text.data(), text.size()),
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

OpenLink MariadbConnection::opener(const MariadbOptions& options, AffectedRows affected) {
  return [own = without_pool(options), is_pooled = options.pool != nullptr, affected](
             std::size_t host, Deadline deadline) -> Result<std::unique_ptr<Link>> {
    const auto url = own.url_source ? own.url_source(deadline) : own.url;
    if (!url) return url.error();
    const auto hosts = POSTRIDER_TRY(parse_hosts(*url));
    auto made = connect_to_best_host(
        hosts.size(), host, std::nullopt, deadline,
        [&](std::size_t index, Deadline share) {
          return MariadbConnection(own, affected)
              .connect(hosts[index], is_pooled || hosts.size() > 1, share);
        },
        [](const std::unique_ptr<Link>& link) { return !link->server.is_replica; });
    if (made) (*made)->host = host;
    return made;
  };
}

/// It runs on an object of its own, which only sends the opening statements.
Result<std::unique_ptr<Link>> MariadbConnection::connect(const Address& address, bool identifies,
                                                         Deadline deadline) {
  auto link = std::make_unique<MariadbLink>();
  link_ = link.get();
  deadline_ = deadline;
  auto* const handle = link_->handle;
  set_options(handle, address);
  const bool by_socket = !address.socket.empty();
  const char* const host = by_socket ? nullptr : address.host.c_str();
  const char* const socket = by_socket ? address.socket.c_str() : nullptr;
  const unsigned long found_rows = affected_ == AffectedRows::matched ? CLIENT_FOUND_ROWS : 0;
  MYSQL* connected = nullptr;
  for (int wanted = mysql_real_connect_start(&connected, handle, host, address.user.c_str(),
                                             address.password.c_str(), address.database.c_str(),
                                             by_socket ? 0 : address.port, socket,
                                             found_rows | CLIENT_MULTI_STATEMENTS);
       wanted != 0;) {
    const auto came = await(wanted);
    if (!came) {
      abandon();
      return deadline_passed("connect");
    }
    wanted = mysql_real_connect_cont(&connected, handle, *came);
  }
  if (connected == nullptr) return failed("connect", Phase::ordinary);
  // Unless it verifies the server, the library falls back to plain text without a word.
  if (address.tls && address.tls_mode != TlsMode::preferred &&
      mysql_get_ssl_cipher(handle) == nullptr) {
    return refused(
        ErrorCode::unavailable,
        "connect: the server does not offer TLS. Enable it there, or add tls=off to the URL.");
  }
  POSTRIDER_TRY(set_up_session(identifies));
  return std::unique_ptr<Link>(std::move(link));
}

/// Continues a SET statement. It also undoes what an earlier borrower has set.
std::string MariadbConnection::own_settings() const {
  auto common = fmt::format(
      ", sort_buffer_size = DEFAULT, lock_wait_timeout = DEFAULT, @postrider_ordering = {}",
      orders_events_ ? "NULL" : "'off'");
  if (mysql_) return common;
  return fmt::format("{}, idle_transaction_timeout = {}", common,
                     silence_limit_s_ > 0 ? std::to_string(silence_limit_s_) : "DEFAULT");
}

/// Past its packet limit the server cuts the connection, which would look like a network that fails
/// again and again.
Result<void> MariadbConnection::set_up_session(bool identifies) {
  const std::string doing = "connect";
  // A proxy greets with a version of its own, so the server chooses its settings and names itself.
  std::vector<TextStatement> all{
      {session_settings, doing},
      {"SELECT 'version', version()", doing},
      {fmt::format("SET SESSION /*M! {} */ /*!80000 {} */", mariadb_settings, mysql_settings),
       doing},
      {"SELECT 'max_allowed_packet', @@max_allowed_packet", doing}};
  const auto required = all.size();
  for (const auto* const sql : server_fact_queries) {
    if (identifies || all.size() == required) all.push_back({sql, doing});
  }
  auto reply = exchange(all, std::nullopt);
  if (link_ != nullptr && reply.rows.empty()) {  // Any other cause fails again.
    link_->sends_singly = true;
    reply = exchange(all, std::nullopt);
  }
  std::map<std::string, std::string> values;
  for (const auto& answer : reply.rows) {
    if (answer.rows == nullptr || mysql_num_fields(answer.rows.get()) != 2) continue;
    while (MYSQL_ROW row = mysql_fetch_row(answer.rows.get())) {
      if (row[0] != nullptr && row[1] != nullptr) values[row[0]] = row[1];
    }
  }
  const auto version = values["version"];
  if (!version.empty() && !is_supported_server(version)) {
    return refused(
        ErrorCode::unsupported,
        fmt::format(
            "the server has the version {}. Use MySQL 8.0.23, MariaDB 10.11, or a later one.",
            version));
  }
  // A proxy or a managed server may refuse SHOW.
  if (link_ == nullptr || reply.rows.size() < required) return reply.result;
  link_->mysql = !names_mariadb(version);
  link_->max_packet_bytes = std::strtoll(values["max_allowed_packet"].c_str(), nullptr, 10);
  link_->peers = peers_from(values);
  link_->server = server_facts_from(std::move(values));
  if (!link_->peers.may_write()) return {};
  all = {{link_->peers.galera ? galera_settings : group_settings, doing}};
  return exchange(all, std::nullopt).result;
}

Result<void> MariadbConnection::try_host(const Address& address, Deadline deadline) const {
  POSTRIDER_TRY(
      MariadbConnection(without_pool(options_), affected_).connect(address, false, deadline));
  return {};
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

std::optional<int> MariadbConnection::await(int wanted) const {
  pollfd socket{mysql_get_socket(link_->handle), 0, 0};
  if ((wanted & MYSQL_WAIT_READ) != 0) socket.events |= POLLIN;
  if ((wanted & MYSQL_WAIT_WRITE) != 0) socket.events |= POLLOUT;
  if ((wanted & MYSQL_WAIT_EXCEPT) != 0) socket.events |= POLLPRI;
  while (true) {
    auto patience = deadline_.remaining();
    bool library_gives_up = false;
    if ((wanted & MYSQL_WAIT_TIMEOUT) != 0) {
      const milliseconds limit(mysql_get_timeout_value_ms(link_->handle));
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
  const auto native = mysql_errno(link_->handle);
  auto error = mariadb_error(native, mysql_error(link_->handle), doing, phase);
  // A session stays read-only after the server's default is lifted or its address has moved on.
  if (ends_connection(native) || error.code == ErrorCode::primary_not_writable) abandon();
  return error;
}

void MariadbConnection::abandon() noexcept {
  if (link_ == nullptr) return;
  // Closing says good-bye; on a dead network that would block.
  const auto socket = mysql_get_socket(link_->handle);
  if (socket >= 0) ::shutdown(socket, SHUT_RDWR);
  link_ = nullptr;
  borrower_.close(/*doubts_host=*/true);
}

}  // namespace postrider::store::mariadb
