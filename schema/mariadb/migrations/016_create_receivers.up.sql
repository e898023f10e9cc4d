-- What each running `postrider receive` reports about itself. It deletes its row when it stops.
--
-- Locks: creates new tables, and locks inbox_messages for a moment to add the foreign key.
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

-- The content of stored messages that are too large for max_allowed_packet.
CREATE TABLE IF NOT EXISTS {prefix}inbox_parts (
  inbox_id BIGINT NOT NULL,
  number INT NOT NULL,
  field VARBINARY(16) NOT NULL,
  bytes MEDIUMBLOB NOT NULL,
  PRIMARY KEY (inbox_id, number),
  CONSTRAINT {prefix}inbox_parts_inbox_id_fkey FOREIGN KEY (inbox_id)
    REFERENCES {prefix}inbox_messages (id) ON DELETE CASCADE
) ENGINE = InnoDB;
