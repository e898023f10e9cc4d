package io.postrider;

import static io.postrider.PostriderException.Reason.CONFIGURATION;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies the steps of {@code postrider migrate}, under the program's lock and with its limits on waiting. */
final class Migrator {
  private static final String VERSION = "0.8.0";
  private static final System.Logger LOG = System.getLogger(Migrator.class.getName());
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String NODE = "concat(@@hostname,':',@@port)";
  private static final String USER_ON_NODE = "concat_ws('/', @@hostname, @@port, current_user(), '')";
  private static final Pattern TABLE =
      Pattern.compile("CREATE TABLE (?:IF NOT EXISTS )?(?:\"<schema>\"\\.)?<prefix>(\\w+)");
  private static final Pattern VIEW =
      Pattern.compile("CREATE (?:VIEW|TRIGGER) (?:IF NOT EXISTS )?(?:\"<schema>\"\\.)?<prefix>outbox(?:_insert)?\\s");

  /** A missing step. Its statements for MySQL can be repeated, so a run that was interrupted just starts it again. */
  private record Step(int number, List<String> statements) {
    /** Logs the step, and returns its statements. */
    List<String> begin() {
      LOG.log(System.Logger.Level.INFO, "Applying step {0,number,000} of Postrider''s schema.", number);
      return statements;
    }
  }

  private final Sql sql;
  private final String database;
  private final List<List<String>> steps;
  private final long started = System.nanoTime();

  Migrator(Sql sql) throws SQLException {
    this.sql = sql;
    // A proxy greets with a version of its own, and may answer a plain SELECT version() itself.
    database = sql.isPostgres ? "postgres"
        : sql.strings("SELECT (version())").get(0).contains("MariaDB") ? "mariadb" : "mysql";
    try (InputStream file = Migrator.class.getResourceAsStream("schema/" + database + ".json")) {
      steps = ((List<?>) Json.read(new String(file.readAllBytes(), UTF_8))).stream()
          .map(step -> ((List<?>) step).stream().map(String.class::cast).toList()).toList();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  void migrate() throws SQLException {
    boolean wasAutoCommit = sql.connection.getAutoCommit();
    // MySQL commits each statement. PostgreSQL gets a transaction for each step.
    sql.connection.setAutoCommit(!sql.isPostgres);
    try {
      if (sql.isPostgres) {
        migratePostgres();
      } else {
        migrateMysql();
      }
    } finally {
      sql.connection.setAutoCommit(wasAutoCommit);
    }
  }

  private void migratePostgres() throws SQLException {
    for (boolean isDone = false; !isDone;) {
      try {
        // An older snapshot would lack the steps that another instance has applied while this one waited.
        sql.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT pg_advisory_xact_lock(1349743989, 1);"
            + " SET LOCAL lock_timeout = '2s'");
        List<Step> missing = missingSteps();
        isDone = missing.isEmpty();
        for (String statement : isDone ? List.<String>of() : missing.get(0).begin()) {
          sql.execute(statement);
        }
        sql.connection.commit();
      } catch (SQLException error) {
        sql.connection.rollback();
        letWritersThrough(error);
      } catch (RuntimeException error) {
        sql.connection.rollback();
        throw error;
      }
    }
  }

  private void migrateMysql() throws SQLException {
    String subject = "concat(database(), '" + sql.prefix + "')";
    String lock = "concat('postrider_', left("
        + (database.equals("mariadb") ? "md5(" + subject + ")" : "sha2(" + subject + ", 256)") + ", 32))";
    String lockTimeout = sql.strings("SELECT (@@lock_wait_timeout)").get(0);
    boolean isLocked = lockSession(lock);
    try {
      sql.execute("SET lock_wait_timeout = 2");
      List<Step> missing = missingSteps();
      if (!missing.isEmpty() && (!isLocked || hasOtherPrimaries())) {
        migrateOnOneNode(isLocked ? NODE : "concat(" + USER_ON_NODE + ", connection_id())");
      } else {
        applyOnMysql(missing);
      }
    } finally {
      sql.execute("SET lock_wait_timeout = " + lockTimeout);
      if (isLocked) {
        sql.execute("DO release_lock(" + lock + ")");
      }
    }
  }

  /** Returns false if the server forbids named locks, as Percona XtraDB Cluster does. */
  private boolean lockSession(String lock) throws SQLException {
    try {
      if ("1".equals(sql.strings("SELECT get_lock(" + lock + ", " + TIMEOUT.toSeconds() + ")").get(0))) {
        return true;
      }
    } catch (SQLException error) {
      if (String.valueOf(error.getMessage()).contains("GET_LOCK")) {
        return false;
      }
      throw error;
    }
    throw new SQLException("Another migration of this database is running, or the URL names no database.");
  }

  private boolean hasOtherPrimaries() throws SQLException {
    return !sql.strings("SHOW GLOBAL VARIABLES WHERE (variable_name = 'wsrep_on' AND value = 'ON')"
        + " OR (variable_name = 'group_replication_single_primary_mode' AND value = 'OFF')").isEmpty();
  }

  /** Other nodes do not see the session's lock, and the same CREATE TRIGGER on two of them hangs a Galera cluster. */
  private void migrateOnOneNode(String holder) throws SQLException {
    String table = sql.prefix + "postrider_migration_lock";
    executeOnMysql("CREATE TABLE IF NOT EXISTS " + table
        + " (id INT NOT NULL, node VARBINARY(300) NOT NULL, PRIMARY KEY (id)) ENGINE = InnoDB");
    while (!lockNode(table, holder)) {
      if (mustGiveUp()) {
        throw new SQLException("Another migration runs on the node that " + table + " names. If it has died, migrate"
            + " through that node, or delete the row.");
      }
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
    try {
      applyOnMysql(missingSteps());
    } finally {
      executeOnMysql("DELETE FROM " + table + " WHERE node = " + holder);
    }
  }

  /** A row is left from a crash if it names this node, whose lock the caller holds, or a session that has ended. */
  private boolean lockNode(String table, String holder) throws SQLException {
    try {
      sql.execute("DELETE FROM " + table + " WHERE instr(node, " + USER_ON_NODE + ") = 1 AND"
          + " CAST(substring_index(node, '/', -1) AS UNSIGNED) NOT IN (SELECT id FROM information_schema.processlist)");
      sql.execute("INSERT IGNORE INTO " + table + " (id, node) VALUES (1, " + holder + ")");
      return !sql.strings("SELECT id FROM " + table + " WHERE node = " + holder).isEmpty();
    } catch (SQLException error) {
      if (Sql.hasCode(error, ErrorCodes.CONFLICT)) {
        return false;
      }
      throw error;
    }
  }

  private boolean mustGiveUp() {
    return System.nanoTime() - started > TIMEOUT.toNanos() || Thread.currentThread().isInterrupted();
  }

  private void applyOnMysql(List<Step> missing) throws SQLException {
    for (Step step : missing) {
      for (String statement : step.begin()) {
        executeOnMysql(statement);
      }
    }
  }

  private void executeOnMysql(String statement) throws SQLException {
    while (true) {
      try {
        sql.execute(statement);
        return;
      } catch (SQLException error) {
        letWritersThrough(error);
      }
    }
  }

  /** A statement that waits for a table's lock makes writers wait behind it, so it gives up soon and is repeated. */
  private void letWritersThrough(SQLException error) throws SQLException {
    boolean isLocked = Sql.hasCode(error, ErrorCodes.LOCK_TIMEOUT);
    if (!isLocked || mustGiveUp()) {
      throw new SQLException("Postrider's migration has failed, and the next one continues it. " + error.getMessage(),
          error.getSQLState(), error.getErrorCode(), error);
    }
    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
  }

  List<String> missingStatements() throws SQLException {
    List<Step> missing = missingSteps();
    // PostgreSQL keeps the last query open until another one takes its unnamed portal, and does not alter its table
    // meanwhile. A caller that sets a fetch size, as Liquibase 4.31 does, uses only named portals.
    sql.strings("SELECT 1");
    return missing.stream().flatMap(step -> step.begin().stream()).toList();
  }

  private List<Step> missingSteps() throws SQLException {
    String schema = schema();
    List<String> present = sql.strings(sql.pick(
        "SELECT relname FROM pg_class JOIN pg_namespace AS n ON n.oid = relnamespace WHERE nspname = ?",
        "SELECT table_name FROM information_schema.tables WHERE table_schema = ?"), schema);
    String records = sql.prefix + "postrider_schema";
    String table = sql.pick("\"" + schema + "\".", "") + records;
    List<String> applied = present.contains(records) ? sql.strings("SELECT abs(number) FROM " + table) : List.of();
    if (!applied.isEmpty()) {
      checkVersion(sql.strings("SELECT name FROM " + table + " WHERE number > " + steps.size()));
    } else if (sql.isPostgres || !present.contains(records)) {
      // On MySQL, an empty table of records means that the first step has passed this check and was interrupted.
      checkFirstMigration(present);
    }
    boolean hasOwnOutbox = present.contains(sql.prefix + "outbox");
    List<Step> missing = new ArrayList<>();
    for (int number = 1; number <= steps.size(); number++) {
      if (!applied.contains(Integer.toString(number))) {
        missing.add(new Step(number, steps.get(number - 1).stream()
            .filter(text -> !(hasOwnOutbox && VIEW.matcher(text).lookingAt()))
            .map(text -> text.replace("<prefix>", sql.prefix).replace("<schema>", schema)).toList()));
      }
    }
    return missing;
  }

  /** Takes the names of the recorded steps that this client does not know. Each ends with its oldest version. */
  private static void checkVersion(List<String> names) {
    String needed = VERSION;
    for (String name : names) {
      String oldest = name.contains(" >=") ? name.split(" >=", 2)[1] : "of a newer version";
      needed = Arrays.compare(partsOf(oldest), partsOf(needed)) > 0 ? oldest : needed;
    }
    if (!needed.equals(VERSION)) {
      throw new PostriderException(CONFIGURATION, "The database's schema needs at least Postrider " + needed
          + ", and this client is " + VERSION + ". Upgrade the client.");
    }
  }

  private static int[] partsOf(String version) {
    return Arrays.stream(version.split("\\."))
        .mapToInt(part -> part.matches("\\d{1,9}") ? Integer.parseInt(part) : Integer.MAX_VALUE).toArray();
  }

  /** Returns the schema in which a write would find the tables, or in which they are to be created. */
  private String schema() throws SQLException {
    String schema = !sql.schema.isEmpty() ? sql.schema : sql.strings(sql.pick("SELECT coalesce((SELECT nspname FROM"
        + " pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace WHERE c.oid = to_regclass('" + sql.prefix
        + "postrider_schema')), current_schema(), 'public')", "SELECT database()")).get(0);
    if (sql.isPostgres && schema.chars().anyMatch(c -> "\"'$\\@".indexOf(c) >= 0)) {
      throw new PostriderException(CONFIGURATION, "The name of the current schema has a quote, a backslash, a $ or an"
          + " @. Give Postrider a schema of its own.");
    }
    return schema;
  }

  private void checkFirstMigration(List<String> present) throws SQLException {
    for (String statement : steps.stream().flatMap(List::stream).toList()) {
      Matcher table = TABLE.matcher(statement);
      if (table.find() && !table.group(1).equals("postrider_schema")
          && present.contains(sql.prefix + table.group(1))) {
        throw new PostriderException(CONFIGURATION, "The table " + sql.prefix + table.group(1) + " exists, but this"
            + " user sees no recorded migration of Postrider. If the table is yours, give Postrider a prefix."
            + " Otherwise run `postrider migrate` as the tables' owner.");
      }
    }
    // Services with a role and a schema each do not mean each other's tables.
    String mayBeMeant = "SELECT schemaname || '.' || tablename FROM pg_tables, pg_settings WHERE name = 'search_path'"
        + " AND CASE current_schema() WHEN current_user THEN schemaname = current_user"
        + " ELSE has_schema_privilege(schemaname, 'USAGE') END AND tablename";
    List<String> others = !(sql.schema + sql.prefix).isEmpty() ? List.of() : sql.strings(sql.pick(mayBeMeant,
        "SELECT table_name FROM information_schema.tables WHERE table_schema = database() AND table_name")
        + " LIKE '%postrider_schema'");
    String records = sql.prefix + "postrider_schema";
    if (sql.isPostgres && sql.schema.isEmpty() && !sql.prefix.isEmpty()) {
      others = sql.strings(mayBeMeant + " = ? AND source NOT IN ('client', 'user', 'database user')", records);
    }
    // On another primary of a cluster, an instance may have created this very set since `present` was read.
    if (!others.isEmpty() && !present.contains(records) && !others.contains(records)) {
      throw new PostriderException(CONFIGURATION, "This database already has Postrider's tables, such as "
          + others.get(0) + ", and no relay would read a second set. Give the client their schema and prefix. For a"
          + " second set, name its schema or its prefix.");
    }
  }
}
