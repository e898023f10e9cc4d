-- Locks: none.
DO 0;
