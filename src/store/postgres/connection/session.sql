-- The session and its transactions.

-- name: session_open
-- The server's process and state, and where our tables are looked for. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  pg_backend_pid() AS pid,
  pg_postmaster_start_time() AS started_at,
  pg_is_in_recovery() AS in_recovery,
  current_setting('server_encoding') AS encoding,
  current_schema()::text AS schema,
  current_setting('transaction_read_only')::boolean AS read_only;

-- name: session_system
-- Which cluster this is. A managed server may refuse it. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT system_identifier FROM pg_control_system();

-- name: session_timeline
-- The name of the log file holds the timeline that is written now; the control file holds it only
-- after the next checkpoint. Aurora has no log files, and another managed server may refuse it. No
-- table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  CASE
    WHEN pg_is_in_recovery() THEN 0
    WHEN to_regproc('aurora_version') IS NULL
      THEN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::integer
  END AS timeline,
  CASE
    WHEN to_regproc('aurora_version') IS NULL THEN pg_last_xact_replay_timestamp()
  END AS replayed_until;

-- name: session_connections
-- How many connections are open and allowed: of the server, the database or the role, whichever has
-- the fewest left. No table.
-- Only here: SQLite has no sessions on a server.
SELECT l.used, l.allowed, l.limit_of
FROM (
  SELECT sum(pg_stat_get_db_numbackends(oid))::bigint,
    current_setting('max_connections')::bigint
      - current_setting('superuser_reserved_connections')::bigint
      - coalesce(current_setting('reserved_connections', true)::bigint, 0),
    0::bigint
  FROM pg_database
  UNION ALL
  SELECT pg_stat_get_db_numbackends(oid), datconnlimit, 1
  FROM pg_database
  WHERE datname = current_database()
    AND datconnlimit > 0
  UNION ALL
  SELECT
    (
      SELECT count(*)
      FROM pg_stat_get_backend_idset() AS b (id)
      WHERE pg_stat_get_backend_userid(b.id) = r.oid),
    r.rolconnlimit, 2
  FROM pg_roles AS r
  WHERE r.rolname = session_user
    AND r.rolconnlimit > 0) AS l (used, allowed, limit_of)
ORDER BY l.allowed - l.used
LIMIT 1;

-- name: session_tune
-- For a relay: plans that keep their form whatever the statistics of a young table say; leases and
-- tokens that no crash takes back; and no transaction of a relay that hangs stays open for long.
-- It does nothing behind a pooler, where $1, the process that the client was told of, is not the
-- one that runs this. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  set_config('plan_cache_mode', 'force_generic_plan', false),
  set_config('enable_seqscan', 'off', false),
  set_config('enable_bitmapscan', 'off', false),
  set_config('jit', 'off', false),
  set_config('idle_in_transaction_session_timeout', '30s', false),
  set_config(
    'synchronous_commit',
    CASE current_setting('synchronous_commit')
      WHEN 'off' THEN 'local'
      ELSE current_setting('synchronous_commit')
    END,
    false)
WHERE pg_backend_pid() = $1::integer;

-- name: session_untune
-- Restores the defaults for a borrower whose queries read whole tables. Commits stay durable. $1 is
-- as in session_tune. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  set_config('plan_cache_mode', NULL, false),
  set_config('enable_seqscan', NULL, false),
  set_config('enable_bitmapscan', NULL, false),
  set_config('jit', NULL, false),
  set_config('idle_in_transaction_session_timeout', NULL, false)
WHERE pg_backend_pid() = $1::integer;

-- name: session_keep_alive
-- A server that waits for the rest of a pipeline is neither idle nor running a statement, so no
-- timeout applies. Without keepalives, a client whose host has vanished would keep its locks, such
-- as a relay's fence, for the two hours of the system's default. $1 is as in session_tune. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  set_config('tcp_keepalives_idle', '5', false),
  set_config('tcp_keepalives_interval', '1', false),
  set_config('tcp_keepalives_count', '5', false),
  set_config('tcp_user_timeout', '10000', false)
WHERE pg_backend_pid() = $1::integer;

-- name: session_watch_client
-- Makes the server notice when nobody waits for its answer any more. A server on Windows refuses
-- the setting. $1 is as in session_tune. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT set_config('client_connection_check_interval', '2s', false)
WHERE pg_backend_pid() = $1::integer
  AND current_setting('client_connection_check_interval', true) IS NOT NULL;

-- name: session_tune_transaction
-- Does for one transaction behind a pooler what session_tune does for a session. A pooler hides a
-- failover, so this also fails, with a division by zero, unless the server started at $1. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  1 / (pg_postmaster_start_time() = $1::timestamptz)::integer,
  set_config('plan_cache_mode', 'force_generic_plan', true),
  set_config('enable_seqscan', 'off', true),
  set_config('enable_bitmapscan', 'off', true),
  set_config('jit', 'off', true),
  set_config('idle_in_transaction_session_timeout', '30s', true),
  set_config(
    'synchronous_commit',
    CASE current_setting('synchronous_commit')
      WHEN 'off' THEN 'local'
      ELSE current_setting('synchronous_commit')
    END,
    true);

-- name: session_pid
-- The server's process. No table.
-- Only here: SQLite has no sessions on a server.
SELECT pg_backend_pid();

-- name: session_lock
-- Takes the advisory lock $1 for the rest of the session, if it is free. No table.
-- Only here: SQLite has no sessions on a server.
SELECT pg_try_advisory_lock(1349743990, $1::integer) AS locked;

-- name: session_limits
-- How long this transaction waits for a lock and for a statement, in milliseconds. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT
  set_config('lock_timeout', $1::text, true),
  set_config('statement_timeout', $2::text, true);

-- name: session_next_xid
-- The next xid that will be given out, as its distance from xid 3. A transaction of its own, after
-- the snapshot that it belongs to: see postgres_read_mark.hpp. No table.
-- Only here: SQLite sets this on the connection, not by SQL.
SELECT age('3'::xid);

-- name: session_begin
-- One snapshot per statement, whatever the role's default is.
-- Only here: SQLite sets this on the connection, not by SQL.
BEGIN ISOLATION LEVEL READ COMMITTED;

-- name: session_begin_snapshot
-- One snapshot for several statements that only read.
-- Only here: SQLite sets this on the connection, not by SQL.
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;

-- name: session_end_snapshot
-- Not session_commit: nothing is in doubt when its answer is lost.
-- Only here: SQLite sets this on the connection, not by SQL.
END;

-- name: session_commit
-- The end of a transaction.
-- Only here: SQLite sets this on the connection, not by SQL.
COMMIT;

-- name: session_rollback
-- The end of one that failed.
-- Only here: SQLite sets this on the connection, not by SQL.
ROLLBACK;
