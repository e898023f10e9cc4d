-- Forgets all sagas, live ones included, and what participants have answered.
--
-- Locks: these tables only.
DROP TABLE IF EXISTS {prefix}saga_barrier;

DROP TABLE IF EXISTS {prefix}saga_locks;

DROP TABLE IF EXISTS {prefix}saga_history;

DROP TABLE IF EXISTS {prefix}saga_keys;

DROP TABLE IF EXISTS {prefix}saga_instances;

DROP TABLE IF EXISTS {prefix}saga_definitions;
