#pragma once
/// \file
/// Decides what becomes of a row whose id is that of a stored event.
///
/// An id names one content. If the stored event has the row's, an operator is sending the row
/// again, and it keeps its id so that consumers can skip it. Ids are unique in `outbox_events`, so
/// the new event takes the place of the stored one, as if that had been purged. A row with other
/// content must not be skipped, and gets another id. So does a row that has had other content in
/// between, as far as that is known, because consumers would otherwise stay at that content.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "runtime/adoption/row_event.hpp"
#include "runtime/adoption/unsent_rows.hpp"

namespace postrider::adoption {

enum class IdRuling : std::uint8_t {
  unused,      ///< No stored event has the id.
  resent,      ///< The stored event had ended, and is deleted now.
  on_its_way,  ///< The stored event is still being delivered, so the row needs no other.
  halted,      ///< Later events wait for the stored one's dead letter, so it has to stay.
  changed,     ///< The id belongs to other content.
};

/// It serves one batch. Ownership: borrows its arguments.
class EventIds {
 public:
  EventIds(Tables& tables, const AdoptedTable& table, AdoptionMethod method, IdGenerator& generator)
      : tables_(tables), table_(table), method_(method), generator_(generator) {}

  /// Looks up the ids of 1 to `max_batch_rows` rows.
  Result<void> read(std::span<const RowEvent> rows);
  /// Gives the row the id under which it is to be sent. Requires: `read` has had this row.
  Result<IdRuling> settle(RowEvent& row);

 private:
  Result<void> look_up(const std::vector<EventId>& ids);
  /// Returns `changed` if the row cannot have the id that its event has now.
  Result<IdRuling> claim(const RowEvent& row, bool may_be_repeat);
  /// Tells whether the aggregate may have a later event that was made from this row.
  Result<bool> has_later_event(const RowEvent& row, std::int64_t seq);
  Result<void> read_later_events();
  Result<void> read_owed(const std::vector<std::int64_t>& seqs);
  /// Reads these stored events in one round trip, apart from the large ones.
  Result<void> read_ahead(const std::vector<std::int64_t>& seqs);
  Result<SqlAnswer> read_stored_event(std::int64_t seq);
  [[nodiscard]] bool may_reuse_rows() const;
  [[nodiscard]] bool is_taken(const EventId& id) const;

  Tables& tables_;
  const AdoptedTable& table_;
  AdoptionMethod method_;
  IdGenerator& generator_;
  std::map<std::string, std::int64_t> stored_seqs_;  // by id
  std::map<std::int64_t, SqlAnswer> stored_events_;  // by seq; without a row once it is deleted
  std::set<std::int64_t> owed_seqs_;
  std::set<std::string> claimed_;
  std::size_t compared_events_ = 0;
  std::vector<SqlValue> repeated_aggregates_;  // of the rows whose derived ids are stored
  std::optional<SqlAnswer> later_events_;      // seq, id and aggregate; read when first needed
};

}  // namespace postrider::adoption
