-- Forgets the witnesses, and which losses were accepted.
--
-- Locks: no other table.
DROP TABLE IF EXISTS {prefix}outbox_witnesses;
