-- A subscriber's waiting job is a bit in outbox_owed, which a worker reserves. Version 0.7.0 would make
-- a job of a reserved event, but step 040 has shut its daemons out.
--
-- Oldest version: 0.7.0
-- Locks: the database, for a moment.

-- The stored subscribers whose jobs need no rows, with the options of those jobs. Relays derive it from
-- outbox_stored_routes. A worker locks a row while it reserves, and on a cluster also counts `fetches`.
CREATE TABLE {prefix}outbox_subscribers (
  route TEXT NOT NULL PRIMARY KEY,
  job TEXT NOT NULL,
  queue TEXT NOT NULL,
  is_ordered INTEGER NOT NULL,
  retry_delays TEXT NOT NULL,
  timeout_ms INTEGER NOT NULL,
  timeout_limit_ms INTEGER NOT NULL,
  on_failed TEXT NOT NULL,
  on_worker_death TEXT NOT NULL,
  max_deaths INTEGER NOT NULL,
  rebuilt_at TEXT NOT NULL,
  history_at TEXT NOT NULL,
  may_reserve INTEGER NOT NULL,
  fetches INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;

-- A worker runs the jobs `open_bits` of a row of outbox_owed. It has reserved `bits`, and `key_hashes`
-- has eight hexadecimal digits for the serial key of each of those.
CREATE TABLE {prefix}outbox_reservations (
  route TEXT NOT NULL,
  first_seq INTEGER NOT NULL,
  bits INTEGER NOT NULL,
  open_bits INTEGER NOT NULL,
  worker TEXT NOT NULL,
  key_hashes TEXT NOT NULL,
  reserved_at TEXT NOT NULL,
  -- This counts the bits in each group of six, and adds the groups up.
  jobs INTEGER GENERATED ALWAYS AS ((
    ((open_bits >> 0) & 18300341342965825) + ((open_bits >> 1) & 18300341342965825)
    + ((open_bits >> 2) & 18300341342965825) + ((open_bits >> 3) & 18300341342965825)
    + ((open_bits >> 4) & 18300341342965825) + ((open_bits >> 5) & 18300341342965825)) % 63) STORED,
  PRIMARY KEY (route, first_seq, bits)
) STRICT, WITHOUT ROWID;
