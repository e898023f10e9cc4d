#pragma once
/// \file
/// The messages of a replication connection with pgoutput, protocol version 1, binary values.
///
/// The server sends whole transactions in commit order, and only committed ones. Rows carry no
/// position here: several may share one, and only the end of a commit is safe to confirm.
///
/// Source: "Streaming Replication Protocol" and "Logical Replication Message Formats" in the
/// PostgreSQL manual. Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <postrider/result.hpp>
#include <postrider/schema.hpp>

#include "store/postgres/connection/postgres_rows.hpp"

namespace postrider::store::postgres {

/// A position in the write-ahead log.
using Lsn = std::int64_t;

struct WalInsert {
  std::uint32_t xid = 0;
  EventColumns columns;
};
/// Every transaction that committed up to here has been sent in full.
struct WalBoundary {
  Lsn lsn = 0;
};
struct WalTruncate {};
using WalRecord = std::variant<WalInsert, WalBoundary, WalTruncate>;

class PgoutputDecoder {
 public:
  /// Tables other than the outbox_events of `names` are ignored, and so are unknown columns.
  explicit PgoutputDecoder(const SchemaNames& names);

  /// What one message means for the outbox, if anything.
  ///
  /// Errors: `protocol`, after which the decoder must not be used again.
  Result<std::optional<WalRecord>> decode(std::string_view message);

 private:
  class Cursor;

  std::optional<WalRecord> read_message(Cursor& in);
  std::optional<WalRecord> read_change(Cursor& in);
  void read_relation(Cursor& in);
  std::optional<WalRecord> read_insert(Cursor& in);
  std::optional<WalRecord> read_truncate(Cursor& in) const;

  std::string schema_;
  std::string table_;
  std::optional<std::uint32_t> relation_;
  std::vector<std::size_t> fields_;   // by column of the table: which field of an event it is
  std::optional<std::uint32_t> xid_;  // between begin and commit
};

/// The client's status message. It asks for an answer, which shows that the server is alive.
[[nodiscard]] std::string encode_feedback(Lsn confirmed, Timestamp now);

}  // namespace postrider::store::postgres
