-- Forgets all sagas, live ones included, and what participants have answered.
--
-- Locks: these tables only.
DROP TABLE {schema}{prefix}saga_barrier;

DROP TABLE {schema}{prefix}saga_locks;

DROP TABLE {schema}{prefix}saga_history;

DROP TABLE {schema}{prefix}saga_keys;

DROP TABLE {schema}{prefix}saga_instances;

DROP TABLE {schema}{prefix}saga_definitions;
