#pragma once
/// \file
/// One claim from the replication stream.
///
/// The table has the last word, at the price of one round trip without payloads:
///  - an event that is routed or held already is passed over, so a replay sends nothing twice;
///  - an event waits until its transaction is visible. The server streams a commit before that,
///    with synchronous replication long before, and a settle would not find the row.

#include <cstdint>
#include <deque>

#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/outbox/postgres_claim.hpp"
#include "store/postgres/wal/pgoutput.hpp"
#include "store/postgres/wal/wal_ledger.hpp"

namespace postrider::store::postgres {

enum class StreamRole : std::uint8_t {
  leads,    ///< events are handed out from the stream
  follows,  ///< it only moves past those that were read from the table
};

struct StreamClaim {
  ClaimedBatch batch;      ///< without `mark` and `more`
  bool waiting = false;    ///< the next record is not visible, or is left to the table
  bool truncated = false;  ///< a TRUNCATE was passed
};

/// Consumes `records` from the front, up to the limits of `request`, and notes them in `ledger`.
///
/// Requires: to lead, `request` names all partitions.
[[nodiscard]] Result<StreamClaim> claim_from_stream(PostgresConnection& connection,
                                                    std::deque<WalRecord>& records,
                                                    WalLedger& ledger, HeadProbe& heads,
                                                    StreamRole role, const ClaimRequest& request,
                                                    Deadline deadline);

}  // namespace postrider::store::postgres
