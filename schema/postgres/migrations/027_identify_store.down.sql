-- The identity stays, so that a second upgrade does not change it. Older versions ignore its row.
SELECT 1;
