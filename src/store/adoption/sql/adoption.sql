-- The bookkeeping of adopted tables, and what the catalogs say about them. The statements on the
-- adopted tables themselves depend on their columns, and are built in C++.

-- name: adoption_ready_postgres
-- One row if the migration for adoptions has run. The catalog.
SELECT CAST(1 AS bigint) WHERE to_regclass('{schema}{prefix}outbox_adoptions') IS NOT NULL;

-- name: adoption_ready_mariadb
-- The same.
SELECT 1
FROM information_schema.tables
WHERE table_schema = database()
  AND table_name = '{prefix}outbox_adoptions';

-- name: adoption_ready_sqlite
-- The same.
SELECT 1 FROM sqlite_master WHERE name = '{prefix}outbox_adoptions';

-- name: adoption_list
-- Primary key.
SELECT table_name, method, mapping FROM {schema}{prefix}outbox_adoptions ORDER BY table_name;

-- name: adoption_current_schema
-- For printed SQL on PostgreSQL. No table.
SELECT CAST(current_schema() AS text);

-- name: adoption_columns_postgres
-- One row per column of a table, as AdoptedTable::read expects it. Row level security shows all
-- rows only if a policy of this role is plainly `true`, and no restrictive one applies. A domain over
-- oid or bytea counts as that type, except in a binary key, which outbox_adoption_skips has as text.
-- The catalog.
SELECT
  format('%I.%I', n.nspname, c.relname) AS table_name,
  CAST(a.attname AS text) AS column_name,
  CASE
    WHEN t.typcategory = 'B' THEN 'boolean'
    WHEN t.typcategory = 'D' THEN 'timestamp'
    WHEN t.typname IN ('int2', 'int4', 'int8', 'bytea') THEN format_type(t.oid, NULL)
    WHEN t.typname IN ('oid', 'lo') THEN 'large object'
    WHEN t.typname IN ('numeric', 'float4', 'float8') THEN 'numeric'
    WHEN t.typoutput = CAST('oidout' AS regproc) THEN 'large object'
    WHEN t.typoutput = CAST('byteaout' AS regproc) AND NOT EXISTS (
      SELECT FROM pg_index AS i WHERE i.indrelid = c.oid AND a.attnum = ANY (i.indkey)) THEN 'bytea'
    ELSE 'text'
  END AS plain_type,
  format_type(a.atttypid, a.atttypmod) AS exact_type,
  CASE WHEN a.attnotnull THEN 'required' END AS required,
  (
    SELECT min(CASE WHEN i.indisprimary THEN 'primary' ELSE 'unique' END)
    FROM pg_index AS i
    WHERE i.indrelid = c.oid
      AND i.indisunique
      AND i.indpred IS NULL
      AND i.indnkeyatts = 1
      AND i.indkey[0] = a.attnum) AS uniqueness,
  (
    SELECT min(CAST(i.indexrelid AS text))
    FROM pg_index AS i
    WHERE i.indrelid = c.oid
      AND (i.indkey[0] = a.attnum
        OR strpos(pg_get_expr(i.indpred, c.oid), CAST(a.attname AS text)) > 0)) AS index_name,
  CASE
    WHEN CAST('timestamptz' AS regtype) IN (t.oid, t.typbasetype) THEN 'instant'
    -- Each session takes a block of numbers from a sequence that has a cache, and Hibernate does so
    -- from one with a larger step.
    WHEN EXISTS (
      SELECT
      FROM pg_sequence AS s
      WHERE (s.seqcache > 1 OR s.seqincrement <> 1)
        AND s.seqrelid IN (
          SELECT o.objid
          FROM pg_depend AS o
          WHERE o.classid = CAST('pg_class' AS regclass)
            AND o.refobjid = c.oid
            AND o.refobjsubid = a.attnum
          UNION ALL
          SELECT o.refobjid
          FROM pg_attrdef AS d
            INNER JOIN pg_depend AS o
              ON o.classid = CAST('pg_attrdef' AS regclass) AND o.objid = d.oid
          WHERE d.adrelid = c.oid AND d.adnum = a.attnum)) THEN NULL
    WHEN a.attidentity <> '' OR EXISTS (
      SELECT
      FROM pg_attrdef AS d
      WHERE d.adrelid = c.oid
        AND d.adnum = a.attnum
        AND pg_get_expr(d.adbin, c.oid) LIKE 'nextval(%') THEN 'counter'
  END AS column_trait,
  'ctid' AS storage,
  CASE
    WHEN NOT c.relrowsecurity THEN NULL
    WHEN NOT row_security_active(c.oid) OR (policies.reads AND policies.updates) THEN 'sees all'
    WHEN policies.reads THEN 'read only'
    ELSE 'hides rows'
  END AS table_trait,
  (
    -- An index gives no order after a column that is searched with IS NULL.
    SELECT string_agg(CAST(o.attname AS text), ',')
    FROM pg_index AS i
      INNER JOIN pg_attribute AS o ON o.attrelid = c.oid
    WHERE i.indrelid = c.oid
      AND (
        (o.attnum = i.indkey[0]
          AND strpos(pg_get_expr(i.indpred, c.oid), CAST(a.attname AS text)) > 0)
        OR (o.attnum = i.indkey[1] AND i.indkey[0] = a.attnum AND t.typcategory <> 'D'))) AS sorted_by,
  CASE WHEN c.relkind = 'p' THEN 'partitioned' WHEN c.relispartition THEN 'partition' END
FROM pg_class AS c
  CROSS JOIN LATERAL (
    SELECT
      bool_or(p.polpermissive AND p.is_true) FILTER (WHERE p.polcmd IN ('*', 'r'))
        AND bool_and(p.polpermissive OR p.is_true) FILTER (WHERE p.polcmd IN ('*', 'r')) AS reads,
      bool_or(p.polpermissive AND p.is_true) FILTER (WHERE p.polcmd IN ('*', 'w'))
        AND bool_and(p.polpermissive OR p.is_true) FILTER (WHERE p.polcmd IN ('*', 'w')) AS updates
    FROM (
      SELECT polcmd, polpermissive, pg_get_expr(polqual, polrelid) = 'true' AS is_true
      FROM pg_policy
      WHERE polrelid = c.oid
        AND EXISTS (
          SELECT
          FROM unnest(polroles) AS r
          WHERE CASE WHEN r = 0 THEN true ELSE pg_has_role(r, 'USAGE') END)) AS p) AS policies
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
  INNER JOIN pg_attribute AS a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
  INNER JOIN pg_type AS t ON t.oid = a.atttypid
WHERE c.oid = coalesce(
    to_regclass(CAST(:table AS text)),
    CASE
      WHEN strpos(CAST(:table AS text), '.') = 0 THEN to_regclass('{schema}' || CAST(:table AS text))
    END)
  AND c.relkind IN ('r', 'p')
ORDER BY a.attnum;

-- name: adoption_columns_mariadb
-- The same, with the storage engine and the kind of server.
SELECT
  c.table_name,
  c.column_name,
  lower(c.data_type),
  c.column_type,
  CASE WHEN c.is_nullable = 'NO' THEN 'required' END,
  CASE c.column_key WHEN 'PRI' THEN 'primary' WHEN 'UNI' THEN 'unique' END,
  (
    SELECT s.index_name
    FROM information_schema.statistics AS s
    WHERE s.table_schema = database()
      AND s.table_name = :table
      AND s.column_name = c.column_name
      AND s.seq_in_index = 1
    ORDER BY s.non_unique
    LIMIT 1),
  CASE
    WHEN c.data_type = 'timestamp' THEN 'instant'
    WHEN c.extra LIKE '%auto_increment%' THEN 'counter'
  END,
  t.engine,
  CASE WHEN version() NOT LIKE '%MariaDB%' THEN 'mysql' END,
  (
    -- InnoDB ends each index with the primary key.
    SELECT group_concat(o.column_name)
    FROM information_schema.statistics AS s
      CROSS JOIN information_schema.statistics AS o
    WHERE s.table_schema = database()
      AND s.table_name = :table
      AND s.column_name = c.column_name
      AND s.seq_in_index = 1
      AND o.table_schema = database()
      AND o.table_name = :table
      AND (
        (o.index_name = s.index_name AND o.seq_in_index = 2)
        OR (o.index_name = 'PRIMARY' AND o.seq_in_index = 1))),
  (
    SELECT max('partitioned')
    FROM information_schema.partitions AS p
    WHERE p.table_schema = database()
      AND p.table_name = :table
      AND p.partition_name IS NOT NULL)
FROM information_schema.columns AS c
  CROSS JOIN information_schema.tables AS t
WHERE c.table_schema = database()
  AND c.table_name = :table
  AND t.table_schema = database()
  AND t.table_name = :table
  AND t.table_type <> 'VIEW'
ORDER BY c.ordinal_position;

-- name: adoption_columns_sqlite
-- The same.
SELECT
  t.name,
  c.name,
  lower(c.type),
  c.type,
  CASE WHEN c."notnull" THEN 'required' END,
  CASE
    WHEN c.pk > 0 THEN 'primary'
    WHEN EXISTS (
      SELECT 1
      FROM pragma_index_list(t.name) AS i
      WHERE i."unique"
        AND NOT i.partial
        AND (SELECT group_concat(k.name) FROM pragma_index_info(i.name) AS k) = c.name)
      THEN 'unique'
  END,
  (
    SELECT min(i.name)
    FROM sqlite_master AS i
    WHERE i.type = 'index'
      AND i.tbl_name = t.name
      AND instr(substr(i.sql, instr(i.sql, '(')), c.name) > 0),
  CASE WHEN c.pk = 1 AND NOT t.wr AND lower(c.type) = 'integer' AND NOT EXISTS (
    SELECT 1 FROM pragma_table_info(t.name) AS k WHERE k.pk > 1) THEN 'counter' END,
  CASE WHEN NOT t.wr THEN 'rowid' END,
  NULL,
  (
    -- Each index ends with the rowid, which a key that is a counter stands for.
    SELECT group_concat(coalesce(o.name, (SELECT k.name FROM pragma_table_info(t.name) AS k WHERE k.pk = 1)))
    FROM sqlite_master AS i
      CROSS JOIN pragma_index_xinfo(i.name) AS o
    WHERE i.type = 'index'
      AND i.tbl_name = t.name
      AND instr(substr(i.sql, instr(i.sql, '(')), c.name) > 0
      AND o.seqno <= 1),
  NULL
FROM pragma_table_list AS t
  CROSS JOIN pragma_table_info(t.name) AS c
WHERE t.schema = 'main'
  AND t.type = 'table'
  AND t.name = :table COLLATE NOCASE
ORDER BY c.cid;

-- name: adoption_triggers_postgres
-- The tables that have a forwarding trigger of this outbox, and whether it fires: A is always, O is
-- except in replica sessions. A partitioned table has the worst state of its partitions. The catalog.
SELECT
  format('%I.%I', n.nspname, c.relname),
  (
    SELECT CAST(own.tgenabled AS text)
    FROM pg_trigger AS own
    WHERE own.tgname = t.tgname
      AND (own.oid = t.oid OR own.tgrelid IN (SELECT relid FROM pg_partition_tree(c.oid)))
    ORDER BY strpos('DROA', CAST(own.tgenabled AS text))
    LIMIT 1),
  CAST(t.tgname AS text),
  CAST(p.proname AS text),
  p.prosrc
FROM pg_trigger AS t
  INNER JOIN pg_class AS c ON c.oid = t.tgrelid
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
  INNER JOIN pg_proc AS p ON p.oid = t.tgfoid
  INNER JOIN pg_class AS events ON events.relnamespace = p.pronamespace
WHERE t.tgname = '{prefix}postrider_forward'
  AND t.tgparentid = 0
  AND events.oid = to_regclass('{schema}{prefix}outbox_events')
ORDER BY 1;

-- name: adoption_triggers_mariadb
-- The same. A trigger cannot be disabled here, but it fails once its definer has been dropped: that
-- is N. A user who may not read the database mysql sees no account but its own, and so cannot tell.
SELECT
  event_object_table,
  CASE
    WHEN t.definer LIKE '%@_%' AND (
      SELECT count(DISTINCT p.grantee) > 1 AND NOT max(
        CAST(lower(replace(p.grantee, char(39 USING ascii), '')) AS BINARY)
          = CAST(lower(t.definer) AS BINARY))
      FROM information_schema.user_privileges AS p) THEN 'N'
    ELSE 'A'
  END,
  trigger_name,
  trigger_name,
  action_statement
FROM information_schema.triggers AS t
WHERE event_object_schema = database()
  AND locate('{prefix}postrider_forward_', trigger_name) = 1;

-- name: adoption_triggers_sqlite
-- The same.
SELECT tbl_name, 'A', name, name, sql
FROM sqlite_master
WHERE type = 'trigger'
  AND instr(name, '{prefix}postrider_forward_') = 1;

-- name: adoption_numbering_repair
-- For PostgreSQL. The statement that lets replica sessions number forwarded events again, if they
-- cannot. ENABLE TRIGGER ALL, as in a restore, makes that trigger an ordinary one. In the insert
-- mode `direct`, seq has a default in its place. The catalog.
SELECT format('ALTER TABLE %s ENABLE REPLICA TRIGGER %I', CAST(t.tgrelid AS regclass), t.tgname)
FROM pg_trigger AS t
  INNER JOIN pg_attribute AS a ON a.attrelid = t.tgrelid AND a.attname = 'seq'
WHERE t.tgrelid = to_regclass('{schema}{prefix}outbox_events')
  AND t.tgname = '{prefix}outbox_events_before_forward'
  AND t.tgenabled NOT IN ('R', 'A')
  AND NOT a.atthasdef;

-- name: adoption_unforwarded_children
-- For PostgreSQL. The tables that inherit from this one and have no forwarding trigger. Unlike
-- partitions, they do not get the trigger of their parent. The catalog.
WITH RECURSIVE children AS (
  SELECT inhrelid FROM pg_inherits WHERE inhparent = to_regclass(CAST(:table AS text))
  UNION
  SELECT i.inhrelid FROM pg_inherits AS i INNER JOIN children ON i.inhparent = children.inhrelid)
SELECT format('%I.%I', n.nspname, c.relname)
FROM children
  INNER JOIN pg_class AS c ON c.oid = children.inhrelid
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
WHERE NOT c.relispartition
  AND NOT EXISTS (
    SELECT FROM pg_trigger AS t WHERE t.tgrelid = c.oid AND t.tgname = '{prefix}postrider_forward')
ORDER BY 1
LIMIT 1;

-- name: adoption_partition_columns
-- For PostgreSQL. The columns that choose a row's partition, at any level and also within an
-- expression. Each of them depends internally on its own table. The catalog.
SELECT DISTINCT CAST(a.attname AS text)
FROM pg_partition_tree(to_regclass(CAST(:table AS text))) AS tree
  INNER JOIN pg_depend AS d ON d.objid = tree.relid AND d.refobjid = tree.relid
  INNER JOIN pg_attribute AS a ON a.attrelid = d.objid AND a.attnum = d.objsubid
WHERE d.classid = CAST('pg_class' AS regclass)
  AND d.refclassid = d.classid
  AND d.deptype = 'i'
ORDER BY 1;

-- name: adoption_descendants
-- For PostgreSQL. The partitions and the inheriting tables that store rows, at any level. The
-- catalog.
WITH RECURSIVE children AS (
  SELECT inhrelid FROM pg_inherits WHERE inhparent = to_regclass(CAST(:table AS text))
  UNION
  SELECT i.inhrelid FROM pg_inherits AS i INNER JOIN children ON i.inhparent = children.inhrelid)
SELECT format('%I.%I', n.nspname, c.relname)
FROM children
  INNER JOIN pg_class AS c ON c.oid = children.inhrelid
  INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
WHERE c.relkind = 'r'
ORDER BY 1;

-- name: adoption_similar_tables_postgres
-- Tables that are not adopted, and whose name contains that of one that is. The catalog.
SELECT name
FROM (
  SELECT format('%I.%I', n.nspname, c.relname) AS name
  FROM pg_class AS c
    INNER JOIN pg_namespace AS n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p')
    AND NOT c.relispartition
    AND c.relname <> CAST(:name AS text)
    AND strpos(c.relname, CAST(:name AS text)) > 0) AS tables
WHERE name NOT IN (SELECT table_name FROM {schema}{prefix}outbox_adoptions)
ORDER BY 1
LIMIT 100;

-- name: adoption_similar_tables_mariadb
-- The same.
SELECT table_name
FROM information_schema.tables
WHERE table_schema = database()
  AND locate(:name, table_name) > 0
  AND CAST(table_name AS BINARY) NOT IN (
    SELECT CAST(a.table_name AS BINARY) FROM {prefix}outbox_adoptions AS a)
ORDER BY 1
LIMIT 100;

-- name: adoption_similar_tables_sqlite
-- The same.
SELECT name
FROM sqlite_master
WHERE type = 'table'
  AND instr(name, :name) > 0
  AND name NOT IN (SELECT table_name FROM {prefix}outbox_adoptions)
ORDER BY 1
LIMIT 100;

-- name: adoption_attended
-- A row if a relay holds a lease, or if an event was written within five minutes, as by a relay
-- that cron starts. All partitions, and the primary key of the events.
SELECT 1
FROM {schema}{prefix}outbox_partitions
WHERE leased_until > {now}
UNION ALL
SELECT 1
FROM (SELECT created_at FROM {schema}{prefix}outbox_events ORDER BY seq DESC LIMIT 1) AS newest
WHERE created_at > {now_plus_ms -300000};

-- name: adoption_limit_waits_postgres
-- A table that is locked as a whole must not keep a connection that others share. No table.
SELECT set_config('lock_timeout', '250', true);

-- name: adoption_limit_waits_mariadb
-- The same, for the session. MySQL has no shorter limit.
SET SESSION lock_wait_timeout = 1, innodb_lock_wait_timeout = 1;

-- name: adoption_read_in_order
-- For a table on PostgreSQL whose index has the unsent rows in order. If the statistics promise few
-- of them, the planner would read and sort them all. No table.
SELECT set_config('enable_sort', 'off', true), set_config('jit', 'off', true);

-- name: adoption_lock_postgres
-- Makes this relay the only one that moves rows of the table, which keeps their order. So the locks
-- of aggregates, for which a writer could wait, are not needed. There is no row if another relay is
-- at work, or if the adoption has changed. Primary key.
SELECT
  set_config('postrider.ordering', 'off', true),
  set_config('idle_in_transaction_session_timeout', '30s', true),
  set_config('enable_seqscan', 'off', true),
  set_config('jit', 'off', true)
FROM {schema}{prefix}outbox_adoptions
WHERE table_name = :table AND method = :method AND mapping = :mapping
FOR UPDATE SKIP LOCKED;

-- name: adoption_lock_mariadb
-- The same, together with adoption_skip_ordering.
SELECT 1
FROM {prefix}outbox_adoptions
WHERE table_name = :table AND method = :method AND mapping = :mapping
FOR UPDATE SKIP LOCKED;

-- name: adoption_lock_sqlite
-- The same. The transaction has the write lock already.
SELECT 1
FROM {prefix}outbox_adoptions
WHERE table_name = :table AND method = :method AND mapping = :mapping;

-- name: adoption_skip_ordering
-- For MariaDB and MySQL. No table.
SET @postrider_ordering = 'off';

-- name: adoption_skip_row
-- Records a row that is not a valid event. Primary key.
INSERT INTO {schema}{prefix}outbox_adoption_skips (table_name, row_key, problem)
VALUES (:table, :key, :problem)
{if_absent};

-- name: adoption_skip_row_mariadb
-- The same. Another relay may have been faster, and a relay has no right to update this table.
INSERT IGNORE INTO {prefix}outbox_adoption_skips (table_name, row_key, problem)
VALUES (:table, :key, :problem);

-- name: adoption_stored_event
-- The content of the event that has a row's id, and how far its delivery is: 'halted' if it has a
-- dead letter that later events wait for, 'open' while it is on its way, and otherwise 'ended'.
-- Primary key, and the unique index on (event_seq, route, generation).
SELECT
  e.type, e.aggregate_type, e.aggregate_id, e.payload, e.payload_bytes, e.headers,
  coalesce(
    (
      SELECT min(
        CASE
          WHEN d.status IN ('held', 'pending', 'dispatched') THEN 'open'
          WHEN d.status = 'failed' AND d.current AND d.on_failed <> 'skip'
            AND d.ordering_key IS NOT NULL THEN 'halted'
        END)
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.event_seq = e.seq),
    CASE WHEN {routed_at} IS NULL THEN 'open' ELSE 'ended' END)
FROM {schema}{prefix}outbox_events AS e
WHERE e.seq = :seq
  AND coalesce({byte_length e.payload}, length(e.payload_bytes), 0)
    + coalesce({byte_length e.headers}, 0) <= CAST(:max_bytes AS {integer});

-- name: adoption_delete_deliveries
-- A delivery that an operator has just retried stays, and its foreign key then undoes the batch.
-- Unique index on (event_seq, route, generation).
DELETE FROM {schema}{prefix}outbox_deliveries
WHERE event_seq = :seq
  AND status NOT IN ('held', 'pending', 'dispatched');

-- name: adoption_delete_event
-- Frees the id of an event that has ended. Primary key.
DELETE FROM {schema}{prefix}outbox_events
WHERE seq = :seq;

-- name: adoption_audit
-- In the transaction of the change. No index.
INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
VALUES ({now}, :who, :action, :object, :reason, :detail);

-- name: adoption_last_release
-- Reads the audit log backwards. Primary key.
SELECT at
FROM {schema}{prefix}postrider_audit
WHERE action = 'release'
  AND object = :object
ORDER BY id DESC
LIMIT 1;
