package starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.spring.InboxTemplate;
import io.postrider.spring.Outbox;
import io.postrider.spring.PostriderAutoConfiguration;
import io.postrider.spring.RecordingOutbox;
import java.util.List;
import javax.sql.DataSource;
import liquibase.integration.spring.SpringLiquibase;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The starter in the contexts of an application's existing tests, which have H2 or no database. */
class WithoutServerTest {
  private static final NewEvent EVENT = NewEvent.of("placed", new Shop.OrderPlaced(7, 100));

  @ImportAutoConfiguration(PostriderAutoConfiguration.class)
  static class Starter {}

  @Import(RecordingOutbox.class)
  static class Recording {}

  static class OnH2 {
    @Bean
    DataSource first() {
      return new DriverManagerDataSource("jdbc:h2:mem:");
    }

    @Bean
    JdbcTransactionManager manager(DataSource first) {
      return new JdbcTransactionManager(first);
    }
  }

  static class SecondDataSource {
    @Bean
    DataSource second() {
      return new DriverManagerDataSource("jdbc:h2:mem:");
    }
  }

  static class IncludedChangelog {
    @Bean
    SpringLiquibase liquibase(DataSource dataSource) {
      SpringLiquibase liquibase = new SpringLiquibase();
      liquibase.setAnalyticsEnabled(false);
      liquibase.setDataSource(dataSource);
      liquibase.setChangeLog("classpath:db/changelog/db.changelog-master.yaml");
      return liquibase;
    }
  }

  private static ConfigurableApplicationContext start(String property, Class<?>... sources) {
    return new SpringApplication(sources).run("--" + property);
  }

  private static TransactionTemplate transaction(ConfigurableApplicationContext beans) {
    return new TransactionTemplate(beans.getBean(JdbcTransactionManager.class));
  }

  @Test
  void withoutOneDataSourceTheContextStartsAndHasNoOutbox() {
    for (var beans : List.of(start("a=b", Starter.class), start("postrider.data-source=first", Starter.class),
        start("a=b", Starter.class, OnH2.class, SecondDataSource.class))) {
      try (beans) {
        assertThat(beans.getBeansOfType(Outbox.class)).isEmpty();
        assertThat(beans.getBeanProvider(InboxTemplate.class).getIfAvailable()).isNull();
      }
    }
    assertThatThrownBy(() -> start("postrider.data-source=typo", Starter.class, OnH2.class))
        .hasStackTraceContaining("typo");
    assertThatThrownBy(() -> start("a=b", Starter.class, RefusedListenersTest.OnKafka.class))
        .hasStackTraceContaining("@Inbox cannot store its receipts");
  }

  @Test
  void onH2TheContextStartsAndAWriteFails() {
    try (var beans = start("a=b", Starter.class, OnH2.class, IncludedChangelog.class)) {
      assertThatThrownBy(() -> transaction(beans).execute(status -> beans.getBean(Outbox.class).emit(EVENT)))
          .hasMessageContainingAll("H2", "@Import(RecordingOutbox.class)");
    }
  }

  @Test
  void aRecordingOutboxFollowsTransactionsWithAndWithoutTheAutoConfiguration() {
    for (var beans : List.of(start("a=b", Starter.class, OnH2.class, Recording.class),
        start("a=b", OnH2.class, Recording.class))) {
      try (beans) {
        Outbox outbox = beans.getBean(Outbox.class);
        assertThatThrownBy(() -> outbox.emit(EVENT)).hasMessageContaining("No transaction is open");
        transaction(beans).executeWithoutResult(status -> {
          assertThat(outbox.record(() -> outbox.emit(EVENT))).hasSize(1);
          status.setRollbackOnly();
        });
        transaction(beans).executeWithoutResult(status -> {
          outbox.emitMany(List.of(EVENT));
          Object savepoint = status.createSavepoint();
          outbox.enqueue(NewJob.of("undone", null));
          status.rollbackToSavepoint(savepoint);
          outbox.enqueueMany(List.of(NewJob.of("mail", null)));
        });
        assertThat(beans.getBean(RecordingOutbox.class).written()).map(Event::type).containsExactly("placed", "mail");
      }
    }
  }

  @Test
  void aRecordingOutboxChecksItsArgumentsAndNeedsNoDataSource() {
    try (var beans = start("a=b", Starter.class, Recording.class)) {
      for (RecordingOutbox outbox : List.of(new RecordingOutbox(), beans.getBean(RecordingOutbox.class))) {
        String id = outbox.emit(EVENT);
        assertThatIllegalArgumentException().isThrownBy(() -> outbox.enqueue(NewJob.of("mail", null).replace()));
        assertThatIllegalArgumentException().isThrownBy(() -> outbox.emitMany(List.of(EVENT, NewEvent.of("a", "{"))));
        assertThat(outbox.written()).map(event -> event.id() + event.text())
            .containsExactly(id + "{\"customerId\":7,\"cents\":100}");
        outbox.clear();
        assertThat(outbox.written()).isEmpty();
      }
    }
  }
}
