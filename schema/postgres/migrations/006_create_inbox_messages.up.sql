-- What receivers keep beside receipts: messages that are not processed yet, and versions.
--
-- Locks: creates new objects only.
-- Receivers need SELECT, INSERT, UPDATE and DELETE on inbox_messages, and all but DELETE on
-- inbox_versions.

-- Messages that were acknowledged without an effect: they wait for a retry or for a predecessor, or
-- are dead letters. The rows of one ordering key form a line, sorted by (version, id). An empty key
-- is in no line, and version -1 is not checked.
CREATE TABLE {schema}{prefix}inbox_messages (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  consumer text NOT NULL,
  source text NOT NULL,
  message_id text NOT NULL,
  content_hash bytea NOT NULL,
  ordering_key text NOT NULL,
  version bigint NOT NULL,
  version_waived boolean NOT NULL DEFAULT FALSE,
  type text NOT NULL,
  partition_key bytea NOT NULL,
  headers bytea NOT NULL,
  body bytea NOT NULL,
  status text NOT NULL,
  attempts integer NOT NULL,
  failure_code text NOT NULL,
  available_at timestamptz NOT NULL,
  received_at timestamptz NOT NULL,
  CONSTRAINT status_is_known CHECK (status IN ('pending', 'failed')),
  CONSTRAINT attempts_are_not_negative CHECK (attempts >= 0),
  CONSTRAINT a_failure_has_its_code CHECK (status <> 'failed' OR failure_code <> '')
);

-- With the hash, so that a message that reuses an id is kept beside the first.
CREATE UNIQUE INDEX {prefix}inbox_messages_identity_idx
  ON {schema}{prefix}inbox_messages (consumer, source, message_id, content_hash);

CREATE INDEX {prefix}inbox_messages_line_idx
  ON {schema}{prefix}inbox_messages (consumer, source, ordering_key, version, id);

CREATE INDEX {prefix}inbox_messages_due_idx
  ON {schema}{prefix}inbox_messages (consumer, source, status, available_at);

-- A stored message is acknowledged, so its commit has to be as durable as that of a receipt.
CREATE TRIGGER {prefix}inbox_messages_before_insert
  BEFORE INSERT ON {schema}{prefix}inbox_messages
  FOR EACH ROW
  EXECUTE FUNCTION {schema}{prefix}inbox_receipts_before_insert();

-- The highest version of each aggregate that a consumer has processed, where it checks versions.
CREATE TABLE {schema}{prefix}inbox_versions (
  consumer text NOT NULL,
  source text NOT NULL,
  ordering_key text NOT NULL,
  version bigint NOT NULL,
  PRIMARY KEY (consumer, source, ordering_key),
  CONSTRAINT version_is_not_negative CHECK (version >= 0)
);
