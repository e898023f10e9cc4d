-- What each running `postrider receive` reports about itself. It deletes its row when it stops.
--
-- Locks: creates a new table only.
CREATE TABLE IF NOT EXISTS {prefix}inbox_receivers (
  id VARCHAR(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  consumer VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  queue VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  process VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  state VARCHAR(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  detail TEXT CHARACTER SET utf8mb4 NOT NULL,
  since DATETIME(6) NOT NULL,
  undelivered BIGINT,
  processed BIGINT NOT NULL,
  duplicates BIGINT NOT NULL,
  failed BIGINT NOT NULL,
  mean_duration_ms BIGINT,
  reported_at DATETIME(6) NOT NULL,
  PRIMARY KEY (id)
) ENGINE = InnoDB;
