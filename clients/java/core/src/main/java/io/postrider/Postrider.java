package io.postrider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes events, jobs and receipts in a transaction that you have opened, on PostgreSQL, MySQL or MariaDB. It is
 * immutable, and all threads can share it.
 *
 * <p>A bad argument throws {@link IllegalArgumentException} before a statement is sent, so the transaction stays
 * usable. After an {@link SQLException}, roll back.
 */
public final class Postrider {
  private static final int MAX_BYTES = 64 << 20;
  private static final int MAX_BATCH_ROWS = 100_000;

  private final String schema;
  private final String prefix;
  private final Function<Object, String> serializer;
  private final Consumer<Map<String, String>> tracing;

  public Postrider() {
    this("", "", payload -> {
      throw new IllegalArgumentException("Postrider cannot serialize a " + payload.getClass().getName()
          + ". Pass JSON as a String, or call withSerializer.");
    }, headers -> {});
  }

  private Postrider(String schema, String prefix, Function<Object, String> serializer,
      Consumer<Map<String, String>> tracing) {
    Checks.tableNames(schema, prefix);
    this.schema = schema;
    this.prefix = prefix;
    this.serializer = serializer;
    this.tracing = tracing;
  }

  /** Names PostgreSQL's schema of the tables. By default, the connection's search path finds them. */
  public Postrider withSchema(String name) {
    return new Postrider(name, prefix, serializer, tracing);
  }

  public Postrider withPrefix(String name) {
    return new Postrider(schema, name, serializer, tracing);
  }

  /** The function returns a payload's JSON, as Jackson's {@code writeValueAsString} and Gson's {@code toJson} do. */
  public Postrider withSerializer(Function<Object, String> toJson) {
    return new Postrider(schema, prefix, toJson, tracing);
  }

  /** The function adds the current trace context to the headers of whatever is written. */
  public Postrider withTracing(Consumer<Map<String, String>> inject) {
    return new Postrider(schema, prefix, serializer, inject);
  }

  /** Writes an event, and returns its id. It waits for open transactions that have written to the same aggregate. */
  public String emit(Connection transaction, NewEvent given) throws SQLException {
    Event event = eventOf(given);
    // The trace context is not part of the key's hash, because a repeated request has another one.
    return new EventWriter(join(transaction))
        .write(new EventWriter.Row(traced(event), given.version, given.due), IdempotencyKey.of(given, event));
  }

  /** Writes up to 100,000 events with up to 64 MiB in order, all or none. None may have an idempotency key. */
  public List<String> emitMany(Connection transaction, List<NewEvent> events) throws SQLException {
    List<EventWriter.Row> rows = batch(events, this::eventOf).stream()
        .map(each -> new EventWriter.Row(each.getValue(), each.getKey().version, each.getKey().due)).toList();
    EventWriter writer = new EventWriter(join(transaction));
    if (!rows.isEmpty()) {
      writer.writeMany(rows);
    }
    return rows.stream().map(row -> row.event().id()).toList();
  }

  /** Writes a job, which needs no route and no relay. */
  public Enqueued enqueue(Connection transaction, NewJob given) throws SQLException {
    Event event = eventOf(given);
    JobWriter.Row job = new JobWriter.Row(inheriting(given, event), given.options());
    return new JobWriter(join(transaction)).write(job, IdempotencyKey.of(given, event));
  }

  /** Writes jobs in order, with the rules and limits of {@link #emitMany}. */
  public List<Enqueued> enqueueMany(Connection transaction, List<NewJob> jobs) throws SQLException {
    List<JobWriter.Row> rows = batch(jobs, this::eventOf).stream()
        .map(each -> new JobWriter.Row(each.getValue(), each.getKey().options())).toList();
    JobWriter writer = new JobWriter(join(transaction));
    return rows.isEmpty() ? List.of() : writer.writeMany(rows);
  }

  /**
   * Stores the receipt and runs the handler, or returns false for a duplicate. Commit afterwards, and only then
   * acknowledge the message. If this throws, roll back. What the handler writes inherits the event's trace context.
   * If the receipt has a store, the handler {@linkplain Store#run runs in it}, and another store's tables are refused.
   */
  public <E extends Throwable> boolean once(Connection transaction, Receipt receipt, Work<E> handler)
      throws SQLException, E {
    Store outer = enterStoreOf(receipt);
    try {
      Sql sql = join(transaction);
      if (receipt.store().isPresent()) {
        receipt.store().get().compareName(sql);
      }
      return new Receipts(sql).once(receipt, handler);
    } finally {
      Store.enter(outer);
    }
  }

  /**
   * Throws unless the transaction still has this receipt. Call it last if other code runs between {@link #once} and the
   * commit: a database error that such code catches can roll everything back, and the commit still reports success.
   */
  public void requireReceipt(Connection transaction, Receipt receipt) {
    SQLException cause = null;
    Store outer = enterStoreOf(receipt);
    try {
      if (new Receipts(join(transaction)).exists(receipt)) {
        return;
      }
    } catch (SQLException error) {
      cause = error;
    } finally {
      Store.enter(outer);
    }
    throw new PostriderException(PostriderException.Reason.TRANSACTION_ENDED, "The transaction has failed or was rolled"
        + " back after the handler, so the message has not been processed. Do not ignore database errors.", cause);
  }

  /** Creates the tables or brings them up to date. It commits, so give it a connection without unfinished work. */
  public void migrate(Connection connection) throws SQLException {
    new Migrator(on(connection)).migrate();
  }

  /** Returns the statements that {@link #migrate} would run, for a migration tool of your own. */
  public List<String> missingStatements(Connection connection) throws SQLException {
    return new Migrator(on(connection)).missingStatements();
  }

  /** Returns the position of the newest event or job that the connection sees. It is meant for tests. */
  public long position(Connection connection) throws SQLException {
    return on(connection).query(row -> row.getLong(1), "SELECT max(seq) FROM @outbox_events")
        .get(0);
  }

  /** Returns the events and jobs after a {@link #position}, in order. It is meant for tests. */
  public List<Event> writtenAfter(Connection connection, long position) throws SQLException {
    Sql sql = on(connection);
    // A MySQL driver may decode a string in the connection's character set.
    String strings = Stream.of("type", "aggregate_type", "aggregate_id", "content_type", "headers")
        .map(column -> sql.pick(column, "CAST(" + column + " AS BINARY)")).collect(Collectors.joining(", "));
    return sql.query(row -> new Event(row.getString(1), utf8(row, 2), utf8(row, 3), utf8(row, 4), utf8(row, 5),
        Json.strings(Json.read(Objects.requireNonNullElse(utf8(row, 6), "{}"))),
        row.getBytes(7) != null ? row.getBytes(7) : Objects.requireNonNullElse(row.getBytes(8), new byte[0])),
        "SELECT id, " + strings + ", payload, payload_bytes FROM @outbox_events WHERE seq > ? ORDER BY seq", position);
  }

  /** Checks an event or a job, and returns it as it would be written. It is meant for tests. */
  public Event preview(NewRow<?> row) {
    return inheriting(row, checked(row));
  }

  /** Does the same with the rules of a batch. */
  public <T extends NewRow<T>> List<Event> previewMany(List<T> rows) {
    return batch(rows, this::checked).stream().map(Map.Entry::getValue).toList();
  }

  /** Returns whether the connection's database is PostgreSQL, MySQL or MariaDB. */
  public static boolean supports(Connection connection) throws SQLException {
    return Sql.databaseOf(connection.getMetaData()) != null;
  }

  private static String utf8(ResultSet row, int column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  private Event checked(NewRow<?> row) {
    if (row instanceof NewJob job) {
      job.options();
      return eventOf(job);
    }
    return eventOf((NewEvent) row);
  }

  private Sql join(Connection transaction) throws SQLException {
    if (transaction.getAutoCommit()) {
      throw new PostriderException(PostriderException.Reason.NO_TRANSACTION, "The connection is in auto-commit mode,"
          + " so this write would not commit together with your data. Begin a transaction first.");
    }
    return on(transaction);
  }

  private Sql on(Connection connection) throws SQLException {
    Store store = Store.current().filter(current -> current.fits(schema, prefix)).orElse(null);
    return store == null ? new Sql(connection, schema, prefix) : new Sql(connection, store.schema(), store.prefix());
  }

  private static Store enterStoreOf(Receipt receipt) {
    return Store.enter(receipt.store().or(Store::current).orElse(null));
  }

  private Event eventOf(NewEvent given) {
    Checks.require(given.version == null || given.aggregateType != null, "A version needs an aggregate.");
    String contentType = given.contentType != null ? given.contentType
        : given.payload instanceof byte[] ? "application/octet-stream" : Event.JSON;
    return new Event(given.id == null ? Ids.next() : given.id.toString(), given.name, given.aggregateType,
        given.aggregateId, contentType, given.headers, bodyOf(given.payload, contentType));
  }

  private Event eventOf(NewJob given) {
    return new Event(Ids.next(), given.name, null, null, Event.JSON, given.headers, bodyOf(given.payload, Event.JSON));
  }

  private byte[] bodyOf(Object payload, String contentType) {
    boolean isJson = contentType.equals(Event.JSON);
    byte[] body;
    if (payload instanceof byte[] bytes) {
      Checks.require(!isJson || Arrays.equals(bytes, bodyOf(new String(bytes, UTF_8), contentType)),
          "A payload of the type application/json must be UTF-8.");
      body = bytes;
    } else {
      String text = payload == null ? "{}" : payload instanceof String given ? given : serializer.apply(payload);
      Checks.require(Checks.isUnicode(text), "The payload has half of a surrogate pair, which UTF-8 cannot store.");
      if (isJson && payload instanceof String) {
        requireJson(text);
      }
      body = text.getBytes(UTF_8);
    }
    Checks.require(body.length <= MAX_BYTES, "A payload can have at most 64 MiB.");
    return body;
  }

  private static void requireJson(String text) {
    try {
      Json.read(text);
    } catch (IllegalArgumentException error) {
      throw new IllegalArgumentException("A payload that is a String or a byte[] is sent as it is, so it must be JSON"
          + " unless an event has another content type. " + error.getMessage(), error);
    }
  }

  private <T extends NewRow<T>> List<Map.Entry<T, Event>> batch(List<T> rows, Function<T, Event> eventOf) {
    List<Map.Entry<T, Event>> batch = new ArrayList<>();
    long bytes = 0;
    for (T row : rows) {
      try {
        Checks.require(row.idempotencyKey == null, "A batch cannot have an idempotency key. Write that row alone.");
        Event event = inheriting(row, eventOf.apply(row));
        bytes += event.size();
        Checks.require(batch.size() < MAX_BATCH_ROWS && bytes <= MAX_BYTES,
            "A batch can have up to 100,000 rows and 64 MiB, so split it.");
        batch.add(Map.entry(row, event));
      } catch (IllegalArgumentException error) {
        throw new IllegalArgumentException("At index " + batch.size() + ": " + error.getMessage(), error);
      }
    }
    return batch;
  }

  /** A job also inherits the aggregate of the event being handled, so that {@code postrider erase} finds it. */
  private Event inheriting(NewRow<?> row, Event event) {
    Event traced = traced(event);
    Event cause = Receipts.cause();
    if (cause == null || !(row instanceof NewJob)) {
      return traced;
    }
    Map<String, String> headers = new LinkedHashMap<>(traced.headers());
    headers.computeIfAbsent("postrider-cause", name -> cause.aggregateType() == null
        ? cause.headers().get(name) : cause.aggregateType() + "/" + cause.aggregateId());
    return traced.withHeaders(headers);
  }

  /** The caller's own trace context comes first, then the current one, and then that of the event being handled. */
  private Event traced(Event event) {
    if (event.headers().containsKey("traceparent")) {
      return Checks.headers(event);
    }
    Map<String, String> headers = new LinkedHashMap<>();
    tracing.accept(headers);
    Event cause = Receipts.cause();
    if (cause != null && !headers.containsKey("traceparent")) {
      List.of("traceparent", "tracestate").forEach(name -> headers.put(name, cause.headers().get(name)));
    }
    headers.values().removeIf(Objects::isNull);
    headers.putAll(event.headers());
    return Checks.headers(event.withHeaders(headers));
  }
}
