package io.postrider;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The statements that write events. */
record EventWriter(Sql sql) {
  private static final String INSERT = "INSERT INTO @outbox_events (id, type, aggregate_type, aggregate_id,"
      + " aggregate_version, content_type, headers, payload, payload_bytes, available_at) ";

  record Row(Event event, Long version, Due due) {
    String aggregate() {
      return event.aggregateType() == null ? null : event.aggregateType() + "/" + event.aggregateId();
    }

    boolean isJson() {
      return event.contentType().equals(Event.JSON);
    }
  }

  /** Returns the id of the new event, or of the one that has the key. */
  String write(Row row, IdempotencyKey key) throws SQLException {
    Event event = row.event();
    if (sql.isPostgres && key == null && row.due() == null && row.isJson()) {
      // With its last argument, the function checks the search path as mayAddWork does.
      sql.query(found -> true, "SELECT @postrider_emit(CAST(? AS uuid), ?, ?, ?, CAST(? AS bigint), ?, ?, "
          + sql.schema.isEmpty() + ")", event.id(), event.type(), event.aggregateType(), event.aggregateId(),
          row.version(), event.text(), Sql.headersOf(event));
      return event.id();
    }
    boolean isNew;
    if (sql.isPostgres) {
      List<Object> values = new ArrayList<>();
      String statement = INSERT + "SELECT " + placeholders(row, values);
      if (row.aggregate() != null) {
        statement += " FROM @outbox_lock_aggregate(hashtext(?))";
        values.add(row.aggregate());
      }
      isNew = !IdempotencyKey.queryIfNew(sql, key, found -> true, statement, " RETURNING 1", values).isEmpty();
    } else {
      isNew = IdempotencyKey.writeIfNew(sql, key, () -> insertOnMysql(List.of(row))) != null;
    }
    return isNew || key == null ? event.id() : key.earlierEvent(sql);
  }

  void writeMany(List<Row> rows) throws SQLException {
    if (sql.isPostgres) {
      sql.strings("SELECT @postrider_emit_events(CAST(? AS jsonb))" + sql.mayAddWork(),
          Json.write(rows.stream().map(EventWriter::fields).toList()));
    } else {
      sql.atomically(() -> insertOnMysql(rows));
    }
  }

  private List<Row> insertOnMysql(List<Row> rows) throws SQLException {
    if (sql.database.equals("mysql")) { // MariaDB's trigger takes the lock.
      sql.lockAggregates(rows.stream().map(Row::aggregate).filter(name -> name != null).toList());
    }
    for (List<Row> chunk : Sql.chunks(rows, row -> row.event().size())) {
      List<Object> values = new ArrayList<>();
      List<String> tuples = new ArrayList<>();
      chunk.forEach(row -> tuples.add("(" + placeholders(row, values) + ")"));
      sql.update(INSERT + "VALUES " + String.join(", ", tuples), values.toArray());
    }
    return rows;
  }

  private String placeholders(Row row, List<Object> values) {
    Event event = row.event();
    // On MySQL even JSON is sent as bytes, which the connection's character set cannot change.
    Object payload = !row.isJson() ? null : sql.isPostgres ? event.text() : event.body();
    Collections.addAll(values, event.id(), event.type(), event.aggregateType(), event.aggregateId(), row.version(),
        event.contentType(), Sql.headersOf(event), payload, row.isJson() ? null : event.body());
    return sql.cast("uuid") + ", ?, ?, ?, " + sql.cast("bigint") + ", ?, ?, ?, " + sql.cast("bytea") + ", "
        + sql.time(row.due(), values);
  }

  private static Map<String, Object> fields(Row row) {
    Event event = row.event();
    Map<String, Object> fields = new HashMap<>();
    fields.put("id", event.id());
    fields.put("type", event.type());
    fields.put("aggregate_type", event.aggregateType());
    fields.put("aggregate_id", event.aggregateId());
    fields.put("aggregate_version", row.version());
    fields.put("content_type", event.contentType());
    fields.put("headers", Sql.headersOf(event));
    fields.put("payload", row.isJson() ? event.text() : null);
    fields.put("payload_base64", row.isJson() ? null : Base64.getEncoder().encodeToString(event.body()));
    if (row.due() != null) {
      fields.put("available_at", row.due().timestamp("Z"));
      fields.put("delay_ms", row.due().at() == null ? row.due().delayMs() : null);
    }
    return fields;
  }
}
