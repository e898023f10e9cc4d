// libmariadb only carries the records. Its decoder (3.3) fails on several that MySQL writes, such
// as partial JSON updates of any table.
#include "store/mariadb/binlog/binlog_stream.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mysql.h>
// This header needs the one above.
#include <mariadb_rpl.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "base/try.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {
namespace {

constexpr int heartbeats_per_timeout = 4;

Error log_error(ErrorCode code, std::string message) {
  return {code, Disposition::retry, std::move(message), "mariadb", ""};
}

/// The general advice for these errors is about migrations and passwords.
Error naming_privileges(Error error) {
  if (error.code != ErrorCode::permission_denied && error.code != ErrorCode::auth_failed)
    return error;
  return log_error(ErrorCode::permission_denied,
                   "the user may not read the binary log. Grant it REPLICATION SLAVE and "
                   "REPLICATION CLIENT on *.*, which expose every table of the server.");
}

bool lists_database(const std::string& list, const std::string& database) {
  return fmt::format(",{},", list).find(fmt::format(",{},", database)) != std::string::npos;
}

/// The library has no non-blocking call for the log, and waits here. It passes no context, so the
/// socket itself holds the timeout.
int await_log_socket(my_socket socket, my_bool reads, int /*timeout_ms*/) {
  timeval timeout{};
  socklen_t size = sizeof timeout;
  ::getsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, &size);
  const auto end = Deadline::after(milliseconds(timeout.tv_sec * 1000 + timeout.tv_usec / 1000));
  pollfd awaited{socket, static_cast<short>(reads != 0 ? POLLIN : POLLOUT), 0};
  while (true) {
    const int found = ::poll(&awaited, 1, static_cast<int>(end.remaining().count()));
    if (found >= 0 || errno != EINTR) return found;
  }
}

}  // namespace

BinlogStream::BinlogStream(MariadbOptions options) : connection_(std::move(options)) {
  connection_.keep_session(Loan::listener);
}

Result<void> BinlogStream::open(milliseconds silence_timeout, Deadline deadline) {
  POSTRIDER_TRY(connection_.ready(deadline));
  const auto end = POSTRIDER_TRY(find_end());
  const std::chrono::nanoseconds heartbeat = silence_timeout / heartbeats_per_timeout;
  auto prepare = connection_.query(sql::store_mariadb::binlog_prepare);
  POSTRIDER_TRY(prepare.bind(":heartbeat_ns", heartbeat.count()).run());

  auto* const handle = connection_.handle();
  socket_.reset(::fcntl(mysql_get_socket(handle), F_DUPFD_CLOEXEC, 0));
  if (!socket_) {
    return log_error(
        ErrorCode::unavailable,
        "no file descriptor is left for the binary log. Raise the limit of open files.");
  }
  handle->net.max_packet_size = max_record_bytes;
  mysql_optionsv(handle, MARIADB_OPT_IO_WAIT, await_log_socket);
  limit_silence(deadline.remaining());
  POSTRIDER_TRY(request_from(end));
  POSTRIDER_TRY(next());  // The server either refuses, or names the file.
  limit_silence(silence_timeout);
  return {};
}

Result<BinlogStream::Position> BinlogStream::find_end() {
  auto settings = connection_.query(sql::store_mariadb::binlog_settings);
  if (!settings.next()) return settings.result().error();
  database_ = settings.text(1);
  const auto log_is_off =
      log_error(ErrorCode::unsupported, "the server has no binary log. Start it with log_bin.");
  if (settings.integer(0) == 0) return log_is_off;

  for (const auto statement :
       {sql::store_mariadb::binlog_end, sql::store_mariadb::binlog_end_legacy}) {
    auto end = connection_.query(statement);
    if (!end.next()) {
      const auto read = end.result();
      if (read || read.error().code == ErrorCode::internal) continue;  // That is a syntax error.
      return naming_privileges(read.error());
    }
    const auto included = end.text(2);
    if (included.empty() ? !lists_database(end.text(3), database_)
                         : lists_database(included, database_))
      return Position{end.text(0), end.integer(1)};
    return log_error(
        ErrorCode::unsupported,
        "the binary log leaves this database out. Change binlog_do_db or binlog_ignore_db.");
  }
  return log_is_off;
}

Result<void> BinlogStream::request_from(const Position& position) {
  const std::unique_ptr<MARIADB_RPL, decltype(&mariadb_rpl_close)> request(
      mariadb_rpl_init(connection_.handle()), mariadb_rpl_close);
  if (request == nullptr) return last_error();
  // The server disconnects any other reader with this id, and replicas tend to have low ones.
  const auto server_id = static_cast<unsigned>(system_random()->next()) | 0x8000'0000U;
  mariadb_rpl_optionsv(request.get(), MARIADB_RPL_SERVER_ID, server_id);
  mariadb_rpl_optionsv(request.get(), MARIADB_RPL_FILENAME, position.file.c_str(),
                       position.file.size());
  mariadb_rpl_optionsv(request.get(), MARIADB_RPL_START,
                       static_cast<unsigned long>(position.offset));
  if (mariadb_rpl_open(request.get()) != 0) return last_error();
  return {};
}

/// Under TLS, the library first waits in the socket, and then once more in `await_log_socket`.
void BinlogStream::limit_silence(milliseconds timeout) {
  if (mysql_get_ssl_cipher(connection_.handle()) != nullptr) timeout /= 2;
  const auto ms = std::max<std::int64_t>(timeout.count(), 1);
  const timeval limit{ms / 1000, ms % 1000 * 1000};
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
}

Result<std::string_view> BinlogStream::next() {
  auto* const handle = connection_.handle();
  const auto size = mysql_net_read_packet(handle);
  if (size == 0 || size > max_record_bytes) return last_error();  // A failure is a huge size.
  const std::string_view packet(reinterpret_cast<const char*>(handle->net.read_pos), size);
  if (packet.front() == 0) return packet.substr(1);
  return log_error(ErrorCode::unavailable,
                   "the server has stopped sending its binary log. Check that it runs.");
}

void BinlogStream::interrupt() const noexcept {
  ::shutdown(socket_.get(), SHUT_RDWR);
}

Error BinlogStream::last_error() const {
  return naming_privileges(
      mariadb_error(mysql_errno(connection_.handle()), "", "reading the binary log"));
}

}  // namespace postrider::store::mariadb
