#pragma once
/// \file
/// Converts between the rows of our tables and the values of the public interfaces.

#include <optional>
#include <string>
#include <vector>

#include <postrider/content_hash.hpp>
#include <postrider/store.hpp>

#include "store/common/event_row.hpp"
#include "store/common/finders/open_rows.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

/// Positions in the list `{event_columns}`, and its length.
inline constexpr int event_payload_column = 6;
inline constexpr int event_headers_column = 8;
inline constexpr int event_created_column = 9;
inline constexpr int event_column_count = 11;
/// The length of the list `{delivery_columns}`.
inline constexpr int delivery_columns = 19;

[[nodiscard]] ReadEvent event_in(const Query& row, int first_column);
/// Its `event` is null when there is none.
[[nodiscard]] Result<ReadEvent> event_by_seq(Session& session, Seq seq);
[[nodiscard]] ClaimedEvent as_claimed(ReadEvent read, Partition partition, Timestamp now);
/// Pairs a held event with the id, in `column`, of the row that holds it.
[[nodiscard]] HeldEvent as_held(ClaimedEvent claimed, const Query& row, int column);
/// Binds all parameters of `events_insert` except the payload. Errors: headers that cannot be
/// written.
Result<void> bind_event_fields(Query& row, const NewEvent& event, const EventId& id);

/// Binds the columns of a new job that come from its policy.
void bind_job_policy(Query& row, const JobPolicy& policy);

struct ReadDelivery {
  Delivery delivery;
  std::string malformed;  ///< why the row cannot be trusted; empty when it is sound
};

[[nodiscard]] ReadDelivery read_delivery_columns(const Query& row);

/// Reads the columns `{open_row_columns}`. The partition is 0.
[[nodiscard]] OpenRow open_row_in(const Query& row);
inline constexpr int open_row_columns = 6;

/// Reads the columns `crashes` and `probe_seq`. They begin at 6 in `partitions_list`.
[[nodiscard]] Suspicion read_suspicion(const Query& row, int first_column = 6);

/// Lists the routes that are paused and those that are throttled.
Result<void> read_waiting_routes(Session& session, Timestamp now, std::vector<std::string>& paused,
                                 std::vector<Throttle>& throttles);

/// Returns nothing when the column is NULL or not a UUID.
template <class Id>
[[nodiscard]] std::optional<Id> id_in(const Query& row, int column) {
  const auto uuid = Uuid::parse(row.text(column));
  return uuid ? std::optional(Id(*uuid)) : std::nullopt;
}

/// How long ago the time in the column was. It is never negative.
[[nodiscard]] std::optional<milliseconds> age_in(const Query& row, int column, Timestamp now);

/// Reads a type and an id. A row that was edited by hand may have only one of them.
[[nodiscard]] std::optional<Aggregate> aggregate_in(const Query& row, int column);

[[nodiscard]] inline std::string_view bytes_of(const ContentHash& hash) {
  return {reinterpret_cast<const char*>(hash.bytes.data()), hash.bytes.size()};
}
/// The error when a key or receipt could not be claimed and is not there either.
[[nodiscard]] Error missing_after_claim(const Session& session);

/// These two return the first column of all rows.
[[nodiscard]] Result<std::vector<std::int64_t>> integers_of(Query& rows);
[[nodiscard]] Result<std::vector<std::string>> texts_of(Query& rows);
/// Returns the first column of the first row, if there is one.
[[nodiscard]] Result<std::optional<std::int64_t>> first_integer(Query& rows);

/// How long from `now` on, at least a millisecond while `at` lies ahead; never negative.
[[nodiscard]] milliseconds until(Timestamp at, Timestamp now);

[[nodiscard]] std::string id_text(const Uuid& id);
[[nodiscard]] std::vector<Uuid> uuids_of(const std::vector<DeliveryId>& ids);
[[nodiscard]] std::optional<std::string> id_text(const std::optional<DispatchId>& id);

}  // namespace postrider::store
