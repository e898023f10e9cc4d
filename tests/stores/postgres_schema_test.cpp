// The schema of PostgreSQL: what the migrations make, and that they can be taken back.

#include <thread>

#include "conformance/store_builders.hpp"
#include "golden/golden.hpp"
#include "store/common/dialect_texts.hpp"
#include "store_postgres_sql.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {

// Only the suite's builders are used here; postgres_store_test.cpp runs the suite itself.
GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(StoreConformance);

namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

/// Tables, constraints, indexes, triggers and functions as the catalog has them.
std::string schema_text(PostgresSession& session) {
  std::string text;
  const auto add = [&](const std::string& title, const std::string& sql) {
    text += title + "\n";
    for (const auto& row : session.rows(sql))
      text += "  " + row + "\n";
  };
  add("columns",
      "SELECT c.relname || '.' || a.attname, format_type(a.atttypid, a.atttypmod), "
      "CASE WHEN a.attnotnull THEN 'not null' ELSE '' END, "
      "coalesce(pg_get_expr(d.adbin, d.adrelid), '') FROM pg_class AS c "
      "JOIN pg_attribute AS a ON a.attrelid = c.oid AND a.attnum > 0 "
      "AND NOT a.attisdropped "
      "LEFT JOIN pg_attrdef AS d ON d.adrelid = c.oid AND d.adnum = a.attnum "
      "WHERE c.relnamespace = 'public'::regnamespace AND c.relkind IN ('r', 'v') "
      "ORDER BY c.relname, a.attnum");
  add("options",
      "SELECT relname, reloptions::text FROM pg_class WHERE relnamespace = 'public'::regnamespace "
      "AND reloptions IS NOT NULL ORDER BY relname");
  // PostgreSQL 18 also lists NOT NULL here, which the columns show already.
  add("constraints",
      "SELECT conrelid::regclass::text, conname, pg_get_constraintdef(oid) FROM pg_constraint "
      "WHERE connamespace = 'public'::regnamespace AND contype <> 'n' ORDER BY 1, 2");
  add("indexes",
      "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public' ORDER BY tablename, indexname");
  add("triggers",
      "SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal "
      "ORDER BY tgrelid::regclass::text, tgname");
  add("functions",
      "SELECT oid::regprocedure::text, provolatile, prosecdef FROM pg_proc "
      "WHERE pronamespace = 'public'::regnamespace ORDER BY 1");
  return text;
}

TEST(PostgresSchema, The_migrations_make_exactly_this) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  expect_golden("postgres_schema.txt", schema_text(*database.open_session()));
}

/// A statement on tables without schema and prefix.
std::string without_names(std::string_view statement) {
  auto text = store::fill_words(statement, store::Dialect::postgres);
  for (const auto* placeholder : {"{schema}", "{prefix}"}) {
    for (auto at = text.find(placeholder); at != std::string::npos; at = text.find(placeholder)) {
      text.erase(at, 8);
    }
  }
  return text;
}

TEST(PostgresSchema, Every_statement_fits_the_schema) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(without_names(sql::store_postgres::wal_record_create));
  for (const auto& statement : sql::store_postgres::statements) {
    const auto text = without_names(statement.text);
    // The variants for src/store/sql have named parameters, and the suites run them.
    if (statement.name.starts_with("session_") || statement.name.ends_with("_postgres")) continue;
    const bool preparable = text.starts_with("SELECT") || text.starts_with("INSERT") ||
                            text.starts_with("UPDATE") || text.starts_with("DELETE") ||
                            text.starts_with("WITH");
    if (!preparable) continue;
    EXPECT_EQ(session->refusal("PREPARE " + std::string(statement.name) + " AS " + text), "")
        << statement.name;
  }
}

TEST(PostgresSchema, Down_leaves_nothing_and_up_makes_it_again_with_rows_in_place) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  const auto before = schema_text(*session);
  const auto store = database.open_store();
  ManualClock clock;
  Claimant relay(*store, clock);
  relay.lease();
  store_delivery(*store, relay, order_event("1"), dead());
  store_held(*store, relay, order_event("2"));
  const auto migrator = make_postgres_migrator(database.options());

  EXPECT_FALSE(migrator->down(0, false, soon()).ok());
  EXPECT_EQ(schema_text(*session), before) << "a refused step leaves everything";
  const auto steps = value_of(migrator->steps(soon())).size();
  EXPECT_THAT(value_of(migrator->down(0, true, soon())), SizeIs(steps));
  EXPECT_EQ(session->run("SELECT count(*) FROM pg_class WHERE relnamespace = "
                         "'public'::regnamespace"),
            "0");
  EXPECT_EQ(session->run("SELECT count(*) FROM pg_proc WHERE pronamespace = "
                         "'public'::regnamespace"),
            "0");
  EXPECT_THAT(value_of(migrator->up(std::nullopt, soon())), SizeIs(steps));
  EXPECT_EQ(schema_text(*session), before);
}

TEST(PostgresSchema, Two_runners_at_once_migrate_once) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  value_of(make_postgres_migrator(database.options())->down(0, false, soon()));
  std::vector<int> mine;
  std::vector<int> others;
  std::thread other(
      [&] { others = value_of(make_postgres_migrator(database.options())->up({}, soon())); });
  mine = value_of(make_postgres_migrator(database.options())->up({}, soon()));
  other.join();

  EXPECT_EQ(mine.size() + others.size(), std::size(sql::store_postgres::migrations));
}

TEST(PostgresSchema, F27_a_migration_behind_an_open_reader_gives_up_soon) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto reader = database.open_session();
  reader->run("BEGIN");
  reader->run("SELECT count(*) FROM outbox_events");

  const auto refused = make_postgres_migrator(database.options())->down(0, true, soon());

  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::busy) << describe(refused.error());
  reader->run("ROLLBACK");
  const auto steps = value_of(make_postgres_migrator(database.options())->steps(soon()));
  EXPECT_TRUE(steps.front().applied) << "the step that gave up left everything";
}

TEST(PostgresSchema, A_named_schema_is_made_and_a_database_holds_several_outboxes) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  PostgresOptions second = database.options();
  second.names = {"shop", "b_"};
  value_of(make_postgres_migrator(second)->up({}, soon()));

  add(*make_postgres_store(second), {order_event("1")});

  const auto session = database.open_session();
  EXPECT_EQ(session->run("SELECT count(*) FROM shop.b_outbox_events"), "1");
  EXPECT_EQ(session->run("SELECT count(*) FROM outbox_events"), "0");
}

TEST(PostgresSchema, Writers_need_no_search_path) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(
      "CREATE SCHEMA trap; CREATE FUNCTION trap.nextval(regclass) RETURNS bigint "
      "LANGUAGE sql AS 'SELECT 13::bigint'; SET search_path = trap");

  session->run("INSERT INTO public.outbox_events (type) VALUES ('x')");

  EXPECT_EQ(session->run("SELECT seq FROM public.outbox_events"), "1");
}

TEST(PostgresSchema, Options_that_cannot_be_are_refused_before_anything_is_connected) {
  PostgresOptions options;
  options.conninfo = "host=127.0.0.1 port=1";
  for (const int partitions : {0, -1, 1025}) {
    options.partitions = partitions;
    const auto refused = make_postgres_store(options)->check_schema(soon());
    ASSERT_FALSE(refused.ok());
    EXPECT_EQ(refused.error().code, ErrorCode::config_invalid) << partitions;
  }
  options.partitions = 64;
  for (const SchemaNames& names : {SchemaNames{"a\"b", ""}, SchemaNames{"", "x; drop"}}) {
    options.names = names;
    const auto refused = make_postgres_store(options)->check_schema(soon());
    ASSERT_FALSE(refused.ok());
    EXPECT_EQ(refused.error().code, ErrorCode::config_invalid);
  }
}

TEST(PostgresSchema, Another_number_of_partitions_than_the_schemas_is_a_mismatch) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  auto options = database.options();
  options.partitions = 8;

  const auto refused = make_postgres_store(options)->check_schema(soon());

  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::schema_mismatch);
  EXPECT_THAT(refused.error().message, HasSubstr("64"));
}

TEST(PostgresSchema, A_database_in_another_encoding_is_refused) {
  POSTRIDER_NEEDS_POSTGRES();
  auto& server = shared_postgres();
  PostgresSession session(server.conninfo("postgres"));
  session.run("DROP DATABASE IF EXISTS latin");
  session.run("CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'");
  PostgresOptions options;
  options.conninfo = server.conninfo("latin");

  const auto refused = make_postgres_migrator(options)->up({}, soon());

  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::unsupported);
  session.run("DROP DATABASE latin");
}

// A row of 002 or 003 with one value changed, and the SQLSTATE that has to come.
struct BadRow {
  std::size_t column;
  std::string value;
  std::string sqlstate;
};

const std::string check_violation = "23514";
const std::string not_null_violation = "23502";
const std::string unique_violation = "23505";

void expect_refused(PostgresSession& session, const std::string& table,
                    const std::vector<std::string>& sound, const std::vector<BadRow>& bad_rows) {
  const auto insert = [&](const std::vector<std::string>& values) {
    std::string list;
    for (const auto& value : values)
      list += (list.empty() ? "" : ", ") + value;
    return "INSERT INTO " + table + " VALUES (" + list + ")";
  };
  EXPECT_EQ(session.refusal(insert(sound)), "");
  EXPECT_EQ(session.refusal(insert(sound)), unique_violation);
  for (const auto& bad : bad_rows) {
    auto values = sound;
    values[bad.column] = bad.value;
    EXPECT_EQ(session.refusal(insert(values)), bad.sqlstate) << insert(values);
  }
}

TEST(PostgresSchema, Keys_that_could_not_be_compared_are_refused) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  expect_refused(*session, "outbox_keys",
                 {"'s'", "'k'", "gen_random_uuid()", "sha256('x')", "now()"},
                 {{0, "''", check_violation},
                  {0, "repeat('x', 256)", check_violation},
                  {0, "NULL", not_null_violation},
                  {1, "''", check_violation},
                  {1, "repeat('x', 256)", check_violation},
                  {1, "NULL", not_null_violation},
                  {2, "NULL", not_null_violation},
                  {3, "'\\x00'", check_violation},
                  {3, "sha512('x')", check_violation},
                  {3, "NULL", not_null_violation},
                  {4, "NULL", not_null_violation},
                  {0, "'another'", ""},
                  {1, "'another'", ""}});
}

TEST(PostgresSchema, Receipts_that_could_not_be_compared_are_refused) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  expect_refused(*session, "inbox_receipts", {"'c'", "'s'", "'m'", "sha256('x')", "now()"},
                 {{0, "''", check_violation},
                  {0, "repeat('x', 256)", check_violation},
                  {0, "NULL", not_null_violation},
                  {1, "''", check_violation},
                  {1, "repeat('x', 256)", check_violation},
                  {1, "NULL", not_null_violation},
                  {2, "''", check_violation},
                  {2, "repeat('x', 256)", check_violation},
                  {2, "NULL", not_null_violation},
                  {3, "'\\x00'", check_violation},
                  {3, "sha512('x')", check_violation},
                  {3, "NULL", not_null_violation},
                  {4, "NULL", not_null_violation},
                  {0, "'another'", ""},
                  {1, "'another'", ""},
                  {2, "'another'", ""}});
}

TEST(PostgresSchema, A_receipt_cannot_be_changed_into_an_invalid_one) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run("INSERT INTO inbox_receipts VALUES ('c', 's', 'm', sha256('x'), now())");
  EXPECT_EQ(session->refusal("UPDATE inbox_receipts SET content_hash = ''"), check_violation);
  EXPECT_EQ(session->refusal("UPDATE inbox_receipts SET source = ''"), check_violation);
  EXPECT_EQ(session->refusal("UPDATE inbox_receipts SET content_hash = sha256('y')"), "");
}

// An index is used where it pays; on a table of a few rows the planner rightly reads all.
TEST(PostgresSchema, A_look_for_old_keys_and_receipts_reads_an_index) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(
      "INSERT INTO outbox_keys SELECT 's', n::text, gen_random_uuid(), sha256('x'), now() FROM "
      "generate_series(1, 20000) AS n");
  session->run(
      "INSERT INTO inbox_receipts SELECT 'c', 's', n::text, sha256('x'), now() FROM "
      "generate_series(1, 20000) AS n");
  session->run("ANALYZE");
  for (const auto& [table, column] :
       {std::pair("outbox_keys", "created_at"), std::pair("inbox_receipts", "received_at")}) {
    std::string plan;
    for (const auto& line : session->rows(std::string("EXPLAIN SELECT ctid FROM ") + table +
                                          " WHERE " + column + " <= now() - interval '7 days' " +
                                          "ORDER BY " + column + " LIMIT 500 FOR UPDATE")) {
      plan += line + "\n";
    }
    EXPECT_THAT(plan, HasSubstr(std::string(table) + "_age_idx")) << plan;
  }
}

// A plan outlives the statistics that it was made with. One that sorts would read a look's whole
// span for each batch.
TEST(PostgresSchema, A_claim_walks_the_primary_key_although_it_was_planned_on_an_empty_table) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run("ANALYZE; SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off");
  session->run("PREPARE look AS " + without_names(sql::store_postgres::events_look));
  session->run("PREPARE claim AS " + without_names(sql::store_postgres::events_claim));
  session->run("PREPARE weigh AS " + without_names(sql::store_postgres::events_claim_weighed));

  for (const std::string call :
       {"look (0, 9, NULL)", "claim ('\\xff', 8, 9, 9, 0, 9)", "weigh ('\\xff', 8, 9, 9, 0, 9)"}) {
    const auto plan = session->rows("EXPLAIN EXECUTE " + call);
    EXPECT_THAT(plan, ::testing::Contains(HasSubstr("using outbox_events_pkey"))) << call;
    EXPECT_THAT(plan, ::testing::Each(::testing::Not(HasSubstr("Sort")))) << call;
  }
}

// A table without statistics makes the planner expect one row, and prefer a bitmap and a sort.
TEST(PostgresSchema, A_claim_reads_only_its_batch_from_a_backlog_that_was_never_analyzed) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run("ALTER TABLE outbox_events SET (autovacuum_enabled = off)");
  session->run("INSERT INTO outbox_events (type) SELECT 't' FROM generate_series(1, 60000)");
  session->run("PREPARE tune AS " + without_names(sql::store_postgres::session_tune));
  session->run("EXECUTE tune (" + std::to_string(session->backend_pid()) + ")");
  session->run("PREPARE claim AS " + without_names(sql::store_postgres::events_claim));

  EXPECT_THAT(session->rows("EXPLAIN (ANALYZE, COSTS off, TIMING off) "
                            "EXECUTE claim ('\\xff', 8, 100, 9, 0, 100000)"),
              ::testing::Contains(HasSubstr("on outbox_events e (actual rows=100")));
}

TEST(PostgresSchema, After_an_outage_relays_read_indexes_that_completed_deliveries_leave) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(R"(
      INSERT INTO outbox_events (type, routed_at) SELECT 't', now() FROM generate_series(1, 20000);
      INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, ordering_key, status,
                                     retry_delays, timeout_ms, on_failed, available_at)
        SELECT id, seq, id, slot, 'out', seq % 5000, 'pending', '[]', 0, 'halt', now()
        FROM outbox_events;
      ANALYZE; SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off)");

  EXPECT_THAT(session->rows("EXPLAIN " + without_names(sql::store_postgres::heads_exist)),
              ::testing::Contains(HasSubstr("using outbox_deliveries_waiting_heads_idx")));
}

// A plan that does not know how small a slice is joins whole tables: measured, 400,000 events were
// read for each slice.
TEST(PostgresSchema, A_slice_of_a_purge_reads_its_own_rows_only) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(
      "INSERT INTO outbox_events (type, routed_at) SELECT 't', now() FROM generate_series(1, "
      "20000)");
  session->run(
      "INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, retry_delays, "
      "timeout_ms, on_failed, available_at, finished_at) SELECT outbox_uuidv7(), seq, id, slot, "
      "'r', "
      "'completed', '[]', 0, 'halt', now(), now() FROM outbox_events");
  session->run("ANALYZE");
  session->run("SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off");
  session->run("PREPARE slice AS " + without_names(sql::store_postgres::events_purge));

  std::string plan;
  for (const auto& line : session->rows("EXPLAIN EXECUTE slice (NULL, 0, 9000, 500, NULL, NULL)")) {
    plan += line + "\n";
  }

  EXPECT_THAT(plan, HasSubstr("Index Cond: ((seq > $3) AND (seq <= ")) << plan;
  EXPECT_THAT(plan, HasSubstr("Index Cond: (event_seq = e_1.seq)")) << plan;
  for (const auto* join : {"Merge", "Hash ", "hashed", "Seq Scan"}) {
    EXPECT_THAT(plan, ::testing::Not(HasSubstr(join))) << plan;
  }
}

/// A job that has failed, with a value of its own in every column of its policy.
NewDelivery store_whole_dead_job(Store& store, Claimant& relay) {
  return store_delivery(store, relay, order_event("1"),
                        all_of({failed_job("order/1"), [](NewDelivery& row) {
                                  auto& policy = row.job->policy;
                                  policy.on_worker_death = OnWorkerDeath::retry;
                                  policy.max_deaths = 7;
                                  policy.priority = -9;
                                  policy.serial_key = "1";
                                  policy.serial_limit = 3;
                                  row.job->transport = JobTransport::broker;
                                }}));
}

// What a policy is, and what starts anew.
const std::string policy_of_job =
    "concat_ws(' ', kind, job, queue, transport, priority, serial_key, serial_limit, unique_key, "
    "on_worker_death, max_deaths, timeout_limit_ms, retry_delays, timeout_ms, on_failed)";
const std::string counters_of_job =
    "concat_ws(' ', status, attempts, deaths, snoozes, interruptions, generation)";
const std::string whole_policy =
    "job ReserveStock shipping broker -9 1 3 order/1 retry 7 3600000 [1000,5000] 10000 skip";

TEST(PostgresSchema, A_retried_job_has_its_whole_policy_and_fresh_counters) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  const auto store = database.open_store();
  ManualClock clock;
  Claimant relay(*store, clock);
  relay.lease();
  store_whole_dead_job(*store, relay);
  session->run(
      "UPDATE outbox_deliveries SET attempts = 2, deaths = 3, snoozes = 4, interruptions = 5, "
      "percent = 60, note = 'page 3', checkpoint = '\\x0102', result = 'fail x', worker = "
      "outbox_uuidv7()");

  const auto operations = make_postgres_operations(database.options());
  EXPECT_THAT(value_of(operations->dead_retry({}, {"ann", "", ""}, clock.wall(), soon())),
              SizeIs(1));

  const std::string next = " FROM outbox_deliveries WHERE generation = 2";
  EXPECT_EQ(session->run("SELECT " + policy_of_job + next), whole_policy);
  EXPECT_EQ(session->run("SELECT " + counters_of_job + next), "pending 0 0 0 0 2");
  EXPECT_EQ(session->run("SELECT num_nonnulls(percent, note, result, worker, dispatch_id)" + next),
            "0");
  EXPECT_EQ(session->run("SELECT checkpoint" + next), "\\x0102");
}

/// Rows that this transaction has visited in the indexes of `table`, dead ones included.
int index_entries_read(PostgresSession& session, const std::string& table) {
  return std::stoi(
      session.run("SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index "
                  "WHERE indrelid = '" +
                  table + "'::regclass"));
}

TEST(PostgresSchema, The_count_of_a_large_table_reads_no_history_and_finds_held_and_late_events) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  database.open_session()->run(R"(
      ALTER TABLE outbox_events SET (autovacuum_enabled = off);
      SET postrider.import = on;
      INSERT INTO outbox_events (seq, type, routed_at)
        SELECT n, 'history', now() FROM generate_series(2, 1000) AS n;
      INSERT INTO outbox_events (seq, type) VALUES (1, 'held'), (1999000, 'late'), (2000001, 'new');
      INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, retry_delays,
                                     timeout_ms, on_failed, available_at)
        SELECT id, seq, id, slot, '', 'held', '[]', 0, 'halt', now()
        FROM outbox_events WHERE type = 'held';
      UPDATE outbox_partitions SET position = 2000000, in_flight = '0|', server_identity = '1/1';
      UPDATE pg_class SET reltuples = 2000000 WHERE relname = 'outbox_events')");
  const auto session = database.open_session();
  session->run("BEGIN; SET enable_seqscan = off");
  session->run("PREPARE counted AS " + without_names(sql::store_postgres::events_count_postgres));

  session->run("CREATE TEMPORARY TABLE counts AS EXECUTE counted");

  EXPECT_EQ(session->run("SELECT unrouted || ' of ' || total FROM counts"), "3 of 2000000");
  EXPECT_LT(index_entries_read(*session, "outbox_events"), 10);
}

TEST(PostgresSchema,
     Of_a_large_backlog_the_count_reads_the_beginning_and_takes_the_rest_by_numbers) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(R"(
      ALTER TABLE outbox_events SET (autovacuum_enabled = off), DISABLE TRIGGER USER;
      INSERT INTO outbox_events (seq, xid, slot, type)
        SELECT n, '3', 0, 'new'
        FROM (SELECT generate_series(1, 100010) UNION ALL SELECT 2000000) AS s (n);
      UPDATE pg_class SET reltuples = 1900000 WHERE relname = 'outbox_events')");
  session->run("PREPARE counted AS " + without_names(sql::store_postgres::events_count_postgres));

  session->run("CREATE TEMPORARY TABLE counts AS EXECUTE counted");

  EXPECT_EQ(session->run("SELECT unrouted || ' of ' || total FROM counts"), "2000000 of 2000000");
}

TEST(PostgresSchema, The_count_takes_many_jobs_without_a_relay_for_no_backlog) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto session = database.open_session();
  session->run(R"(
      ALTER TABLE outbox_events SET (autovacuum_enabled = off), DISABLE TRIGGER USER;
      INSERT INTO outbox_events (seq, xid, slot, type, routed_at)
        SELECT n, '3', 0, 'job', CASE WHEN n <> 1999999 THEN now() END
        FROM (SELECT generate_series(1, 100010) UNION ALL VALUES (1999999), (2000000)) AS s (n);
      UPDATE pg_class SET reltuples = 1900000 WHERE relname = 'outbox_events')");
  session->run("PREPARE counted AS " + without_names(sql::store_postgres::events_count_postgres));

  session->run("CREATE TEMPORARY TABLE counts AS EXECUTE counted");

  EXPECT_EQ(session->run("SELECT unrouted FROM counts WHERE oldest_unrouted IS NOT NULL"), "1");
}

TEST(PostgresSchema, A_fence_does_not_visit_the_row_versions_that_an_old_snapshot_keeps) {
  POSTRIDER_NEEDS_POSTGRES();
  PostgresDatabase database;
  const auto holder = database.open_session();
  holder->run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
  const auto owner = database.open_session();
  for (int renewal = 0; renewal < 200; ++renewal)
    owner->run(
        "UPDATE outbox_partitions SET owner = 'a', token = 1, signed_token = 1, "
        "leased_until = now()");
  const auto session = database.open_session();

  session->run("BEGIN; SET enable_seqscan = off; SELECT outbox_fence('{7, 3}', '{1, 1}', false)");

  EXPECT_LE(index_entries_read(*session, "outbox_partitions"), 4);
}

}  // namespace
}  // namespace postrider::testing
