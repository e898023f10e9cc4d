#pragma once
/// \file
/// The replication slot of an outbox, and whether it can be trusted. Relay, `doctor` and
/// `source create` all judge by this.

#include <optional>
#include <string>

#include <postrider/diagnosis.hpp>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/wal/pgoutput.hpp"

namespace postrider::store::postgres {

struct WalState {
  /// A row of pg_replication_slots.
  struct Slot {
    bool active = false;
    std::string wal_status;
    Lsn confirmed = 0;
    Lsn restart = 0;
  };
  /// The row of outbox_wal.
  struct Record {
    ServerIdentity server;
    Lsn created = 0;
    Lsn confirmed = 0;  ///< no relay has confirmed more
  };

  std::string name;  ///< of slot and publication: a-z, 0-9 and _
  ServerIdentity server;
  int version = 0;
  bool logical = false;
  bool may_replicate = false;
  bool synchronous = false;  ///< commits could wait for us as for a synchronous standby
  bool retention_bounded = false;
  bool published = false;
  bool has_record_table = false;
  Lsn current = 0;
  std::optional<Slot> slot;
  std::optional<Record> record;
};

[[nodiscard]] Result<WalState> inspect_wal(PostgresConnection& connection, Deadline deadline);

/// Why this server cannot be read by logical replication.
[[nodiscard]] std::optional<Finding> server_fault(const WalState& state);

/// Why the slot has to be replaced.
[[nodiscard]] std::optional<Finding> slot_fault(const WalState& state);

/// Both of the above, with rights, lag and retention.
[[nodiscard]] Diagnosis diagnose_wal(const WalState& state);

}  // namespace postrider::store::postgres
