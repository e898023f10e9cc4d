-- Lets Postrider notice that another table has lost its rows, and records the losses that are accepted.
--
-- Oldest version: 0.6.0
-- Locks: no existing table.

-- A row names one row of another table, which cannot end without leaving a trace. `subject` says which
-- table, and what `item` and `detail` mean. See docs/internals/integrity.md.
CREATE TABLE IF NOT EXISTS {prefix}outbox_witnesses (
  subject VARCHAR(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  name VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  first_seq BIGINT NOT NULL,
  last_seq BIGINT NOT NULL,
  item VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  detail VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  noted_at DATETIME(6) NOT NULL,
  is_lost INT NOT NULL,
  PRIMARY KEY (subject, name)
) ENGINE = InnoDB;
