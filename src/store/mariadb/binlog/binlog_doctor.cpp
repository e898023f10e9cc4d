// What `postrider doctor` says about WAL mode on MySQL and MariaDB.

#include "store/mariadb/binlog/binlog_stream.hpp"

#include "store/sql/mariadb_scaling.hpp"

namespace postrider {

Result<Diagnosis> examine_mariadb_log(const MariadbOptions& options, Deadline deadline) {
  // The server notices only at a heartbeat that a reader has left.
  constexpr milliseconds silence_timeout{1000};
  const auto opened = store::mariadb::BinlogStream(options).open(silence_timeout, deadline);
  Diagnosis diagnosis;
  if (opened) {
    diagnosis.findings.push_back(
        {"binary_log_readable", FindingSeverity::note, "relay.source",
         "this user has REPLICATION SLAVE and REPLICATION CLIENT, which WAL mode needs.",
         "They expose the changes of every table of the server, and the relay receives them all.",
         "Give them only to the relay's own user, and connect with TLS."});
  } else if (opened.error().code == ErrorCode::permission_denied) {
    diagnosis.findings.push_back({"replication_right", FindingSeverity::warning, "relay.source",
                                  "this user may not read the binary log.",
                                  "A relay with this user only polls.",
                                  "Grant the relay's user REPLICATION SLAVE and REPLICATION CLIENT "
                                  "on *.*. They expose the changes of every table of the server."});
  } else if (opened.error().code == ErrorCode::unsupported) {
    diagnosis.findings.push_back({"wal_unsupported", FindingSeverity::error, "relay.source",
                                  opened.error().message, "The relay only polls.",
                                  "Change the server's setting, or remove source = \"wal\"."});
  } else {
    return opened.error();
  }
  return diagnosis;
}

}  // namespace postrider
