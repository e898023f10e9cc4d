-- Heads: which delivery stands first for a (route, ordering key). The conditions are those of the
-- indexes outbox_deliveries_waiting_heads_idx and outbox_deliveries_taken_heads_idx.

-- name: heads_exist
-- Whether any delivery with a key blocks: mostly none does, and nothing more is asked then.
-- Not by EXISTS: after an outage the planner would expect a hit at once in any index. Not by min(),
-- for which it would read a whole index that it believes to be empty. The second column is the number
-- of index entries that it has read; see postgres_dead_entries.hpp. If at most eight keys are blocked,
-- each has a row. Otherwise the third column is null.
-- Only here: one query answers for a whole batch; SQLite looks key by key.
SELECT cardinality(h.keys) > 0 AS found, h.read_after - h.read_before AS entries, k.ordering_key
FROM (
  SELECT
    pg_stat_get_xact_tuples_returned(i.waiting) + pg_stat_get_xact_tuples_returned(i.taken)
      AS read_before,
    ARRAY(
      WITH RECURSIVE blocked (place, ordering_key) AS (
        SELECT 1, least(
          (
            SELECT d.ordering_key
            FROM {schema}{prefix}outbox_deliveries AS d
            WHERE d.current
              AND d.status = 'pending'
              AND d.ordering_key IS NOT NULL
            ORDER BY d.ordering_key
            LIMIT 1),
          (
            SELECT d.ordering_key
            FROM {schema}{prefix}outbox_deliveries AS d
            WHERE d.current
              AND d.ordering_key IS NOT NULL
              AND (d.status = 'dispatched' OR (d.status = 'failed' AND d.on_failed = 'halt'))
            ORDER BY d.ordering_key
            LIMIT 1))
        UNION ALL
        SELECT b.place + 1, least(
          (
            SELECT d.ordering_key
            FROM {schema}{prefix}outbox_deliveries AS d
            WHERE d.current
              AND d.status = 'pending'
              AND d.ordering_key > b.ordering_key
            ORDER BY d.ordering_key
            LIMIT 1),
          (
            SELECT d.ordering_key
            FROM {schema}{prefix}outbox_deliveries AS d
            WHERE d.current
              AND d.ordering_key > b.ordering_key
              AND (d.status = 'dispatched' OR (d.status = 'failed' AND d.on_failed = 'halt'))
            ORDER BY d.ordering_key
            LIMIT 1))
        FROM blocked AS b
        WHERE b.ordering_key IS NOT NULL
          AND b.place < 9)
      SELECT b.ordering_key FROM blocked AS b WHERE b.ordering_key IS NOT NULL) AS keys,
    pg_stat_get_xact_tuples_returned(i.waiting) + pg_stat_get_xact_tuples_returned(i.taken)
      AS read_after
  FROM (
    SELECT
      to_regclass('{schema}{prefix}outbox_deliveries_waiting_heads_idx') AS waiting,
      to_regclass('{schema}{prefix}outbox_deliveries_taken_heads_idx') AS taken
    OFFSET 0) AS i
  OFFSET 0) AS h
  LEFT JOIN LATERAL unnest(h.keys) AS k (ordering_key) ON cardinality(h.keys) < 9;

-- name: heads_assumed
-- Takes the place of heads_exist while that is slow. No table.
-- Only here: no other database keeps old versions of rows in its indexes in this way.
SELECT true AS found, 0::bigint AS entries, NULL::text AS ordering_key;

-- name: heads_list
-- Of these keys, the (route, key) pairs with a blocking delivery. Both indexes, once per key; a key
-- with a long queue is hopped over from route to route.
-- Only here: one query answers for a whole batch; SQLite looks key by key.
WITH RECURSIVE heads (ordering_key, route) AS (
  SELECT k.ordering_key, (
    SELECT min(b.route)
    FROM (
      (
        SELECT d.route
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.current
          AND d.status = 'pending'
          AND d.ordering_key = k.ordering_key
        ORDER BY d.route
        LIMIT 1
      )
      UNION ALL
      (
        SELECT d.route
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.current
          AND (d.status = 'dispatched' OR (d.status = 'failed' AND d.on_failed = 'halt'))
          AND d.ordering_key = k.ordering_key
        ORDER BY d.route
        LIMIT 1
      )) AS b)
  FROM unnest($1::text[]) AS k (ordering_key)
  UNION ALL
  SELECT h.ordering_key, (
    SELECT min(b.route)
    FROM (
      (
        SELECT d.route
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.current
          AND d.status = 'pending'
          AND d.ordering_key = h.ordering_key
          AND d.route > h.route
        ORDER BY d.route
        LIMIT 1
      )
      UNION ALL
      (
        SELECT d.route
        FROM {schema}{prefix}outbox_deliveries AS d
        WHERE d.current
          AND (d.status = 'dispatched' OR (d.status = 'failed' AND d.on_failed = 'halt'))
          AND d.ordering_key = h.ordering_key
          AND d.route > h.route
        ORDER BY d.route
        LIMIT 1
      )) AS b)
  FROM heads AS h
  WHERE h.route IS NOT NULL)
SELECT route, ordering_key
FROM heads
WHERE route IS NOT NULL
ORDER BY route, ordering_key;
