#include "store/common/dialect_texts.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "store/common/usable_schema.hpp"

namespace postrider::store {
namespace {

/// A word that only saves repetition.
constexpr Placeholder everywhere(std::string_view word, std::string_view text) {
  return {word, text, text, text};
}

constexpr std::string_view do_nothing = "ON CONFLICT DO NOTHING";
constexpr std::string_view sqlite_now = "strftime('%Y-%m-%dT%H:%M:%f000Z', 'now')";
constexpr std::string_view from_place = "(d.available_at, d.id) >= (:from_time, :from_id)";
constexpr std::string_view open_with_serial_key =
    "d.serial_key IS NOT NULL AND d.status IN ('pending', 'dispatched')";
constexpr std::string_view pending_with_fairness_key =
    "d.fairness_key IS NOT NULL AND d.status = 'pending'";

// Word, SQLite, PostgreSQL, MariaDB, and MySQL where it differs. A text may contain other words.
constexpr auto dialect_words = std::to_array<Placeholder>({
    // Values.
    {"{now}", sqlite_now, "clock_timestamp()", "utc_timestamp(6)"},
    // Unlike clock_timestamp(), this can bound the scan of an index.
    {"{statement_time}", "{now}", "statement_timestamp()", "{now}"},
    // Without the cast, PostgreSQL reads a parameter's bytes as a floating-point number.
    {"{now_plus_ms}", "strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', (@ / 1000.0) || ' seconds')",
     "{now} + CAST(@ AS bigint) * interval '1 ms'", "{now} + INTERVAL @ * 1000 MICROSECOND"},
    {"{true}", "1", "true", "1"},
    {"{greatest}", "max", "greatest", "greatest"},
    {"{least}", "min", "least", "least"},
    {"{integer}", "INTEGER", "bigint", "SIGNED"},
    {"{byte_length}", "length(CAST(@ AS BLOB))", "octet_length(@)", "octet_length(@)"},
    // These convert ASCII text and its bytes. Only SQLite does not do so by itself.
    {"{as_bytes}", "CAST(@ AS BLOB)", "@", "@"},
    {"{as_text}", "CAST(@ AS TEXT)", "@", "@"},
    // Whether the event `e` has a type that fits the argument; see values/type_pattern.hpp.
    everywhere("{type_matches}", R"((e.type = @ OR (
        @ LIKE '%*' AND length(e.type) >= length(@)
        AND {find}(e.type, replace(@, '*', '')) = 1)))"),
    {"{find}", "instr", "strpos", "instr"},
    // The argument is a parameter that is given by `bind_list`.
    {"{in}", "IN (SELECT value FROM json_each(@))", "= ANY (@)", "IN @"},

    // Locks. SQLite has one writer at a time.
    {"{for_update}", "", "FOR UPDATE", "FOR UPDATE"},
    {"{for_no_key_update}", "", "FOR NO KEY UPDATE", "FOR UPDATE"},
    // Reads the committed row, and not the older snapshot of an application's transaction.
    {"{latest_version}", "", "", "LOCK IN SHARE MODE"},
    {"{skip_locked}", "", "FOR UPDATE SKIP LOCKED", "FOR UPDATE SKIP LOCKED"},

    // Duplicate keys. With {if_absent}, MariaDB reports the duplicate and undoes only that
    // statement. The report leaves a shared lock, and two transactions that upgrade theirs
    // deadlock; {or_keep} avoids that, but does not tell whether the row is new. Its argument is
    // any column.
    {"{if_absent}", do_nothing, do_nothing, ""},
    {"{or_keep}", do_nothing, do_nothing, "ON DUPLICATE KEY UPDATE @ = @"},
    // The argument is the columns of the key. Assignments follow.
    {"{or_update}", "ON CONFLICT (@) DO UPDATE SET", "ON CONFLICT (@) DO UPDATE SET",
     "ON DUPLICATE KEY UPDATE"},

    // Plans.
    {"{by_primary_key}", "", "", "FORCE INDEX (PRIMARY)"},
    // The primary key of events. SQLite would scan another index if the table was analysed small.
    {"{by_seq}", "NOT INDEXED", "", "{by_primary_key}"},
    // The same for deliveries.
    {"{by_id}", "INDEXED BY sqlite_autoindex_{prefix}outbox_deliveries_1", "", "{by_primary_key}"},
    {"{by_index}", "", "", "FORCE INDEX ({prefix}@)"},
    // The argument is the name that the index has on SQLite.
    {"{only_by_index}", "INDEXED BY {prefix}@", "", "FORCE INDEX ({prefix}@_idx)"},
    // The table of events, joined to the deliveries `d` row by row and never as a whole.
    {"{events_of_deliveries}", "{prefix}outbox_events",
     "LATERAL (SELECT * FROM {schema}{prefix}outbox_events WHERE seq = d.event_seq OFFSET 0)",
     "{prefix}outbox_events"},
    // In MariaDB a comparison of rows is not a range of the index.
    {"{from_place}", from_place, from_place,
     "(d.available_at > :from_time OR (d.available_at = :from_time AND d.id >= :from_id))"},

    // Whether the role may read a table. Unlike a refused statement, this leaves no error in the
    // server's log. MariaDB lists only the tables on which a user has a privilege.
    {"{may_read}", "1", "has_table_privilege(to_regclass('{schema}{prefix}@'), 'SELECT')",
     "EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = database() "
     "AND table_name = '{prefix}@')"},

    // Differences between the schemas.
    // When the event `e` was routed, under any mark.
    {"{routed_at}", "e.routed_at", "coalesce(e.routed_at, {schema}{prefix}outbox_routed_at(e.seq))",
     "e.routed_at"},
    former_schema_word,
    // The table that had the name of the events, and that our views have followed.
    {"{replaced_events}", R"((
      SELECT tbl_name FROM sqlite_master
      WHERE type = 'trigger' AND name = '{prefix}outbox_events_seq_ascends'
        AND lower(tbl_name) <> '{prefix}outbox_events'))",
     R"((
      SELECT min(d.refobjid::regclass::text)
      FROM pg_rewrite AS r
        INNER JOIN pg_depend AS d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
        INNER JOIN pg_attribute AS a ON a.attrelid = d.refobjid AND a.attname = 'payload_bytes'
      WHERE r.ev_class IN (
          to_regclass('{schema}{prefix}outbox'), to_regclass('{schema}{prefix}outbox_unrouted'))
        AND d.refobjid NOT IN (r.ev_class, to_regclass('{schema}{prefix}outbox_events'))
        AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = d.refobjid AND attname = 'xid')))",
     "NULL"},
    // How many partitions have a row, how many their numbers call for, and the word above.
    everywhere("{schema_faults}",
               "SELECT count(*), CAST(coalesce(max(p.partition) + 1, 0) AS {integer}), "
               "{replaced_events} FROM {schema}{prefix}outbox_partitions AS p"),
    everywhere("{awaits_answer}", awaits_answer_sql),
    {"{unrouted_events}", "{prefix}outbox_events WHERE routed_at IS NULL",
     "{schema}{prefix}outbox_unrouted", "{prefix}outbox_events WHERE routed_at IS NULL"},
    // SQLite accepts a due time in any form that it can read.
    {"{event_available_at}",
     R"(CASE WHEN e.available_at GLOB '????-??-??T??:??:??.??????Z' THEN e.available_at
        ELSE strftime('%Y-%m-%dT%H:%M:%f000Z', e.available_at) END)",
     "e.available_at", "e.available_at"},
    // The start of an event's lag. An imported event is due at its import, by a clock that may be
    // a little ahead. An event that is not yet due still waits for a relay to read it.
    everywhere("{waits_since}", R"(CASE
        WHEN {event_available_at} BETWEEN e.created_at AND {now_plus_ms 60000}
          THEN {event_available_at} ELSE e.created_at END)"),
    {"{and_slot}", "", ", @", ", @"},
    // In PostgreSQL's insert mode `direct`, no trigger gives an event its slot.
    {"{and_event_slot}", "",
     ", coalesce(e.slot, ('x' || md5(coalesce(e.aggregate_type || '/' || e.aggregate_id, "
     "e.id::text)))::bit(14)::integer)",
     ", e.slot"},
    {"{key_column}", "key", "key", "`key`"},
    {"{not_current}", "0", "false", "NULL"},
    {"{row_order}", "rowid", "id", "id"},
    // MariaDB has generated columns where the others have partial indexes.
    {"{open_serial_key}", "serial_key", "serial_key", "open_serial_key"},
    {"{open_unique_key}", "unique_key", "unique_key", "open_unique_key"},
    {"{pending_fairness_key}", "fairness_key", "fairness_key", "pending_fairness_key"},
    {"{pending_expires_at}", "expires_at", "expires_at", "pending_expires_at"},
    {"{has_open_serial_key}", open_with_serial_key, open_with_serial_key,
     "d.open_serial_key IS NOT NULL"},
    {"{has_pending_fairness_key}", pending_with_fairness_key, pending_with_fairness_key,
     "d.pending_fairness_key IS NOT NULL"},
    // The condition of the index outbox_jobs_worker.
    {"{holds_attempt}", "d.status = 'dispatched'", "d.delivery_timeout_at IS NOT NULL",
     "d.status = 'dispatched'"},

    // Owed events.
    // Whether the nearest row of outbox_owed has the event `e`.
    everywhere("{owes_event}",
               "first_seq = e.seq - e.seq % 60 AND ((bits >> {bit_of_event}) & 1) = 1"),
    {"{bit_of_event}", "(e.seq % 60)", "CAST(e.seq % 60 AS integer)", "(e.seq % 60)"},
    everywhere("{routes_owed_event}",
               "(SELECT count(*) FROM {schema}{prefix}outbox_owed WHERE {owes_event})"),
    {"{rows_keeping_event}", "{routes_owed_event}", "{routes_owed_event}",
     "{routes_owed_event} /*!80000 + (SELECT count(*) FROM {schema}{prefix}outbox_owed WHERE "
     "guard_seq = e.seq) */"},
    // Each route with the number of its owed events, and the time of the first. A subscriber also
    // has the queue and the name of those jobs, two times before which none was due, how many of
    // them run, and since when.
    everywhere("{owed_totals}", R"(SELECT t.route, t.events, coalesce(
        (SELECT {waits_since} FROM {schema}{prefix}outbox_events AS e {by_seq}
         WHERE {is_first_owed}),
        o.newest_at),
        s.queue, s.job, s.history_at,
        (SELECT e.routed_at FROM {schema}{prefix}outbox_events AS e {by_seq} WHERE {is_first_owed}),
        (SELECT CAST(sum(r.jobs) AS {integer}) FROM {schema}{prefix}outbox_reservations AS r
         WHERE r.route = s.route),
        (SELECT min(r.reserved_at) FROM {schema}{prefix}outbox_reservations AS r
         WHERE r.route = s.route)
      FROM (
        SELECT route, CAST(sum(events) AS {integer}) AS events, min(first_seq) AS low
        FROM {schema}{prefix}outbox_owed WHERE bits <> 0 GROUP BY route) AS t
      INNER JOIN {schema}{prefix}outbox_owed AS o ON o.route = t.route AND o.first_seq = t.low
      LEFT JOIN {schema}{prefix}outbox_subscribers AS s ON s.route = t.route
      ORDER BY t.route)"),
    {"{is_first_owed}",
     "e.seq BETWEEN t.low AND t.low + 59 AND {owes_event} ORDER BY e.seq LIMIT 1",
     "e.seq = t.low + 60 - length(rtrim(CAST(CAST(o.bits AS bit(60)) AS text), '0'))",
     "e.seq = t.low + bit_count(o.bits ^ (o.bits - 1)) - 1"},

    // The id that the job `d` got when it was enqueued, whichever generation the row is.
    everywhere("{first_job_id}",
               "CASE d.generation WHEN 1 THEN d.id ELSE (SELECT g.id "
               "FROM {schema}{prefix}outbox_deliveries AS g "
               "WHERE g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1) END"),

    // The names of the sagas whose jobs run, or wait in a queue that a live worker serves. Such a
    // saga is late only because that queue is. `census_sagas` has the same query.
    everywhere("{queued_sagas}", R"(
      SELECT substr(d.job, 6) FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'pending' AND d.transport = 'database' AND d.job LIKE 'saga.%'
        AND (d.serial_key IS NOT NULL OR d.available_at <= :overdue)
        AND d.failure_code <> 'no_handler'
        AND EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers AS w
          WHERE w.state = 'running' AND w.last_seen_at >= :overdue
            AND replace(w.queues, replace('"q"', 'q', d.queue), '') <> w.queues)
      UNION
      SELECT substr(d.job, 6) FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'dispatched' AND d.worker IS NOT NULL AND d.job LIKE 'saga.%'
        AND d.delivery_timeout_at >= :overdue)"),

    // The names and ids of the sagas whose turn has crashed or hung three times, not counting the
    // crashes that are forgiven, and has had no other result since. `census_crashing` has the same.
    everywhere("{crashing_turns}", R"(
      SELECT substr(d.job, 6) AS saga, d.serial_key AS id
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'pending' AND d.transport = 'database' AND {turn_keeps_crashing}
      UNION
      SELECT substr(d.job, 6), d.serial_key FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.status = 'dispatched' AND d.worker IS NOT NULL
        AND d.delivery_timeout_at IS NOT NULL AND {turn_keeps_crashing})"),
    // Its first condition spares a store without sagas the reading of its jobs.
    everywhere("{turn_keeps_crashing}", R"(
      EXISTS (SELECT i.saga FROM {schema}{prefix}saga_instances AS i)
        AND d.job LIKE 'saga.%' AND d.serial_key IS NOT NULL AND d.attempts >= 3
        AND d.failure_code IN ('worker_died', 'oom_killed', 'exited_without_result', 'timed_out',
          'crash_suspect', 'crash_suspect_again'))"),

    // Lists of columns, in the order in which src/store/sql/rows.cpp reads them.
    everywhere("{event_columns}",
               "e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type, "
               "coalesce(e.payload, e.payload_bytes) AS payload, e.content_type, e.headers, "
               "e.created_at, {event_available_at} AS available_at"),
    everywhere("{open_row_columns}",
               "d.id, d.event_seq, d.ordering_key, d.status, "
               "CASE d.status WHEN 'dispatched' THEN d.delivery_timeout_at ELSE d.available_at END "
               "AS due_at, d.attempts"),
    everywhere("{delivery_columns}",
               "d.id, d.event_seq, d.event_id, d.route, d.ordering_key, d.status, d.attempts, "
               "d.retry_delays, d.timeout_ms, d.on_failed, d.dispatch_id, d.available_at, "
               "d.dispatched_at, d.delivery_timeout_at, d.finished_at, d.failure_code, "
               "d.failure_detail, d.ambiguous, d.generation"),
});

const Placeholder* find_word(std::span<const Placeholder> words, std::string_view name) {
  const auto found = std::ranges::find_if(
      words, [&](const Placeholder& row) { return row[0].substr(1, row[0].size() - 2) == name; });
  return found == words.end() ? nullptr : &*found;
}

std::string text_of_word(const Placeholder& word, Dialect dialect, std::string_view argument) {
  auto text = word.at(1 + static_cast<std::size_t>(dialect));
  if (dialect == Dialect::mysql && text.data() == nullptr) text = word[3];
  std::string filled;
  for (const char c : text) {
    if (c == '@' && !argument.empty()) {
      filled += argument;
    } else {
      filled += c;
    }
  }
  return filled;
}

}  // namespace

std::string fill_words(std::string_view text, Dialect dialect, std::span<const Placeholder> own) {
  std::string sql(text);
  for (auto at = sql.find('{'); at != std::string::npos; at = sql.find('{', at)) {
    const auto end = sql.find('}', at);
    if (end == std::string::npos) break;
    const auto inside = std::string_view(sql).substr(at + 1, end - at - 1);
    const auto name = inside.substr(0, inside.find(' '));
    const Placeholder* word = nullptr;
    if (name != "schema" && name != "prefix") {
      word = find_word(own, name);
      if (word == nullptr) word = find_word(dialect_words, name);
    }
    if (word == nullptr) {
      ++at;
      continue;
    }
    const auto argument = inside.substr(std::min(name.size() + 1, inside.size()));
    sql.replace(at, end - at + 1, text_of_word(*word, dialect, argument));
  }
  return sql;
}

void DialectTexts::add_one(std::string_view name, std::string_view text,
                           std::span<const Placeholder> own) {
  const auto put = [&](std::string_view under, Dialect dialect, int rank) {
    auto& kept = texts_[under].at(static_cast<std::size_t>(dialect));
    if (rank > kept.rank) kept = {fill_words(text, dialect, own), rank};
  };
  const auto put_variant = [&](std::string_view suffix, Dialect dialect, int rank) {
    if (!name.ends_with(suffix)) return false;
    put(name, dialect, rank);
    put(name.substr(0, name.size() - suffix.size()), dialect, rank);
    return true;
  };
  if (put_variant("_mariadb", Dialect::mariadb, 2)) {
    put_variant("_mariadb", Dialect::mysql, 2);
  } else if (!put_variant("_sqlite", Dialect::sqlite, 2) &&
             !put_variant("_postgres", Dialect::postgres, 2) &&
             !put_variant("_mysql", Dialect::mysql, 3)) {
    for (const auto each : {Dialect::sqlite, Dialect::postgres, Dialect::mariadb, Dialect::mysql})
      put(name, each, 1);
  }
}

std::string_view DialectTexts::at(std::string_view name, Dialect dialect) const {
  const auto found = texts_.find(name);
  POSTRIDER_ASSERT(found != texts_.end());
  const auto& text = found->second.at(static_cast<std::size_t>(dialect));
  POSTRIDER_ASSERT(text.rank > 0);
  return text.sql;
}

SqlCall DialectTexts::call(std::string_view name, SqlDialect dialect,
                           std::vector<SqlParameter> parameters,
                           std::vector<SqlType> columns) const {
  const auto text = at(name, dialect);
  return {texts_.find(name)->first, text, std::move(parameters), std::move(columns)};
}

std::vector<std::string_view> DialectTexts::names(Dialect dialect) const {
  std::vector<std::string_view> all;
  for (const auto& [name, texts] : texts_) {
    if (texts.at(static_cast<std::size_t>(dialect)).rank > 0) all.push_back(name);
  }
  return all;
}

}  // namespace postrider::store
