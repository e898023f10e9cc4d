-- What receivers keep beside receipts: messages that are not processed yet, and versions.
--
-- Locks: creates new objects only.
-- Receivers need SELECT, INSERT, UPDATE and DELETE on inbox_messages, and all but DELETE on
-- inbox_versions.

-- Messages that were acknowledged without an effect: they wait for a retry or for a predecessor, or
-- are dead letters. The rows of one ordering key form a line, sorted by (version, id). An empty key
-- is in no line, and version -1 is not checked.
CREATE TABLE IF NOT EXISTS {prefix}inbox_messages (
  id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  consumer VARBINARY(255) NOT NULL,
  source VARBINARY(255) NOT NULL,
  message_id VARBINARY(255) NOT NULL,
  content_hash BINARY(32) NOT NULL,
  ordering_key VARBINARY(511) NOT NULL,
  version BIGINT NOT NULL,
  version_waived BOOLEAN NOT NULL DEFAULT FALSE,
  type VARBINARY(255) NOT NULL,
  partition_key LONGBLOB NOT NULL,
  headers LONGBLOB NOT NULL,
  body LONGBLOB NOT NULL,
  status VARBINARY(16) NOT NULL,
  attempts INT NOT NULL,
  failure_code VARBINARY(255) NOT NULL,
  available_at DATETIME(6) NOT NULL,
  received_at DATETIME(6) NOT NULL,
  CONSTRAINT status_is_known CHECK (status IN ('pending', 'failed')),
  CONSTRAINT attempts_are_not_negative CHECK (attempts >= 0),
  CONSTRAINT a_failure_has_its_code CHECK (status <> 'failed' OR failure_code <> '')
) ENGINE = InnoDB;

-- With the hash, so that a message that reuses an id is kept beside the first.
CREATE UNIQUE INDEX IF NOT EXISTS {prefix}inbox_messages_identity_idx
  ON {prefix}inbox_messages (consumer, source, message_id, content_hash);

CREATE INDEX IF NOT EXISTS {prefix}inbox_messages_line_idx
  ON {prefix}inbox_messages (consumer, source, ordering_key, version, id);

CREATE INDEX IF NOT EXISTS {prefix}inbox_messages_due_idx
  ON {prefix}inbox_messages (consumer, source, status, available_at);

-- The highest version of each aggregate that a consumer has processed, where it checks versions.
CREATE TABLE IF NOT EXISTS {prefix}inbox_versions (
  consumer VARBINARY(255) NOT NULL,
  source VARBINARY(255) NOT NULL,
  ordering_key VARBINARY(511) NOT NULL,
  version BIGINT NOT NULL,
  PRIMARY KEY (consumer, source, ordering_key),
  CONSTRAINT version_is_not_negative CHECK (version >= 0)
) ENGINE = InnoDB;
