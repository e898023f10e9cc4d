-- What receivers keep beside receipts: messages that are not processed yet, and versions.
--
-- Locks: creates new objects only.
-- Receivers need SELECT, INSERT, UPDATE and DELETE on inbox_messages, and all but DELETE on
-- inbox_versions.

-- Messages that were acknowledged without an effect: they wait for a retry or for a predecessor, or
-- are dead letters. The rows of one ordering key form a line, sorted by (version, id). An empty key
-- is in no line, and version -1 is not checked.
CREATE TABLE {prefix}inbox_messages (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  consumer TEXT NOT NULL,
  source TEXT NOT NULL,
  message_id TEXT NOT NULL,
  content_hash BLOB NOT NULL,
  ordering_key TEXT NOT NULL,
  version INTEGER NOT NULL,
  version_waived INTEGER NOT NULL DEFAULT FALSE,
  type TEXT NOT NULL,
  partition_key BLOB NOT NULL,
  headers BLOB NOT NULL,
  body BLOB NOT NULL,
  status TEXT NOT NULL,
  attempts INTEGER NOT NULL,
  failure_code TEXT NOT NULL,
  available_at TEXT NOT NULL,
  received_at TEXT NOT NULL,
  CONSTRAINT status_is_known CHECK (status IN ('pending', 'failed')),
  CONSTRAINT attempts_are_not_negative CHECK (attempts >= 0),
  CONSTRAINT a_failure_has_its_code CHECK (status <> 'failed' OR failure_code <> '')
) STRICT;

-- With the hash, so that a message that reuses an id is kept beside the first.
CREATE UNIQUE INDEX {prefix}inbox_messages_identity
  ON {prefix}inbox_messages (consumer, source, message_id, content_hash);

CREATE INDEX {prefix}inbox_messages_line
  ON {prefix}inbox_messages (consumer, source, ordering_key, version, id);

CREATE INDEX {prefix}inbox_messages_due
  ON {prefix}inbox_messages (consumer, source, status, available_at);

-- The highest version of each aggregate that a consumer has processed, where it checks versions.
CREATE TABLE {prefix}inbox_versions (
  consumer TEXT NOT NULL,
  source TEXT NOT NULL,
  ordering_key TEXT NOT NULL,
  version INTEGER NOT NULL,
  PRIMARY KEY (consumer, source, ordering_key),
  CONSTRAINT version_is_not_negative CHECK (version >= 0)
) STRICT, WITHOUT ROWID;
