#pragma once
/// \file
/// Stored excerpts: what a destination or handler said at the latest failed attempt of an event.
///
/// Functions that clean up do nothing without the table, and the
/// others return `schema_mismatch` with the advice to migrate.

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <postrider/ids.hpp>
#include <postrider/purger.hpp>

#include "tables/tables.hpp"

namespace postrider::maintenance {

struct Excerpt {
  Seq event_seq;
  EventId event_id;
  std::string route;
  std::string code;  ///< of the failure
  std::string text;
  Timestamp failed_at = {};  ///< set by the database
};

/// Replaces earlier excerpts of the same events and routes. The text is stored as valid UTF-8, with
/// no control characters but line feeds.
Result<void> store_excerpts(Database& database, std::span<const Excerpt> excerpts,
                            Deadline deadline);

/// Returns one for each route that has one, sorted by route. They do not name the event again.
Result<std::vector<Excerpt>> read_excerpts(Database& database, Seq seq, const EventId& id,
                                           Deadline deadline);

/// Deletes the excerpts of events that no longer exist.
Result<void> delete_orphaned_excerpts(Database& database, Deadline deadline);

/// A purger that deletes orphaned excerpts at the end of each sweep over the events, unless its
/// role lacks the privilege. A connection from `connect` lasts for that one statement.
[[nodiscard]] std::unique_ptr<Purger> with_excerpt_retention(
    std::unique_ptr<Purger> purger, std::function<std::unique_ptr<Database>()> connect);

}  // namespace postrider::maintenance
