#pragma once
/// \file
/// The words in braces that the features' statements use besides those of dialect_texts.cpp.

#include <array>
#include <string_view>

#include "store/common/dialect_texts.hpp"

namespace postrider::sql_words {

// The number after routed_at ranks the event's deliveries; see `summary_of_rank`. Long headers are
// cut here and read again one by one, which bounds the size of a result.
inline constexpr std::string_view event_columns =
    R"(e.seq, CAST(e.id AS CHAR(36)), e.aggregate_type,
  e.aggregate_id, e.aggregate_version, e.type, e.content_type, {payload_size}, e.created_at,
  e.available_at, {routed_at},
  (
    SELECT CAST(max(CASE d.status
      WHEN 'held' THEN 4 WHEN 'failed' THEN 3 WHEN 'pending' THEN 2 WHEN 'dispatched' THEN 2
      WHEN 'completed' THEN 0 ELSE 1 END) AS {integer})
    FROM {schema}{prefix}outbox_deliveries AS d
    WHERE d.event_seq = e.seq AND {current}),
  CASE WHEN :by_header <> '' OR :text <> '' THEN substr(e.headers, 1, 4096) END)";

// An empty parameter switches its condition off; see event_filter.hpp.
inline constexpr std::string_view event_filter = R"((:type = '' OR e.type = :type)
  AND (
    :aggregate_id = ''
    OR (e.aggregate_id = :aggregate_id AND e.aggregate_type = :aggregate_type))
  AND (:by_time = '' OR (e.created_at >= :since AND e.created_at <= :until)))";

// These conditions only narrow the candidates of a search, which compares each one exactly.
inline constexpr std::string_view event_conditions = R"({event_filter}
  AND (:state <> 'unrouted' OR {routed_at} IS NULL)
  AND (:state <> 'routed' OR {routed_at} IS NOT NULL)
  AND (:by_header = '' OR ({has_value} AND {find}(e.headers, :name_part) > 0))
  AND (
    :text = '' OR e.seq = :text_seq OR e.aggregate_id = :text OR e.type = :text
    OR {has_value}))";

// The ways in which a header's value may be written; see `value_patterns`.
inline constexpr std::string_view has_value = R"((
    {find}(e.headers, :quoted) > 0
    OR {find}(e.headers, :after_colon) > 0
    OR {find}(e.headers, :after_space) > 0))";

inline constexpr auto all = std::to_array<store::Placeholder>({
    {"{event_columns}", event_columns, event_columns, event_columns},
    {"{event_filter}", event_filter, event_filter, event_filter},
    {"{event_conditions}", event_conditions, event_conditions, event_conditions},
    {"{has_value}", has_value, has_value, has_value},
    {"{payload_size}", "coalesce(length(CAST(e.payload AS BLOB)), length(e.payload_bytes), 0)",
     "CAST(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0) AS bigint)",
     "coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)"},
    {"{headers_size}", "coalesce(length(CAST(e.headers AS BLOB)), 0)",
     "coalesce(octet_length(e.headers), 0)", "coalesce(octet_length(e.headers), 0)"},
    {"{current}", "d.current = 1", "d.current", "d.current = 1"},
    {"{find}", "instr", "strpos", "instr"},
    {"{for_update}", "", "FOR NO KEY UPDATE", "FOR UPDATE"},
    {"{id}", ":id", "CAST(CAST(:id AS text) AS uuid)", ":id"},
    {"{unix_seconds}", "CAST(strftime('%s', @) AS INTEGER)",
     "CAST(floor(extract(epoch FROM @)) AS bigint)", "TIMESTAMPDIFF(SECOND, '1970-01-01', @)"},
    // For `verify`.
    {"{mark}", "p.mark", "concat_ws(';', p.position, p.in_flight, p.server_identity)", "p.mark"},
    {"{last_seq}", "SELECT seq FROM sqlite_sequence WHERE name = '{prefix}outbox_events'",
     "pg_sequence_last_value('{schema}{prefix}outbox_events_seq')",
     "/*M! SELECT next_not_cached_value - 1 FROM {prefix}outbox_events_seq */"
     " /*!80400 SELECT auto_increment - 1 FROM information_schema.tables"
     " WHERE table_schema = database() AND table_name = '{prefix}outbox_events' */"},
    {"{slot}", "NULL", "CAST(e.slot AS bigint)", "e.slot"},
    {"{xid}", "0", "CAST(CAST(e.xid AS text) AS bigint)", "0"},
    {"{retries}", "json_array_length(d.retry_delays)",
     "json_array_length(CAST(d.retry_delays AS json))", "json_length(d.retry_delays)"},
});

}  // namespace postrider::sql_words
