package io.postrider;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A row of outbox_keys, which is written together with its event or not at all. */
record IdempotencyKey(String scope, String key, byte[] contentHash, String eventId) {
  /** Returns null if the row has no key. */
  static IdempotencyKey of(NewRow<?> given, Event event) {
    return given.idempotencyKey == null ? null
        : new IdempotencyKey(given.idempotencyScope, given.idempotencyKey, event.contentHash(), event.id());
  }

  /** Completes and runs a statement of PostgreSQL, which adds work and returns rows unless the key exists. */
  static <T> List<T> queryIfNew(Sql sql, IdempotencyKey key, Sql.Reader<T> reader, String statement, String suffix,
      List<Object> values) throws SQLException {
    if (key == null) {
      return sql.query(reader, statement + sql.mayAddWork() + suffix, values.toArray());
    }
    List<Object> all = new ArrayList<>(List.of(key.scope, key.key, key.contentHash, key.eventId));
    all.addAll(values);
    return sql.query(reader, "WITH claimed AS (INSERT INTO @" + target(sql) + " ON CONFLICT DO NOTHING RETURNING 1) "
        + statement + sql.mayAddWork() + " AND EXISTS (SELECT FROM claimed)" + suffix, all.toArray());
  }

  /** Is the same for MySQL. It returns null if the key exists. */
  static <T> T writeIfNew(Sql sql, IdempotencyKey key, Sql.Step<T> write) throws SQLException {
    return key == null ? write.run() : sql.atomically(
        () -> sql.insertIfAbsent(target(sql), key.scope, key.key, key.contentHash, key.eventId) ? write.run() : null);
  }

  /** Returns the id that an earlier call has stored under this key. */
  String earlierEvent(Sql sql) throws SQLException {
    IdempotencyKey stored = sql.latest(row -> new IdempotencyKey(scope, key, row.getBytes(1), row.getString(2)),
        "SELECT content_hash, event_id FROM @outbox_keys WHERE scope = ? AND " + column(sql) + " = ?", scope, key);
    if (!Arrays.equals(stored.contentHash, contentHash)) {
      throw new PostriderException(PostriderException.Reason.KEY_REUSED,
          "The idempotency key was used before for different content, in the event " + stored.eventId + ".");
    }
    return stored.eventId;
  }

  private static String target(Sql sql) {
    return "outbox_keys (scope, " + column(sql) + ", content_hash, event_id)"
        + " VALUES (?, ?, ?, " + sql.cast("uuid") + ")";
  }

  private static String column(Sql sql) {
    return sql.pick("key", "`key`");
  }
}
