#pragma once
/// \file
/// Adopting a table in Debezium's outbox layout: the application goes on writing to it, and each
/// row becomes an event in the same transaction. See docs/events/adopt.md.

#include <string>

namespace postrider {

struct Adoption {
  /// As SQL names it: `outboxevent`, `shop.outbox`, `"OutboxEvent"`. It has the columns id,
  /// aggregatetype, aggregateid, type and payload; others are ignored.
  std::string table;
  /// Rows that are there already become events too. Off, as Debezium has usually sent them.
  bool with_rows = false;
  bool dry_run = false;  ///< check the table and change nothing; works before the first migration
};

struct AdoptionReport {
  std::string table;         ///< with its schema
  bool was_adopted = false;  ///< earlier; nothing was changed
  std::string sql;           ///< what adopts it, to be run in one transaction
};

}  // namespace postrider
