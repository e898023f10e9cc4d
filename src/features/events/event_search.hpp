#pragma once
/// \file
/// Finds events in a table of any size, with short queries over ranges of `seq`.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/listing.hpp>
#include <postrider/schema.hpp>

#include "tables/event_filter.hpp"
#include "tables/tables.hpp"

namespace postrider::inspect {

/// An event must meet all conditions that are set.
struct EventQuery {
  std::optional<EventId> id;
  std::optional<std::string> type;
  std::optional<Aggregate> aggregate;
  std::optional<EventState> state;
  std::optional<std::pair<std::string, std::string>> header;  ///< name and value
  /// Matches an event's id, or else its seq, its aggregate's id, its type or any header's value.
  std::optional<std::string> text;
  bool hide_headers = false;  ///< No header's value matches, because the caller must not learn it.
  bool hide_jobs = false;     ///< Leaves out enqueued jobs and sagas' own events.
  TimeWindow written;
  std::int64_t above = 0;          ///< only events with a higher seq
  std::int64_t up_to = INT64_MAX;  ///< only events with this seq or a lower one
  std::size_t limit = 100;
  std::optional<milliseconds> timeout;  ///< when to stop scanning and return what was found
};

/// How far an event has come on all its routes together.
enum class DeliverySummary : std::uint8_t { unrouted, held, failed, waiting, discarded, done };

[[nodiscard]] std::string_view name_of(DeliverySummary summary) noexcept;

struct FoundEvent {
  EventSummary summary;
  DeliverySummary delivery = DeliverySummary::unrouted;
};

struct SearchResult {
  std::vector<FoundEvent> events;  ///< newest first
  std::optional<Seq> next;         ///< if set, events below this seq have not all been searched
  bool timed_out = false;
  bool headers_hidden = false;  ///< The query may have matches in headers, which were not searched.
  int percent = 100;            ///< how much of the table has been searched
};

/// Calls `on_progress` with a percentage between two queries, if it is set.
Result<SearchResult> search_events(Tables& tables, const EventQuery& query,
                                   const std::function<void(int)>& on_progress = {});

struct StoredHeaders {
  Headers headers;  ///< empty if they are malformed
  std::optional<Timestamp> erased_at;
};

Result<StoredHeaders> read_headers(Tables& tables, Seq seq);

/// Returns the SQL of the optional index on aggregates, or a comment if none is needed.
[[nodiscard]] std::string search_index_sql(SqlDialect dialect, const SchemaNames& names);

}  // namespace postrider::inspect
