-- A subscriber's waiting job is a bit in outbox_owed, which a worker reserves. Version 0.7.0 would make
-- a job of a reserved event, but step 040 has shut its daemons out.
--
-- Oldest version: 0.7.0
-- Locks: none.

-- The stored subscribers whose jobs need no rows, with the options of those jobs. Relays derive it from
-- outbox_stored_routes. A worker locks a row while it reserves, and on a cluster also counts `fetches`.
CREATE TABLE IF NOT EXISTS {prefix}outbox_subscribers (
  route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  job VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  queue VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  is_ordered INT NOT NULL,
  retry_delays TEXT CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  timeout_ms BIGINT NOT NULL,
  timeout_limit_ms BIGINT NOT NULL,
  on_failed VARCHAR(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  on_worker_death VARCHAR(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  max_deaths INT NOT NULL,
  rebuilt_at DATETIME(6) NOT NULL,
  history_at DATETIME(6) NOT NULL,
  may_reserve INT NOT NULL,
  fetches BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (route)
) ENGINE = InnoDB;

-- A worker runs the jobs `open_bits` of a row of outbox_owed. It has reserved `bits`, and `key_hashes`
-- has eight hexadecimal digits for the serial key of each of those.
CREATE TABLE IF NOT EXISTS {prefix}outbox_reservations (
  route VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  first_seq BIGINT NOT NULL,
  bits BIGINT NOT NULL,
  open_bits BIGINT NOT NULL,
  worker CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  key_hashes VARCHAR(480) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  reserved_at DATETIME(6) NOT NULL,
  jobs INT GENERATED ALWAYS AS (bit_count(open_bits)) STORED,
  PRIMARY KEY (route, first_seq, bits)
) ENGINE = InnoDB;
