#pragma once
/// \file
/// Turns the tables of a live system into records for the checker.
///
/// No snapshot spans the scan: it would hold back vacuum and checkpoints for as long. The order of
/// reading makes up for it. Read marks come first, so what a mark counts as settled was settled
/// before any event is read.

#include <functional>
#include <string>
#include <vector>

#include "checker/records.hpp"
#include "checker/rules.hpp"
#include "tables/tables.hpp"

namespace postrider::verify {

using RecordSink = std::function<void(const checker::Record&)>;

/// Gives `sink` the partitions, every event that exists at the start, and orphans. Returns the
/// names of the side tables that were skipped because the role may not read them.
///
/// Blocking: each statement for at most `timeout`.
/// Errors: those of the database. Cost: reads all events and deliveries once, without payloads.
Result<std::vector<std::string>> scan_tables(Database& reader, milliseconds timeout,
                                             const RecordSink& sink);

/// Reports owed events that their routes cannot get, as after a restore of only some tables.
Result<void> check_owed_events(Database& reader, milliseconds timeout,
                               const checker::Report& report);

}  // namespace postrider::verify
