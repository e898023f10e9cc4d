#pragma once
/// \file
/// Moves the unsent rows of an adopted table into `outbox_events`.
///
/// One transaction writes the events and marks or deletes their rows, so a crash neither loses nor
/// repeats a row. There is no position to get ahead of a late commit: each search asks for whatever
/// is unsent. In a backlog, one search reads the keys of many batches, because the database may
/// have to sort all unsent rows for it. The mover never waits for a row that the application has
/// locked, and `core::BatchIsolator` decides what follows a failure.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/clock.hpp>

#include "core/failure/batch_isolator.hpp"
#include "runtime/adoption/event_ids.hpp"
#include "runtime/adoption/unsent_rows.hpp"

namespace postrider::adoption {

/// A row that cannot be moved. It stays unsent, and is listed in `outbox_adoption_skips`.
struct InvalidRow {
  std::string key;
  std::string problem;
};

/// A moved row whose id was that of a stored event.
struct ReusedId {
  std::string key;
  IdRuling ruling = IdRuling::resent;
  std::string id;
  std::string sent_id;  ///< the id of the row's event
};

struct MovedBatch {
  std::int64_t moved = 0;
  std::vector<InvalidRow> invalid;
  std::vector<ReusedId> reused_ids;
  /// The key of a row that has no UUID although its column `id` could hold one.
  std::optional<std::string> key_without_uuid;
  bool more = false;        ///< Another batch may follow at once.
  bool is_blocked = false;  ///< Rows wait, but all are locked or are behind one that must wait.
  /// What keeps rows from being moved. With row level security, others may have been moved.
  std::optional<Error> failure;
  /// The whole table is locked, as during a change of its schema. `is_blocked` is set too.
  std::optional<Error> lock_timeout;
};

/// Thread safety: one thread at a time.
class RowMover {
 public:
  /// Requires: the method of `record` is not `trigger`. Ownership: `random` must outlive the mover.
  RowMover(AdoptionRecord record, Random& random);

  [[nodiscard]] const AdoptionRecord& record() const { return record_; }

  /// Moves one batch. It moves nothing while another relay is moving rows of this table.
  MovedBatch move(Database& database, const Clock& clock, Deadline deadline);
  /// During an outage, `move` is not to be called before this time.
  [[nodiscard]] Instant retry_at() const { return isolator_.retry_at(); }
  /// Makes the next batch read the table's columns and policies again.
  void forget_table() { table_.reset(); }

 private:
  /// The rows of the last search that are still to be moved. A row that must wait leaves it, and so
  /// do the later rows of its aggregate. The next search finds them again.
  struct Search {
    std::deque<UnsentRow> rows = {};
    std::set<std::string> held_aggregates = {};
    std::string last_moved_key = {};
    bool is_cut = false;  ///< More rows may be unsent.
    bool has_held_rows = false;
  };

  /// What one transaction has done so far. It is still known after a failure.
  struct Attempt {
    Instant now;
    MovedBatch batch = {};
    std::vector<UnsentRow> chosen = {};
    std::vector<std::string> moved = {};
    bool is_idle = false;
  };

  Result<void> move_in(Tables& tables, Attempt& attempt);
  /// Keeps the last search if it is still valid, and otherwise starts another.
  Result<void> search(UnsentRows& unsent, SqlDialect dialect);
  /// Returns false if another relay has its turn.
  Result<bool> take_turn(Tables& tables);
  Result<void> choose_from_front(UnsentRows& unsent, Attempt& attempt);
  Result<void> move_chosen(Tables& tables, UnsentRows& unsent, Attempt& attempt);
  /// Writes the events of the rows, and returns the keys of those that are to be marked or deleted.
  Result<std::vector<std::string>> write_events(Tables& tables, std::vector<RowEvent> rows,
                                                Attempt& attempt);
  /// Sets aside one of the chosen rows within the batch's transaction.
  Result<void> reject(Tables& tables, const std::string& key, const std::string& problem,
                      Attempt& attempt);
  MovedBatch after_failure(Database& database, const Attempt& attempt, Error error, Instant now);
  Result<void> set_aside(Tables& tables, const UnsentRow& row, const std::string& problem);

  AdoptionRecord record_;
  core::BatchIsolator isolator_;
  IdGenerator generator_;
  std::optional<AdoptedTable> table_;  // read again after an error, as its columns may have changed
  Search search_;
  bool looks_far_ = false;  // The last search found a whole batch or more.
};

}  // namespace postrider::adoption
