package io.postrider;

import static io.postrider.PostriderException.Reason.CONFIGURATION;
import static io.postrider.PostriderException.Reason.SCHEMA_OUTDATED;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** Runs statements on one connection. An @ after a space stands for the tables' schema and prefix. */
final class Sql {
  private static final String HIDDEN_TABLES = "The search path has two sets of Postrider tables";
  /** Postrider's functions say this of a job's option that their schema does not have. */
  private static final String UNKNOWN_OPTION = "There is no option ";
  private static final Pattern LOCKING =
      Pattern.compile("INSERT|UPDATE|DELETE|SELECT.* (FOR UPDATE|LOCK IN SHARE MODE)$", Pattern.DOTALL);
  /** The versions that need no comment. A proxy in front of MariaDB names an older one. */
  private static final Pattern REAL_MYSQL = Pattern.compile("8\\.0\\.(2[3-9]|[3-9]\\d)|8\\.[1-9]|9\\.");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\?");
  private static final int MAX_CHUNK_ROWS = 500;
  private static final int MAX_CHUNK_BYTES = 1 << 20;

  interface Reader<T> {
    T read(ResultSet row) throws SQLException;
  }

  interface Step<T> {
    T run() throws SQLException;
  }

  final Connection connection;
  final String schema;
  final String prefix;
  /** One of postgres, mysql and mariadb. */
  final String database;
  final boolean isPostgres;
  /** The first version that runs the comment before a statement that writes or locks, or 0 if it needs none. */
  private final int commentVersion;
  private int savepoints;

  Sql(Connection connection, String schema, String prefix) throws SQLException {
    this.connection = connection;
    this.schema = schema;
    this.prefix = prefix;
    DatabaseMetaData server = connection.getMetaData();
    database = databaseOf(server);
    if (database == null) {
      throw new PostriderException(CONFIGURATION, "Postrider's Java client needs PostgreSQL, MySQL or MariaDB, but the"
          + " database is " + server.getDatabaseProductName() + ". A Spring test can keep its events and jobs in memory"
          + " with @Import(RecordingOutbox.class).");
    }
    isPostgres = database.equals("postgres");
    commentVersion = isPostgres ? 0 : commentVersionOf(server.getDatabaseProductVersion());
    if (!isPostgres && !schema.isEmpty()) {
      throw new PostriderException(CONFIGURATION, "Only PostgreSQL has a schema for Postrider. Use a prefix instead.");
    }
  }

  /** Returns the first version of the server's series that has snapshot isolation. See docs/internals/writing.md. */
  private static int commentVersionOf(String announced) {
    String version = announced.replace("5.5.5-", "");
    if (REAL_MYSQL.matcher(version).lookingAt()) {
      return 0;
    }
    return version.startsWith("10.11.") ? 101108 : version.startsWith("11.4.") ? 110402 : 110501;
  }

  /**
   * Keeps MariaDB from rolling back the transaction if our statement locks a row that is newer than its snapshot.
   * MariaDB's driver sends a timeout in a SET STATEMENT of its own, which this one replaces, so it repeats the timeout.
   */
  private String snapshotIsolationOff() throws SQLException {
    try (Statement sample = connection.createStatement()) { // Spring and pools give every new statement its timeout.
      int seconds = sample.getQueryTimeout();
      return "/*M!" + commentVersion + " SET STATEMENT innodb_snapshot_isolation=0"
          + (seconds > 0 ? ", max_statement_time=" + seconds : "") + " FOR */ ";
    }
  }

  /** Returns null for a database that is not supported. */
  static String databaseOf(DatabaseMetaData server) throws SQLException {
    return switch (server.getDatabaseProductName()) {
      case "PostgreSQL" -> "postgres";
      // Both drivers connect to both servers.
      case "MySQL", "MariaDB" -> server.getDatabaseProductVersion().contains("MariaDB") ? "mariadb" : "mysql";
      default -> null;
    };
  }

  String pick(String postgres, String mysql) {
    return isPostgres ? postgres : mysql;
  }

  /** Returns a placeholder whose value PostgreSQL converts to this type. */
  String cast(String type) {
    return pick("CAST(? AS " + type + ")", "?");
  }

  /** Returns the expression for a time, which may be null, and adds the value of its placeholder. */
  String time(Due due, List<Object> values) {
    if (due == null || due.at() != null) {
      values.add(due == null ? null : due.timestamp(pick("Z", "")));
      return cast("timestamptz");
    }
    values.add(due.delayMs() * 1000);
    return pick("clock_timestamp() + ? * interval '1 microsecond'", "utc_timestamp(6) + INTERVAL ? MICROSECOND");
  }

  int update(String text, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(expand(text, values))) {
      return bind(statement, values).executeUpdate();
    } catch (SQLException error) {
      throw explained(error);
    }
  }

  <T> List<T> query(Reader<T> reader, String text, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(expand(text, values));
        ResultSet rows = bind(statement, values).executeQuery()) {
      List<T> found = new ArrayList<>();
      while (rows.next()) {
        found.add(reader.read(rows));
      }
      return found;
    } catch (SQLException error) {
      throw explained(error);
    }
  }

  List<String> strings(String text, Object... values) throws SQLException {
    return query(row -> row.getString(1), text, values);
  }

  /** Runs a statement exactly as it is, without preparing it. */
  void execute(String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(text);
    }
  }

  /**
   * Waits for an open transaction that has inserted the same key. Unlike ON DUPLICATE KEY UPDATE, IGNORE counts the
   * same whether a MySQL driver asks for found rows or for changed rows.
   */
  boolean insertIfAbsent(String target, Object... values) throws SQLException {
    return update(pick("INSERT INTO @" + target + " ON CONFLICT DO NOTHING", "INSERT IGNORE INTO @" + target),
        values) == 1;
  }

  /** Reads the row that has prevented an insert. On MySQL it may be newer than the transaction's snapshot. */
  <T> T latest(Reader<T> reader, String text, Object... values) throws SQLException {
    List<T> rows = query(reader, text + pick("", " LOCK IN SHARE MODE"), values);
    if (rows.isEmpty()) {
      throw new SQLException("A row of Postrider disappeared while it was in use. Roll back and repeat.", "40001");
    }
    return rows.get(0);
  }

  /** Undoes the step's statements if it fails or returns null. MySQL itself undoes only the failed one. */
  <T> T atomically(Step<T> step) throws SQLException {
    String savepoint = "SAVEPOINT postrider_write_" + ++savepoints;
    execute(savepoint);
    T result;
    try {
      result = step.run();
    } catch (SQLException | RuntimeException | Error error) {
      try {
        execute("ROLLBACK TO " + savepoint);
      } catch (SQLException afterDeadlock) {
        error.addSuppressed(afterDeadlock);
      }
      throw error;
    } finally {
      savepoints--;
    }
    if (result == null) {
      execute("ROLLBACK TO " + savepoint);
    } else if (isPostgres) { // On MySQL, the next savepoint at this depth replaces it.
      execute("RELEASE " + savepoint);
    }
    return result;
  }

  /**
   * Returns the WHERE clause of a statement that adds work on PostgreSQL. Without a schema, it fails the statement if
   * the search path has a tenant's copy of the tables before those in public, where relays look by default.
   */
  String mayAddWork() {
    String events = prefix + "outbox_events";
    return !schema.isEmpty() ? " WHERE true" : " WHERE CASE WHEN NOT 'public' = ANY (current_schemas(false)) THEN true"
        + " WHEN to_regclass('" + events + "') <> to_regclass('public." + events + "')"
        + " THEN current_setting('" + HIDDEN_TABLES + "') = '' ELSE true END";
  }

  /** Locks rows of MySQL's outbox_aggregates in one order, so that two calls do not deadlock. */
  void lockAggregates(List<String> names) throws SQLException {
    for (List<String> hashes : chunks(names.stream().map(Sql::lockHash).distinct().sorted().toList(), hash -> 0)) {
      update("INSERT INTO @outbox_aggregates (aggregate_hash) VALUES " + repeated("(unhex(?))", hashes.size())
          + " ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash", hashes.toArray());
    }
  }

  static String lockHash(String name) {
    return HexFormat.of().formatHex(Event.sha256().digest(name.getBytes(UTF_8)), 0, 16);
  }

  /** Divides rows among statements that stay well within MySQL's max_allowed_packet. */
  static <T> List<List<T>> chunks(List<T> rows, ToLongFunction<T> size) {
    List<List<T>> chunks = new ArrayList<>();
    long bytes = 0;
    for (T row : rows) {
      bytes += size.applyAsLong(row);
      if (chunks.isEmpty() || chunks.get(chunks.size() - 1).size() == MAX_CHUNK_ROWS || bytes > MAX_CHUNK_BYTES) {
        chunks.add(new ArrayList<>());
        bytes = size.applyAsLong(row);
      }
      chunks.get(chunks.size() - 1).add(row);
    }
    return chunks;
  }

  static String repeated(String item, int count) {
    return String.join(", ", Collections.nCopies(count, item));
  }

  static String headersOf(Event event) {
    return event.headers().isEmpty() ? null : Json.write(event.headers());
  }

  private String expand(String text, Object[] values) throws SQLException {
    Iterator<Object> value = Arrays.asList(values).iterator();
    String statement = Arrays.stream(values).noneMatch(this::needsHex) ? text
        : PLACEHOLDER.matcher(text).replaceAll(found -> needsHex(value.next()) ? "unhex(?)" : "?");
    if (commentVersion != 0 && LOCKING.matcher(statement).lookingAt()) {
      statement = snapshotIsolationOff() + statement;
    }
    return statement.replace(" @", schema.isEmpty() ? " " + prefix : " \"" + schema + "\"." + prefix);
  }

  /**
   * A MySQL driver writes ? for what the connection's character set lacks. Bytes would not help, because the server
   * reads them in that character set if it has prepared the statement.
   */
  private boolean needsHex(Object value) {
    return !isPostgres && value instanceof String text && text.chars().anyMatch(c -> c > 0x7f);
  }

  private PreparedStatement bind(PreparedStatement statement, Object[] values) throws SQLException {
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      statement.setObject(i + 1, needsHex(value) ? HexFormat.of().formatHex(value.toString().getBytes(UTF_8)) : value);
    }
    return statement;
  }

  /** Takes one of the lists of {@link ErrorCodes}. */
  static boolean hasCode(SQLException error, Set<String> codes) {
    return codes.contains(String.valueOf(error.getSQLState())) || codes.contains(String.valueOf(error.getErrorCode()));
  }

  private static SQLException explained(SQLException error) {
    String message = String.valueOf(error.getMessage());
    if (message.contains('"' + HIDDEN_TABLES + '"')) {
      throw new PostriderException(CONFIGURATION, "This write could go where no relay or worker looks. Give Postrider"
          + " their schema, such as public.", error);
    } else if (hasCode(error, ErrorCodes.MISSING_OBJECT) || message.contains(UNKNOWN_OPTION)) {
      throw new PostriderException(SCHEMA_OUTDATED, "The database lacks the schema that this Postrider client needs."
          + " Run `postrider migrate`, and check the schema and the prefix.", error);
    }
    return error;
  }
}
