package starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static starter.Database.IS_POSTGRES;
import static starter.Database.WITHOUT_JPA;

import io.postrider.NewEvent;
import io.postrider.Postrider;
import io.postrider.spring.Outbox;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** The migrations in the jar give the tables that the program would create. */
class MigrationsTest {
  private static final String NO_FLYWAY = "spring.flyway.enabled=false";
  private static final String NOT_AT_START = "postrider.migrate=false";

  private final Database database = new Database();

  @AfterEach
  void stop() {
    database.close();
  }

  private ApplicationContext start(String... properties) {
    return database.start(List.of(), (String.join(" ", properties) + " " + WITHOUT_JPA).strip().split(" "));
  }

  private void assertWorks(ApplicationContext beans, String... names) throws Exception {
    String id = beans.getBean(TransactionTemplate.class)
        .execute(status -> beans.getBean(Outbox.class).emit(NewEvent.of("a", null).aggregate("order", 1)));
    String options = " " + String.join(" ", names);
    assertThat(database.postrider(("migrate" + options).strip().split(" "))).containsIgnoringCase("up to date");
    assertThat(database.postrider(("relay --to=stdout:" + options).strip().split(" "))).contains(id);
  }

  private Void migrate() throws Exception {
    try (Connection connection = database.sql.getDataSource().getConnection()) {
      new Postrider().migrate(connection);
      assertThat(connection.getAutoCommit()).isTrue();
    }
    return null;
  }

  @Test
  void flywayAtItsDefaultsCreatesTheTablesAndKeepsItsHistoryToItself() throws Exception {
    assertWorks(start("spring.datasource.hikari.maximum-pool-size=2"));
    assertThat(database.column("SELECT script FROM flyway_schema_history")).containsExactly("V1__accounts.sql");
    assertWorks(start());
  }

  @Test
  void theStepsRunWithTheLoginOfTheMigrationTool() throws Exception {
    String user = IS_POSTGRES ? database.name : database.name + "@'127.0.0.1'";
    database.sql.execute("CREATE USER " + user);
    try {
      if (!IS_POSTGRES) {
        database.sql.execute("GRANT SELECT ON " + database.name + ".* TO " + user);
      }
      String weak = "spring.datasource.username=" + database.name;
      assertThatThrownBy(() -> start(weak, NO_FLYWAY)).hasStackTraceContaining(NOT_AT_START);
      start(weak, "spring.flyway.user=" + Database.SERVER.getUserInfo());
      database.postrider("migrate", "--down-to=0", "--yes");
      database.postrider("migrate", "--to-step=18");
      database.sql.execute("DROP TABLE account");
      start(weak, NO_FLYWAY, "spring.liquibase.enabled=true", "spring.liquibase.user=" + Database.SERVER.getUserInfo(),
          "spring.liquibase.change-log=db/migration/V1__accounts.sql");
      assertThat(database.postrider("migrate")).containsIgnoringCase("up to date");
    } finally {
      database.sql.execute("DROP USER " + user);
    }
  }

  @Test
  void liquibaseAtItsDefaultsCreatesTheTablesAndUpgradesThem() throws Exception {
    String[] properties = {NO_FLYWAY, NOT_AT_START, "spring.liquibase.enabled=true"};
    assertWorks(start(properties));
    database.postrider("migrate", "--down-to=0", "--yes");
    database.postrider("migrate", "--to-step=13");
    assertWorks(start(properties));
  }

  @Test
  void aToolWithAFetchSizeUpgradesTheLastReleaseInOneTransaction() throws Exception {
    database.postrider("migrate", "--to-step=28");
    try (Connection connection = database.sql.getDataSource().getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.setFetchSize(1000);
      statement.setEscapeProcessing(false);
      for (String text : new Postrider().missingStatements(connection)) {
        statement.execute(text);
      }
      connection.commit();
    }
    assertThat(database.postrider("migrate")).containsIgnoringCase("up to date");
  }

  @Test
  void liquibaseTakesAPrefix() throws Exception {
    assertWorks(start(NO_FLYWAY, NOT_AT_START, "spring.liquibase.enabled=true", "postrider.prefix=pr_",
        "spring.liquibase.parameters.postrider.prefix=pr_"), "--prefix=pr_");
  }

  @Test
  void anApplicationThatForgetsItsSchemaOrPrefixCreatesNoSecondSet() throws Exception {
    String name = IS_POSTGRES ? "schema=box" : "prefix=pr_";
    assertWorks(start(NO_FLYWAY, "postrider." + name), "--" + name);
    assertThatThrownBy(() -> start(NO_FLYWAY)).hasStackTraceContaining("no relay would read a second set");
    if (IS_POSTGRES) {
      database.postrider("migrate", "--schema=box", "--prefix=pr_");
      assertThatThrownBy(() -> start(NO_FLYWAY, "postrider.prefix=pr_")).hasStackTraceContaining("box.pr_");
    }
  }

  @Test
  void instancesThatStartTogetherUpgradeOnceAndLetWritersThrough() throws Exception {
    database.postrider("migrate", "--to-step=7");
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<Void>> instances;
    try (Connection slow = database.sql.getDataSource().getConnection()) {
      slow.setAutoCommit(false);
      slow.createStatement().execute("INSERT INTO outbox_events (type) VALUES ('slow')");
      slow.createStatement().execute("DELETE FROM outbox_deliveries");
      instances = Collections.<Callable<Void>>nCopies(3, this::migrate).stream().map(threads::submit).toList();
      Database.await(() -> !database.column(IS_POSTGRES
          ? "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'relation'"
          : "SELECT id FROM information_schema.processlist WHERE db = database() AND state LIKE '%metadata lock'")
          .isEmpty());
      database.sql.execute("INSERT INTO outbox_events (type) VALUES ('passing')");
      database.sql.execute("DELETE FROM outbox_deliveries WHERE id = '0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c21'");
      slow.commit();
    }
    for (Future<Void> instance : instances) {
      instance.get();
    }
    threads.shutdown();
    assertThat(database.postrider("migrate")).containsIgnoringCase("up to date");
    assertThat(database.postrider("relay", "--to=stdout:")).contains("slow", "passing");
  }

  @Test
  void eachStepIsLoggedAndLaterStepsAreJudgedByTheirVersion() throws Exception {
    PrintStream console = System.out;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setOut(new PrintStream(log));
    try {
      start(NO_FLYWAY, "logging.level.io.postrider=info");
    } finally {
      System.setOut(console);
    }
    assertThat(log.toString()).contains("Applying step 001 of Postrider's schema", "Applying step 023");
    database.sql.execute("INSERT INTO postrider_schema (number, name) VALUES (997, 'a >=0.4.0')");
    assertWorks(start(NO_FLYWAY));
    database.sql.execute("INSERT INTO postrider_schema (number, name) VALUES (998, 'b >=9.10.0'), (999, 'c >=9.9.0')");
    assertThatThrownBy(() -> start(NO_FLYWAY)).hasStackTraceContaining("needs at least Postrider 9.10.0");
  }

  @Test
  void stepsThatWereInterruptedOnMysqlAreFinished() throws Exception {
    assumeFalse(IS_POSTGRES, "There, a step is one transaction.");
    migrate();
    database.sql.execute("DELETE FROM postrider_schema");
    database.sql.execute("DROP TABLE outbox_targets");
    database.sql.execute("DROP INDEX inbox_messages_due_idx ON inbox_messages");
    assertWorks(start(NO_FLYWAY));
    assertThat(database.column("SELECT id FROM inbox_messages FORCE INDEX (inbox_messages_due_idx)"
        + " CROSS JOIN outbox_targets")).isEmpty();
  }

  @Test
  void flywayMigratesAfterTheProgramWithABaselineOfZero() throws Exception {
    database.postrider("migrate");
    assertWorks(start(NOT_AT_START, "spring.flyway.baseline-on-migrate=true", "spring.flyway.baseline-version=0"));
    assertThat(database.column("SELECT script FROM flyway_schema_history")).contains("V1__accounts.sql");
  }

  @Test
  void theApplicationsOwnTablesAreLeftAlone() throws Exception {
    database.sql.execute("CREATE TABLE outbox (mine int)");
    database.sql.execute("CREATE TABLE outbox_keys (mine int)");
    assertThatThrownBy(this::migrate).hasMessageContaining("outbox_keys exists");
    database.sql.execute("DROP TABLE outbox_keys");
    assertWorks(start(NO_FLYWAY));
    assertThat(database.column("SELECT mine FROM outbox")).isEmpty();
  }
}
