-- Gives the store an identity, as row 0 of postrider_schema (ADR 0080). Its tasks always carry it. Its
-- keys do so at once only if it shows no sign of use. `postrider migrate` knows whether it has created
-- the store, and has written the row already.
--
-- Oldest version: 0.3.0
-- Locks: none. At most one row of each table is read.

-- As a part of the INSERT, these reads would lock rows.
SELECT concat(
  insert(insert(insert(insert(left(sha2(concat(uuid(), rand()), 256), 32),
    21, 0, '-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-'),
  CASE
    WHEN EXISTS (SELECT 1 FROM {prefix}outbox_events)
      OR EXISTS (SELECT 1 FROM {prefix}outbox_workers)
      OR EXISTS (SELECT 1 FROM {prefix}outbox_adoptions)
      OR EXISTS (SELECT 1 FROM {prefix}saga_instances)
      THEN ' tasks'
    ELSE ' keys'
  END)
INTO @postrider_identity;

INSERT INTO {prefix}postrider_schema (name, number)
VALUES (@postrider_identity, 0)
ON DUPLICATE KEY UPDATE number = number;

-- The name among [stores] to which an identity belongs. A copy has the name of its original here.
CREATE TABLE IF NOT EXISTS {prefix}outbox_store_names (
  id CHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  name VARCHAR(63) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  PRIMARY KEY (id)
) ENGINE = InnoDB;
