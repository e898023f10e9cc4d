#pragma once
/// \file
/// Archive before delete.

#include <memory>

#include <postrider/publisher.hpp>
#include <postrider/purger.hpp>

#include "tables/tables.hpp"

namespace postrider::maintenance {

/// The event with this number. It is null if the row is gone, is malformed or carries a job.
Result<std::shared_ptr<Event>> read_stored_event(Database& database, Seq seq, Deadline deadline);

/// A purger that deletes an event only after `archive` has confirmed it. What is no event, and dry
/// runs, are left to `plain`. The payload of an enqueued job is deleted without being archived.
///
/// No transaction is open while the archive is written, so a crash in between archives an event
/// twice. An event that can never be archived, such as one with malformed headers, stays.
/// Errors: also `unavailable` when the archive fails; nothing of that slice is deleted.
[[nodiscard]] std::unique_ptr<Purger> make_archiving_purger(std::unique_ptr<Purger> plain,
                                                            std::unique_ptr<Database> database,
                                                            std::unique_ptr<Publisher> archive);

}  // namespace postrider::maintenance
