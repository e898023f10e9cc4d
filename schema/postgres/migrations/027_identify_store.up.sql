-- Gives the store an identity, as row 0 of postrider_schema (ADR 0080). Its tasks always carry it. Its
-- keys do so at once only if it shows no sign of use. `postrider migrate` knows whether it has created
-- the store, and has written the row already.
--
-- Oldest version: 0.3.0
-- Locks: none. At most one row of each table is read.
INSERT INTO {schema}{prefix}postrider_schema (name, number)
VALUES (
  CAST(pg_catalog.gen_random_uuid() AS text) ||
  CASE
    WHEN EXISTS (SELECT 1 FROM {schema}{prefix}outbox_events)
      OR EXISTS (SELECT 1 FROM {schema}{prefix}outbox_workers)
      OR EXISTS (SELECT 1 FROM {schema}{prefix}outbox_adoptions)
      OR EXISTS (SELECT 1 FROM {schema}{prefix}saga_instances)
      THEN ' tasks'
    ELSE ' keys'
  END,
  0)
ON CONFLICT DO NOTHING;

-- The name among [stores] to which an identity belongs. A copy has the name of its original here.
CREATE TABLE {schema}{prefix}outbox_store_names (
  id text NOT NULL,
  name text NOT NULL,
  CONSTRAINT {prefix}outbox_store_names_pkey PRIMARY KEY (id)
);
