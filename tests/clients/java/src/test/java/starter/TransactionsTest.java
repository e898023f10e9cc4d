package starter;

import static io.postrider.PostriderException.Reason.CONTENT_CONFLICT;
import static io.postrider.PostriderException.Reason.NO_TRANSACTION;
import static io.postrider.PostriderException.Reason.SELF_DEADLOCK;
import static io.postrider.PostriderException.Reason.TRANSACTION_ENDED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.annotation.Propagation.NESTED;
import static org.springframework.transaction.annotation.Propagation.NOT_SUPPORTED;
import static org.springframework.transaction.annotation.Propagation.REQUIRED;
import static org.springframework.transaction.annotation.Propagation.REQUIRES_NEW;
import static org.springframework.transaction.annotation.Propagation.SUPPORTS;

import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.Postrider;
import io.postrider.PostriderException;
import io.postrider.Receipt;
import io.postrider.Store;
import io.postrider.Work;
import io.postrider.spring.Inbox;
import io.postrider.spring.InboxTemplate;
import io.postrider.spring.Outbox;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.sql.Connection;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The outbox and the inbox in one application with JPA and Flyway. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsTest {
  private static final String JPA = "transactionManager";
  private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

  private final Database database = new Database();
  private final ApplicationContext beans = database.start(List.of(Managers.class, Listeners.class, Shop.class));
  private final Outbox outbox = beans.getBean(Outbox.class);
  private final InboxTemplate inbox = beans.getBean(InboxTemplate.class);
  private final Listeners listeners = beans.getBean(Listeners.class);
  private final JdbcTemplate jdbc = beans.getBean(JdbcTemplate.class);
  private final EntityManager entities =
      SharedEntityManagerCreator.createSharedEntityManager(beans.getBean(EntityManagerFactory.class));

  static class Managers {
    @Bean(defaultCandidate = false)
    JdbcTransactionManager jdbc(DataSource dataSource) {
      return new JdbcTransactionManager(dataSource);
    }

    @Bean(defaultCandidate = false)
    JdbcTransactionManager other(DataSource dataSource) {
      return new JdbcTransactionManager(new DelegatingDataSource(dataSource));
    }
  }

  static class Listeners {
    @Inbox("plain")
    @KafkaListener(id = "plain", topics = "a")
    void plain(Work<Exception> work) throws Exception {
      work.run();
    }

    @Inbox("transactional")
    @Transactional
    @KafkaListener(id = "transactional", topics = "a")
    void transactional(Work<Exception> work) throws Exception {
      work.run();
    }

    @Inbox("separate")
    @Transactional(propagation = REQUIRES_NEW)
    @KafkaListener(id = "separate", topics = "a")
    void separate(Work<Exception> work) throws Exception {
      work.run();
    }

    @Inbox(value = "invoices", renamedFrom = "first")
    @KafkaListener(id = "renamed", topics = "a")
    void renamed(Work<Exception> work) throws Exception {
      work.run();
    }

    @Inbox("elsewhere")
    @Transactional("other")
    @KafkaListener(id = "elsewhere", topics = "a")
    void elsewhere(Work<Exception> work) throws Exception {
      work.run();
    }

    @Inbox(value = "${consumer:debezium}", source = "#{'sh' + 'op'}", idHeader = "${header:ID}", ignoreContent = true)
    @KafkaListener(id = "debezium", topics = "a")
    void debezium(Work<Exception> work) throws Exception {
      work.run();
    }

    @TransactionalEventListener
    void afterCommit(Runnable work) {
      work.run();
    }
  }

  interface Listener {
    void call(Work<Exception> work) throws Exception;
  }

  record Paid(long orderId, LocalDate dueOn) {}

  @AfterAll
  void stop() {
    database.close();
  }

  @BeforeEach
  void empty() {
    List.of("outbox_deliveries", "outbox_events", "inbox_receipts", "account")
        .forEach(table -> jdbc.execute("DELETE FROM " + table));
    jdbc.execute("INSERT INTO account VALUES (1, 0, 0)");
  }

  private void in(String manager, Propagation propagation, Runnable work) {
    TransactionTemplate template = new TransactionTemplate(beans.getBean(manager, PlatformTransactionManager.class));
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(status -> work.run());
  }

  private void inAndFail(String manager, Propagation propagation, Runnable work) {
    assertThatThrownBy(() -> in(manager, propagation, () -> {
      work.run();
      throw new ArithmeticException();
    })).isInstanceOf(ArithmeticException.class);
  }

  private void emit(String type) {
    outbox.emit(NewEvent.of(type, null));
  }

  private List<String> types() {
    return database.column("SELECT type FROM outbox_events ORDER BY seq");
  }

  private void pay() {
    entities.find(Account.class, 1).balance++;
  }

  private long balance() {
    return jdbc.queryForObject("SELECT balance FROM account", Long.class);
  }

  private static void assertRefused(ThrowingCallable call, PostriderException.Reason reason, String advice) {
    assertThatThrownBy(call).hasMessageContaining(advice)
        .isInstanceOfSatisfying(PostriderException.class, error -> assertThat(error.reason()).isEqualTo(reason));
  }

  private static Event message(String id, String body) {
    return Event.ofMessage(id, Map.of("traceparent", TRACE), body.getBytes(UTF_8));
  }

  @Test
  void aWriteThatWouldWaitForItsOwnThreadIsRefusedAndBothTransactionsGoOn() {
    String timeout = Database.IS_POSTGRES ? "SHOW lock_timeout" : "SELECT @@innodb_lock_wait_timeout";
    List<Runnable> writes = List.of(() -> outbox.emit(NewEvent.of("outer", null).aggregate("order", 1)),
        () -> outbox.emitMany(List.of(NewEvent.of("outer", null), NewEvent.of("outer", null).aggregate("order", 2))),
        () -> outbox.emit(NewEvent.of("outer", null).idempotencyKey("suspended")),
        () -> outbox.enqueue(NewJob.of("outer", null).uniqueKey("a")));
    in(JPA, REQUIRED, () -> {
      writes.forEach(Runnable::run);
      in(JPA, NOT_SUPPORTED, () -> in("jdbc", REQUIRED, () -> in("jdbc", REQUIRES_NEW, () -> {
        writes.forEach(write -> assertRefused(write::run, SELF_DEADLOCK, "REQUIRES_NEW"));
        assertThat(jdbc.queryForList(timeout, String.class)).isEqualTo(database.column(timeout));
        outbox.emit(NewEvent.of("inner", null).aggregate("order", 3));
      })));
    });
    assertThat(types()).containsExactly("outer", "outer", "outer", "outer", "outer", "inner");
  }

  @Test
  void aNewTransactionMayWriteToAnAggregateThatItsCallerDoesNotHold() {
    Runnable write = () -> outbox.emit(NewEvent.of("inner", null).aggregate("order", 4));
    Runnable separately = () -> in(JPA, REQUIRES_NEW, write);
    NewEvent keyed = NewEvent.of("outer", null).aggregate("order", 4).idempotencyKey("repeated");
    in(JPA, REQUIRED, () -> {
      separately.run();
      outbox.emit(keyed);
      beans.publishEvent(separately); // It runs after the commit.
    });
    in(JPA, REQUIRED, () -> {
      outbox.emit(keyed); // A duplicate does not lock its aggregate.
      separately.run();
    });
    assertThat(types()).containsExactly("inner", "outer", "inner", "inner");
  }

  @Test
  void eventsAndJobsCommitAndRollBackWithTheEntities() {
    Runnable work = () -> {
      pay();
      outbox.emit(NewEvent.of("paid", new Paid(7, LocalDate.of(2031, 2, 3))).aggregate("account", 1));
      outbox.enqueue(NewJob.of("mail", "[1]"));
      outbox.emitMany(List.of(NewEvent.of("binary", new byte[] {65})));
      outbox.enqueueMany(List.of(NewJob.of("print", null)));
    };
    assertThat(outbox.record(() -> inAndFail(JPA, REQUIRED, work))).isEmpty();
    assertThat(outbox.record(() -> in(JPA, REQUIRED, work))).map(event -> event.type() + event.text())
        .containsExactly("paid{\"order_id\":7,\"due_on\":\"2031-02-03\"}", "mail[1]", "binaryA", "print{}");
    assertThat(balance()).isOne();
    inAndFail(JPA, REQUIRED, () -> assertThat(outbox.record(work::run)).hasSize(4));
  }

  @Test
  void aPayloadThatWouldNotArriveAsItWasSentIsRefusedAndLeavesTheTransactionUsable() {
    in(JPA, REQUIRED, () -> {
      for (Object payload : List.of("plain text", "{\"a\":1,}", "[1] 2", "\"\ud83d\"", "[".repeat(100_000),
          new byte[] {'"', -1, '"'})) {
        assertThatIllegalArgumentException().isThrownBy(() -> outbox.enqueue(NewJob.of("a", payload)));
      }
      outbox.emit(NewEvent.of("text", "plain text").contentType("text/plain"));
      outbox.emit(NewEvent.of("json", " {\"a\": [-1.5e3, true, null, \"\\u00e9\\n\"], \"b\": {}} "));
    });
    assertThat(types()).containsExactly("text", "json");
  }

  @Test
  void aBatchThatFailsLeavesNothingBehind() {
    NewEvent first = NewEvent.of("first", null).aggregate("account", 1).version(1);
    List<NewEvent> batch = new ArrayList<>(Collections.nCopies(600, NewEvent.of("filler", null)));
    batch.addAll(List.of(first, first));
    catchThrowable(() -> in("jdbc", REQUIRED,
        () -> assertThatThrownBy(() -> outbox.emitMany(batch)).isInstanceOf(DuplicateKeyException.class)));
    assertThat(types()).isEmpty();
  }

  @Test
  void aWriteThatWouldNotCommitWithTheDataIsRefused() {
    assertRefused(() -> emit("a"), NO_TRANSACTION, "@Transactional");
    assertRefused(() -> in(JPA, SUPPORTS, () -> emit("a")), NO_TRANSACTION, "@Transactional");
    assertRefused(() -> in(JPA, REQUIRED, () -> in(JPA, NOT_SUPPORTED, () -> emit("a"))), NO_TRANSACTION, "No trans");
    assertRefused(() -> in("other", REQUIRED, () -> {
      balance(); // This binds a connection of Postrider's data source to the other's transaction.
      outbox.enqueue(NewJob.of("a", null));
    }), NO_TRANSACTION, "data source");
    assertRefused(() -> in(JPA, REQUIRED, () -> in("other", REQUIRED, () -> emit("a"))), NO_TRANSACTION, "data source");
    TransactionTemplate readOnly = new TransactionTemplate(beans.getBean(JPA, PlatformTransactionManager.class));
    readOnly.setReadOnly(true);
    assertRefused(() -> readOnly.executeWithoutResult(status -> emit("a")), NO_TRANSACTION, "read-only");
    assertThat(types()).isEmpty();
  }

  @Test
  void aWriteAfterTheCommitNeedsANewTransaction() {
    for (String manager : List.of(JPA, "jdbc")) {
      List<Throwable> errors = new ArrayList<>();
      Runnable late = () -> {
        errors.add(catchThrowable(() -> emit("lost")));
        in(manager, REQUIRES_NEW, () -> emit("new"));
      };
      in(manager, REQUIRED, () -> {
        beans.publishEvent(late);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            emit("before");
          }

          @Override
          public void afterCommit() {
            late.run();
          }
        });
      });
      assertThat(errors).hasSize(2).allSatisfy(error -> assertThat(error).hasMessageContaining("already ended"));
    }
    assertThat(types()).containsExactly("before", "new", "new", "before", "new", "new");
  }

  @Test
  void aWriteFollowsNewTransactionsAndSavepoints() {
    inAndFail(JPA, REQUIRED, () -> {
      in(JPA, REQUIRES_NEW, () -> emit("separate"));
      emit("outer");
    });
    in("jdbc", REQUIRED, () -> {
      inAndFail("jdbc", NESTED, () -> emit("undone"));
      in("jdbc", NESTED, () -> emit("nested"));
      emit("kept");
    });
    assertThat(types()).containsExactly("separate", "nested", "kept");
  }

  @Test
  void anEntityIsLockedBeforeItsAggregate() throws Exception {
    NewEvent event = NewEvent.of("paid", null).aggregate("account", 1);
    List<CompletableFuture<Void>> rival = new ArrayList<>();
    in(JPA, REQUIRED, () -> {
      pay();
      outbox.emit(event);
      // Without the flush, the rival would lock the row, and then each would wait for the other.
      rival.add(CompletableFuture.runAsync(() -> in(JPA, REQUIRED, () -> {
        jdbc.update("UPDATE account SET balance = balance + 1");
        outbox.emit(event);
      })));
      assertThat(jdbc.queryForObject("SELECT balance FROM account", Long.class)).isOne();
    });
    rival.get(0).get();
    assertThat(balance()).isEqualTo(2);
  }

  @Test
  void theCallbacksOfAnEntityCanEmit() {
    in(JPA, REQUIRED, () -> {
      Account opened = new Account();
      opened.id = 2;
      opened.inOtherCallbacks = () -> emit("opened");
      entities.persist(opened);
    });
    in(JPA, REQUIRED, () -> {
      Account account = entities.find(Account.class, 2L);
      account.balance++;
      account.inOtherCallbacks = () -> emit("changing");
      account.afterUpdate = () -> emit("changed");
      emit("paid"); // It flushes.
    });
    assertThat(database.sql.update("DELETE FROM account WHERE id = 2 AND balance = 1 AND version = 1")).isOne();
    assertThat(types()).containsExactly("opened", "opened", "changing", "changed", "paid");
  }

  @Test
  void theTimeoutOfTheTransactionEndsAWriteThatWaits() throws Exception {
    NewEvent event = NewEvent.of("paid", null).aggregate("account", 1);
    TransactionTemplate limited = new TransactionTemplate(beans.getBean(JPA, PlatformTransactionManager.class));
    limited.setTimeout(2);
    List<Throwable> failures = new ArrayList<>();
    try (Connection rival = database.sql.getDataSource().getConnection()) {
      rival.setAutoCommit(false);
      new Postrider().emit(rival, event);
      // A pool may close the connection after a timeout, and the failed rollback then hides the write's error.
      catchThrowable(() -> limited.executeWithoutResult(status -> {
        status.setRollbackOnly();
        failures.add(catchThrowable(() -> outbox.emit(event)));
      }));
    }
    assertThat(failures.getFirst()).hasStackTraceContaining(switch (Database.SERVER.getScheme()) {
      case "postgresql" -> "canceling statement";
      case "mariadb" -> "max_statement_time";
      default -> "cancelled due to timeout";
    });
  }

  @Test
  void aStaleEntityFailsTheWriteAsItWouldFailTheCommit() {
    Throwable failure = catchThrowable(() -> in(JPA, REQUIRED, () -> {
      pay();
      database.sql.update("UPDATE account SET version = 5");
      emit("paid");
    }));
    if ("11.8".equals(System.getenv("POSTRIDER_TEST_MARIADB"))) {
      // The application's own statement keeps snapshot isolation, so the server refuses it first.
      assertThat(failure).hasMessageContaining("Record has changed since last read in table 'account'");
    } else {
      assertThat(failure).isInstanceOf(OptimisticLockingFailureException.class);
    }
  }

  @Test
  void theCurrentSpanComesBeforeTheTraceOfTheHandledMessage() throws Exception {
    List<String> spans = new ArrayList<>();
    List<Event> events = outbox.record(() -> inbox.once(Receipt.of("a", message("1", "{}")), () -> {
      emit("inherited");
      ScopedSpan span = beans.getBean(Tracer.class).startScopedSpan("test");
      spans.add("00-" + span.context().traceId() + "-" + span.context().spanId());
      emit("traced");
      span.end();
    }));
    assertThat(events.get(0).headers()).containsEntry("traceparent", TRACE);
    assertThat(events.get(1).headers().get("traceparent")).startsWith(spans.get(0));
  }

  @Test
  void aListenerTakesEffectOnceAndAnyExceptionRollsItBack() throws Exception {
    long expected = 0;
    for (Listener listener : List.<Listener>of(listeners::plain, listeners::transactional, listeners::separate)) {
      for (Exception failure : List.of(new IOException("checked"), new ArithmeticException("unchecked"))) {
        assertThatThrownBy(() -> inbox.deliver(message("1", "{}"), () -> listener.call(() -> {
          pay();
          emit("lost");
          throw failure;
        }))).hasStackTraceContaining(failure.toString());
      }
      for (int copy = 0; copy < 2; copy++) {
        inbox.deliver(message("1", "{}"), () -> listener.call(this::pay));
      }
      assertThat(balance()).isEqualTo(++expected);
    }
    assertThat(types()).isEmpty();
  }

  @Test
  void aListenerFailsIfItsTransactionCannotCommit() throws Exception {
    Event event = message("1", "{}");
    assertRefused(() -> inbox.deliver(event, () -> listeners.transactional(
        () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly())), TRANSACTION_ENDED, "rollback");
    assertRefused(() -> inbox.deliver(event, () -> listeners.plain(() -> inAndFail(JPA, REQUIRED, this::pay))),
        TRANSACTION_ENDED, "rollback-only");
    assertRefused(() -> inbox.deliver(event, () -> listeners.elsewhere(this::pay)), NO_TRANSACTION, "data source");
    for (String manager : List.of(JPA, "jdbc")) {
      assertRefused(() -> in(manager, REQUIRED, () -> catchThrowable(() -> inbox.once(Receipt.of("a", event), () -> {
        jdbc.update("UPDATE account SET balance = 1");
        throw new IOException();
      }))), TRANSACTION_ENDED, "rolled back");
    }
    assertThat(database.column("SELECT consumer FROM inbox_receipts")).isEmpty();
    assertThat(balance()).isZero();
  }

  @Test
  void aMessageThatCannotBeRecognizedIsRefused() throws Exception {
    assertThatThrownBy(() -> listeners.plain(this::pay)).hasMessageContaining("InboxTemplate.deliver");
    assertThatThrownBy(() -> inbox.deliver(message("0", "{}"), () -> listeners.plain(() -> listeners.plain(this::pay))))
        .hasMessageContaining("not called by its container");
    assertThatThrownBy(() -> inbox.deliver(message(null, "{}"), () -> listeners.plain(this::pay)))
        .hasMessageContaining("has no header postrider-id");
    inbox.deliver(message("1", "[1]"), () -> listeners.plain(this::pay));
    assertRefused(() -> inbox.deliver(message("1", "[2]"), () -> listeners.plain(this::pay)), CONTENT_CONFLICT,
        "different content");
    assertThat(balance()).isOne();
  }

  @Test
  void aRenamedListenerSharesTheReceiptsOfItsFirstName() throws Exception {
    inbox.once(Receipt.of("first", message("1", "{}")), this::pay);
    for (String id : List.of("1", "2")) {
      inbox.deliver(message(id, "{}"), () -> listeners.renamed(this::pay));
    }
    assertThat(inbox.once(Receipt.of("first", message("2", "{}")), this::pay)).isFalse();
    assertThat(balance()).isEqualTo(2);
  }

  @Test
  void aListenerResolvesItsPlaceholdersAndCanCompareOnlyIds() throws Exception {
    for (String body : List.of("{\"a\":1}", "{\"a\": 1}")) {
      Event copy = Event.ofMessage(null, Map.of("id", "7"), body.getBytes(UTF_8));
      inbox.deliver(copy, () -> listeners.debezium(this::pay));
    }
    assertThat(database.column("SELECT concat(consumer, source, message_id) FROM inbox_receipts"))
        .containsExactly("debeziumshop7");
    assertThat(balance()).isOne();
  }

  @Test
  void anErrorThatIsCaughtBetweenTheListenerAndTheCommitFailsTheMessage() throws Exception {
    // On MySQL, ROLLBACK has the effect of a deadlock.
    String statement = Database.IS_POSTGRES ? "SELECT 1 / 0" : "ROLLBACK";
    TransactionSynchronization careless = new TransactionSynchronization() {
      @Override
      public void beforeCommit(boolean readOnly) {
        catchThrowable(() -> jdbc.execute(statement));
      }
    };
    for (Listener listener : List.<Listener>of(listeners::plain, listeners::transactional)) {
      assertRefused(() -> inbox.deliver(message("1", "{}"), () -> listener.call(
          () -> TransactionSynchronizationManager.registerSynchronization(careless))), TRANSACTION_ENDED, "ignore");
      assertRefused(() -> inbox.deliver(message("1", "{}"), () -> listener.call(() -> {
        pay();
        entities.find(Account.class, 1).afterUpdate = () -> careless.beforeCommit(false);
      })), TRANSACTION_ENDED, "ignore");
    }
  }

  @Test
  void aTestCanFollowAnEventFromItsWriterToItsListener() {
    Shop shop = beans.getBean(Shop.class);
    Shop.OrderPlaced order = new Shop.OrderPlaced(1, 2500);
    // [record]
    List<Event> written = outbox.record(() -> shop.place(order));
    assertThat(written).extracting(Event::type).containsExactly("order.placed");

    inbox.deliver(written.get(0), () -> shop.bill(order));
    inbox.deliver(written.get(0), () -> shop.bill(order));  // a duplicate, which is skipped
    // [record]
    assertThat(balance()).isEqualTo(2500);
  }

  @Test
  void theJobOfAStoreWritesToItsTables() throws Exception {
    try (Connection connection = jdbc.getDataSource().getConnection()) {
      new Postrider().withPrefix("acme_").migrate(connection);
    }
    Map<String, String> headers = Map.of("Postrider-Job", "book", "Postrider-Queue", "default",
        "Postrider-Store-Name", "acme", "Postrider-Store-Prefix", "acme_");
    Receipt job = Receipt.ofRequest(headers::get,
        "{\"id\":\"1\",\"type\":\"book\",\"content_type\":\"text/plain\",\"headers\":{}}".getBytes(UTF_8));
    assertThat(inbox.once(job, () -> emit(Store.current().orElseThrow().name()))).isTrue();
    in("jdbc", REQUIRED, () -> assertThat(inbox.once(job, () -> emit("repeated"))).isFalse());
    assertThat(Store.current()).isEmpty();
    assertThat(types()).isEmpty();
    assertThat(database.column("SELECT type FROM acme_outbox_events")).containsExactly("acme");
  }

  @Test
  void aSavepointCanUndoOneMessageOfABatch() {
    in("jdbc", REQUIRED, () -> {
      inAndFail("jdbc", NESTED, () -> inbox.once(Receipt.of("a", message("1", "{}")), () -> emit("undone")));
      in("jdbc", NESTED, () -> inbox.once(Receipt.of("a", message("2", "{}")), () -> emit("kept")));
    });
    assertThat(types()).containsExactly("kept");
    assertThat(database.column("SELECT message_id FROM inbox_receipts")).containsExactly("2");
  }
}
