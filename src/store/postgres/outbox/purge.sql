-- The purge of events. A slice is one statement, so it judges everything in one snapshot. OFFSET and
-- the arrays keep a plan that does not know how small a slice is from joining whole tables.
--
-- $1 time, $2 age in ms, $3 seq before the slice, $4 its rows.

-- piece: expired_events
-- `old` has the events of the slice that were routed and completed long enough ago, and have nothing
-- open, dead or owed. The ranges are read once, and searched in memory. Deliveries and owed bits are
-- looked up for each event only if the slice has any.
clock AS MATERIALIZED (
  SELECT c.now, c.now - $2::bigint * interval '1 ms' AS before
  FROM (SELECT coalesce($1::timestamptz, clock_timestamp()) AS now) AS c),
slice AS MATERIALIZED (
  SELECT e.ctid AS event_row, e.xmax AS locker, e.seq, e.created_at, e.routed_at
  FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq > $3::bigint
  ORDER BY e.seq
  LIMIT $4::bigint),
reach AS MATERIALIZED (
  SELECT count(*) AS events, min(s.seq) AS low, max(s.seq) AS high,
    min(least(s.created_at, s.routed_at)) AS oldest
  FROM slice AS s),
ranges AS MATERIALIZED (
  SELECT r.first_seq, r.last_seq, r.routed_at
  FROM {schema}{prefix}outbox_routed_ranges AS r
  WHERE r.last_seq >= (SELECT b.low FROM reach AS b)
    AND r.last_seq < (SELECT b.high FROM reach AS b)
  UNION ALL
  SELECT r.first_seq, r.last_seq, r.routed_at
  FROM reach AS b
    CROSS JOIN LATERAL {schema}{prefix}outbox_routed_range(b.high, b.high) AS r),
edges AS MATERIALIZED (
  -- Ranges never overlap, so a number is in an expired one if it has passed an odd count of edges.
  SELECT unnest(ARRAY[r.first_seq, r.last_seq + 1]) AS seq
  FROM ranges AS r
  WHERE r.routed_at <= (SELECT c.before FROM clock AS c)),
old AS MATERIALIZED (
  SELECT e.event_row, e.locker, e.seq, d.rows, d.may_be_locked
  FROM slice AS e
    CROSS JOIN LATERAL (
      SELECT array_agg(d.ctid) AS rows,
        bool_or(NOT (d.xmax = '0' OR d.xmax = d.xmin)) AS may_be_locked,
        bool_or(
          d.status IN ('held', 'pending', 'dispatched')
          OR (d.status = 'failed' AND d.current)
          OR d.finished_at > (SELECT c.before FROM clock AS c)) AS keep_event
      FROM {schema}{prefix}outbox_deliveries AS d
      WHERE d.event_seq = e.seq
        AND (
          SELECT true
          FROM {schema}{prefix}outbox_deliveries AS a
          WHERE a.event_seq BETWEEN (SELECT b.low FROM reach AS b) AND (SELECT b.high FROM reach AS b)
          ORDER BY a.event_seq
          LIMIT 1)) AS d
  WHERE coalesce(
      e.routed_at <= (SELECT c.before FROM clock AS c),
      width_bucket(e.seq, ARRAY(SELECT g.seq FROM edges AS g ORDER BY g.seq)) % 2 = 1)
    AND d.keep_event IS NOT TRUE
    AND (
      (
        SELECT true
        FROM {schema}{prefix}outbox_owed AS o
        WHERE o.first_seq
          BETWEEN (SELECT b.low - 59 FROM reach AS b) AND (SELECT b.high FROM reach AS b)
        ORDER BY o.first_seq
        LIMIT 1) IS NULL
      OR NOT EXISTS (
        SELECT
        FROM {schema}{prefix}outbox_owed AS o
        WHERE o.first_seq = e.seq - e.seq % 60
          AND (o.bits >> (e.seq % 60)::integer) & 1 = 1
        OFFSET 0)))

-- piece: purge_progress
-- How far the slice reached, and whether a further one may find something: no event is older than
-- its own insert.
coalesce(b.high, $3::bigint) AS last,
b.events = $4::bigint
  AND (b.oldest <= (SELECT c.before FROM clock AS c) OR EXISTS (SELECT FROM edges)) AS more

-- name: events_purgeable
-- How many events of a slice events_purge would delete. The same indexes and columns.
WITH {{expired_events}}
SELECT (SELECT count(*) FROM old) AS number, {{purge_progress}}
FROM reach AS b;

-- name: events_purge
-- Deletes the expired events of a slice with their deliveries, and passes over locked rows. The
-- foreign key and the triggers refuse it if an event has got work since the snapshot. Writes the
-- audit if a person asked: $5 who or null, $6 why.
-- Primary keys, the unique index on (event_seq, route, generation), and the index on first_seq.
-- Only here: works on sets; SQLite has several statements.
WITH {{expired_events}},
free AS MATERIALIZED (
  -- A lock costs as much WAL as the deletion, so it is not tried on an event without deliveries that
  -- nobody has locked. An application that tries to cancel a finished job locks the job's row. As in
  -- jobs_record, a row that only its own writer has ever locked is not tested.
  SELECT o.event_row, o.seq, o.rows
  FROM old AS o
  WHERE CASE
    WHEN o.rows IS NULL AND o.locker = '0' THEN true
    WHEN NOT EXISTS (
      SELECT
      FROM {schema}{prefix}outbox_events AS l
      WHERE l.ctid = o.event_row
        AND l.seq IS NOT DISTINCT FROM o.seq
      FOR UPDATE SKIP LOCKED) THEN false
    ELSE o.may_be_locked IS NOT TRUE OR cardinality(o.rows) = (
      SELECT count(*)
      FROM (
        SELECT
        FROM {schema}{prefix}outbox_deliveries AS l
        WHERE l.ctid = ANY (o.rows)
          AND l.event_seq IS NOT DISTINCT FROM o.seq
        FOR UPDATE SKIP LOCKED) AS locked)
  END),
layout AS MATERIALIZED (
  -- A row's place repeats between partitions. Only such tables pay for comparing the numbers too.
  SELECT NOT bool_or(c.relhassubclass) AS is_plain
  FROM pg_class AS c
  WHERE c.oid IN (
    '{schema}{prefix}outbox_events'::regclass, '{schema}{prefix}outbox_deliveries'::regclass)),
deliveries AS (
  DELETE FROM {schema}{prefix}outbox_deliveries AS d
  WHERE d.ctid = ANY (ARRAY(SELECT unnest(o.rows) FROM free AS o WHERE o.rows IS NOT NULL))
    AND ((SELECT l.is_plain FROM layout AS l)
      OR d.event_seq = ANY (ARRAY(SELECT o.seq FROM free AS o)))),
chosen AS MATERIALIZED (
  SELECT array_agg(o.seq) AS seqs, array_agg(o.event_row) AS rows
  FROM (SELECT f.seq, f.event_row FROM free AS f ORDER BY f.seq) AS o),
events AS (
  -- A scan visits each page once, and a list of places once for each row. width_bucket is a binary
  -- search.
  DELETE FROM {schema}{prefix}outbox_events AS e
  WHERE e.seq > $3::bigint
    AND e.seq <= (SELECT c.seqs[cardinality(c.seqs)] FROM chosen AS c)
    AND e.ctid IS NOT DISTINCT FROM
      (SELECT c.rows FROM chosen AS c)[width_bucket(e.seq, (SELECT c.seqs FROM chosen AS c))]
    AND ((SELECT l.is_plain FROM layout AS l)
      OR e.seq = ANY (ARRAY(SELECT o.seq FROM free AS o)))
  RETURNING e.seq),
gone AS MATERIALIZED (
  SELECT count(*) AS number, min(e.seq) AS low, max(e.seq) AS high
  FROM events AS e),
cleared AS MATERIALIZED (
  -- The trigger outbox_events_cut_ranges looks each deleted event up. If no event stays between
  -- them, their span is cut out here instead, under the trigger's lock. A range that has changed
  -- since the snapshot is still left to the trigger.
  SELECT g.low, g.high,
    pg_advisory_xact_lock(1349743997, '{schema}{prefix}outbox_events'::regclass::oid::integer)
  FROM gone AS g
  WHERE EXISTS (SELECT FROM edges)
    AND g.number > 0
    AND g.number = (SELECT count(*) FROM slice AS s WHERE s.seq BETWEEN g.low AND g.high)),
removed AS (
  DELETE FROM {schema}{prefix}outbox_routed_ranges AS r
  WHERE r.last_seq = ANY (ARRAY(
    SELECT s.last_seq
    FROM cleared AS c
      INNER JOIN ranges AS s ON s.last_seq >= c.low AND s.first_seq <= c.high))
  RETURNING r.first_seq, r.last_seq, r.routed_at),
remainders AS (
  INSERT INTO {schema}{prefix}outbox_routed_ranges (first_seq, last_seq, routed_at)
  SELECT r.first_seq, c.low - 1, r.routed_at
  FROM cleared AS c
    INNER JOIN removed AS r ON r.first_seq < c.low
  UNION ALL
  SELECT c.high + 1, r.last_seq, r.routed_at
  FROM cleared AS c
    INNER JOIN removed AS r ON r.last_seq > c.high),
audited AS (
  INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
  SELECT c.now, $5::text, 'purge', 'events', $6::text, g.number || ' events'
  FROM gone AS g
    CROSS JOIN clock AS c
  WHERE g.number > 0
    AND $5::text IS NOT NULL)
SELECT (SELECT g.number FROM gone AS g) AS number, {{purge_progress}}
FROM reach AS b;
