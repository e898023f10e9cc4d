-- Forgets all sagas, live ones included, and what participants have answered.
--
-- Locks: these tables only.
DROP TABLE {prefix}saga_barrier;

DROP TABLE {prefix}saga_locks;

DROP TABLE {prefix}saga_history;

DROP TABLE {prefix}saga_keys;

DROP TABLE {prefix}saga_instances;

DROP TABLE {prefix}saga_definitions;
