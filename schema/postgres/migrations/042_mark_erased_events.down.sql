-- The marks go with their column, in step 041.
--
-- Locks: none.
SELECT 1;
