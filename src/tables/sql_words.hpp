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
  {routes_owed_event},
  CASE WHEN :hide_headers = '' AND (:by_header <> '' OR :text <> '')
    THEN substr(e.headers, 1, 4096) END)";

// An empty parameter switches its condition off; see event_filter.hpp.
inline constexpr std::string_view event_filter = R"((:type = '' OR {type_matches :type})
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
    OR (:hide_headers = '' AND {has_value}))
  AND (
    :hide_jobs = ''
    OR (substr(e.type, 1, 5) <> 'saga.' AND (
      SELECT count(*)
      FROM {schema}{prefix}outbox_deliveries AS j
      WHERE j.event_seq = e.seq AND j.route = '@enqueue') = 0)))";

// Whether the event `e` only carries the payload of one job, and so goes to no route. Such a job
// was enqueued, or has its event's id, as the copy that `job rerun` makes for a route.
inline constexpr std::string_view carries_job = R"(((
    SELECT count(*)
    FROM {schema}{prefix}outbox_deliveries AS own
    WHERE own.event_seq = e.seq AND (own.route = '@enqueue' OR own.id = own.event_id)) > 0))";

// The ways in which a header's value may be written; see `value_patterns`.
inline constexpr std::string_view has_value = R"((
    {find}(e.headers, :quoted) > 0
    OR {find}(e.headers, :after_colon) > 0
    OR {find}(e.headers, :after_space) > 0))";

// The columns of a job that a search has found; see job_search.cpp.
inline constexpr std::string_view found_job = R"(d.event_seq, d.route, CAST(d.id AS CHAR(36)),
  CAST({first_job_id} AS CHAR(36)), d.status, substr(d.job, 1, 5))";

// An empty parameter switches its condition off. MySQL would take a space for an empty string, so
// lengths are compared. The event is read last, and only if a condition needs it. It is read by a
// scalar subquery, because PostgreSQL may answer EXISTS by hashing the whole table.
inline constexpr std::string_view job_conditions = R"(d.event_seq >= :low
  AND d.event_seq <= :high
  AND d.kind = 'job'
  AND {current}
  AND (length(:queue) = 0 OR d.queue = :queue)
  AND (length(:job) = 0 OR d.job = :job)
  AND (length(:name) = 0 OR {find}(lower(d.job), lower(:name)) > 0)
  AND (length(:status) = 0 OR d.status = :status)
  AND (length(:code) = 0 OR d.failure_code = :code)
  AND (
    length(:by_time) = 0
    OR coalesce(d.finished_at, d.dispatched_at, d.available_at) BETWEEN :since AND :until)
  AND (
    length(:action) = 0
    OR (:action = 'cancel' AND d.status IN ('pending', 'dispatched'))
    OR (
      :action = 'cancel' AND d.status = 'failed' AND d.on_failed = 'halt'
      AND d.serial_key IS NOT NULL)
    OR (:action = 'rerun' AND d.status IN ('completed', 'cancelled', 'discarded'))
    OR (:action IN ('retry', 'discard') AND d.status = 'failed')
    OR (:action = 'retry' AND d.status = 'pending' AND d.attempts > 0 AND d.available_at > :now))
  AND (
    length(:by_event) = 0
    OR (
      SELECT 1
      FROM {schema}{prefix}outbox_events AS e
      WHERE e.seq = d.event_seq
        AND (
          length(:key) = 0 OR d.unique_key = :key OR d.serial_key = :key OR e.aggregate_id = :key
          OR (e.aggregate_type = :key_type AND e.aggregate_id = :key_id))
        AND (length(:type) = 0 OR {type_matches :type})
        AND (length(:header) = 0 OR {find}(e.headers, :header) > 0)
        AND (
          length(:payload) = 0
          OR {find}(e.payload, :payload) > 0
          OR (length(:escaped_payload) > 0 AND {find}(e.payload, :escaped_payload) > 0))) = 1))";

// A command's output has no type, and is searched as a whole.
inline constexpr std::string_view job_error_conditions = R"(d.event_seq >= :low
  AND d.event_seq <= :high
  AND d.attempts > 0
  AND {current}
  AND (
    {find}(lower(d.failure_detail), lower(:text)) > 0
    OR (
      SELECT count(*)
      FROM {schema}{prefix}outbox_job_errors AS r
      WHERE r.delivery_id = d.id
        AND (
          {find}(lower(r.message), lower(:text)) > 0
          OR (length(r.type) = 0 AND {find}(lower(r.stack), lower(:text)) > 0))) > 0))";

// The columns of a saga; see `instance_of` in src/saga/saga_tables.cpp.
inline constexpr std::string_view instance =
    "id, saga, version, fingerprint, saga_key, state, saga_data, progress, failure_code, "
    "stuck_reason, row_version, started_at, updated_at, finished_at, next_timer_at, parent_id";

inline constexpr std::string_view subscriber_key =
    "(s.route || '/' || e.aggregate_type || '/' || e.aggregate_id)";

inline constexpr auto all = std::to_array<store::Placeholder>({
    {"{event_columns}", event_columns, event_columns, event_columns},
    {"{event_filter}", event_filter, event_filter, event_filter},
    {"{event_conditions}", event_conditions, event_conditions, event_conditions},
    {"{has_value}", has_value, has_value, has_value},
    {"{instance}", instance, instance, instance},
    {"{found_job}", found_job, found_job, found_job},
    {"{job_conditions}", job_conditions, job_conditions, job_conditions},
    {"{job_error_conditions}", job_error_conditions, job_error_conditions, job_error_conditions},
    {"{by_failed_index}", "INDEXED BY {prefix}outbox_deliveries_dead", "",
     "FORCE INDEX ({prefix}outbox_deliveries_status_idx)"},
    {"{payload_size}", "coalesce(length(CAST(e.payload AS BLOB)), length(e.payload_bytes), 0)",
     "CAST(coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0) AS bigint)",
     "coalesce(octet_length(e.payload), octet_length(e.payload_bytes), 0)"},
    {"{headers_size}", "coalesce(length(CAST(e.headers AS BLOB)), 0)",
     "coalesce(octet_length(e.headers), 0)", "coalesce(octet_length(e.headers), 0)"},
    {"{current}", "d.current = 1", "d.current", "d.current = 1"},
    // No queue has a space. MariaDB builds no index on a long column of a subquery.
    {"{queue_and_key}", "(@.queue || ' ' || @.serial_key)", "(@.queue || ' ' || @.serial_key)",
     "CAST(sha2(concat(@.queue, ' ', @.serial_key), 224) AS BINARY(56))"},
    {"{find_in_bytes}", "instr(e.payload_bytes, CAST(@ AS BLOB))",
     "position(convert_to(@, 'UTF8') IN e.payload_bytes)", "instr(e.payload_bytes, @)"},
    {"{carries_job}", carries_job, carries_job, carries_job},
    {"{for_update}", "", "FOR NO KEY UPDATE", "FOR UPDATE"},
    // This lock also holds up the rows that refer to the locked one.
    {"{for_full_update}", "", "FOR UPDATE", "FOR UPDATE"},
    {"{unix_seconds}", "CAST(strftime('%s', @) AS INTEGER)",
     "CAST(floor(extract(epoch FROM @)) AS bigint)", "TIMESTAMPDIFF(SECOND, '1970-01-01', @)"},
    {"{uuid}", "@", "CAST(CAST(@ AS text) AS uuid)", "@"},
    {"{id}", ":id", "{uuid :id}", ":id"},
    // For backlogs.sql. PostgreSQL runs a statement for arrays of rows, the others for each row.
    {"{row}", ":@", "@", ":@"},
    // The argument is the word that joins the arrays to the statement.
    {"{blocks}", "",
     "@ unnest(:in_route, :in_start, :in_bits, :in_rest, :in_hashes)"
     " AS n (in_route, in_start, in_bits, in_rest, in_hashes)",
     ""},
    // ANY keeps PostgreSQL from joining in any other way than by the primary key.
    {"{is_block}", "route = :in_route AND first_seq = :in_start",
     "route = ANY (ARRAY[in_route]) AND first_seq = ANY (ARRAY[in_start])",
     "route = :in_route AND first_seq = :in_start"},
    // The serial key of the subscriber `s` for the event `e`, if it is not too long.
    {"{subscriber_key}", subscriber_key, subscriber_key,
     "concat(s.route, '/', e.aggregate_type, '/', e.aggregate_id)"},
    // The dead letter `d` holds up that key. These are the conditions of the index of halted jobs.
    {"{halts_subscriber_key}",
     "d.status = 'failed' AND d.current = 1 AND d.on_failed = 'halt' AND d.serial_key = "
     "{subscriber_key}",
     "coalesce(d.status = 'failed' AND d.on_failed = 'halt' AND d.current AND d.serial_key IS NOT "
     "NULL, false) AND d.serial_key = {subscriber_key}",
     "d.halted_serial_key = {subscriber_key}"},
    // For `verify`.
    // PostgreSQL reads its clock once for each of the two columns.
    {"{stored_as_routed}", "e.routed_at <= e.created_at",
     "e.routed_at <= e.created_at + interval '100 microseconds'", "e.routed_at <= e.created_at"},
    {"{routed_when_created}", "e.routed_at = e.created_at",
     "e.routed_at >= e.created_at - interval '300 microseconds'", "e.routed_at = e.created_at"},
    {"{mark}", "p.mark", "concat_ws(';', p.position, p.in_flight, p.server_identity)", "p.mark"},
    {"{last_seq}", "SELECT seq FROM sqlite_sequence WHERE name = '{prefix}outbox_events'",
     "pg_sequence_last_value('{schema}{prefix}outbox_events_seq')",
     "/*M! SELECT next_not_cached_value - 1 FROM {prefix}outbox_events_seq */"
     " /*!80000 SELECT auto_increment - 1 FROM information_schema.tables"
     " WHERE table_schema = database() AND table_name = '{prefix}outbox_events' */"},
    {"{slot}", "NULL", "CAST(e.slot AS bigint)", "e.slot"},
    {"{xid}", "0", "CAST(CAST(e.xid AS text) AS bigint)", "0"},
    {"{retries}", "json_array_length(d.retry_delays)",
     "json_array_length(CAST(d.retry_delays AS json))", "json_length(d.retry_delays)"},
});

}  // namespace postrider::sql_words
