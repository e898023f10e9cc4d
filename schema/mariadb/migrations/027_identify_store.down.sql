-- The identity stays, so that a second upgrade does not change it. Older versions ignore its row.
DROP TABLE IF EXISTS {prefix}outbox_store_names;
