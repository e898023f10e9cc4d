package starter;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.postrider.spring.Inbox;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.AbstractRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.transaction.RabbitTransactionManager;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerConfigUtils;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;

/** An application does not start with a listener that could lose a message under the inbox. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RefusedListenersTest {
  private final Database database = new Database();

  static class OnKafka {
    @Inbox("a")
    @KafkaListener(id = "a", topics = "a")
    void on(String text) {}
  }

  @KafkaListener(id = "b", topics = "a")
  static class OnKafkaByType {
    @Inbox("a")
    @KafkaHandler
    void on(String text) {}

    @Inbox("a")
    @KafkaHandler
    void on(Integer number) {}
  }

  static class OnRabbit {
    @Inbox("a")
    @RabbitListener(queues = "a")
    void on(List<String> texts) {}
  }

  static class Unnamed {
    @Inbox("${missing}")
    @KafkaListener(id = "a", topics = "a")
    void on(String text) {}
  }

  static class OwnRegistry {
    @Bean(KafkaListenerConfigUtils.KAFKA_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME)
    KafkaListenerEndpointRegistry registry() {
      return new KafkaListenerEndpointRegistry();
    }
  }

  static class NoListener {
    @Inbox("a")
    void on(String text) {}
  }

  static class Hidden {
    @Inbox("a")
    @KafkaListener(id = "a", topics = "a")
    private void on(String text) {}
  }

  static class Later {
    @Inbox("a")
    @KafkaListener(id = "a", topics = "a")
    CompletableFuture<Void> on(String text) {
      return new CompletableFuture<>();
    }
  }

  static class OnAnotherThread {
    @Async
    @Inbox("a")
    @KafkaListener(id = "a", topics = "a")
    void on(String text) {}
  }

  static class InTwoGroups {
    @Inbox("a")
    @KafkaListener(id = "a", topics = "a")
    @KafkaListener(id = "b", topics = "a")
    void on(String text) {}
  }

  @Transactional(readOnly = true)
  static class ReadOnly extends OnKafka {
    @Override
    void on(String text) {}
  }

  /** Each instance is in a group of its own, and has that name in the inbox unless a property says otherwise. */
  @Scope("prototype")
  public static class Regional {
    private final String group = UUID.randomUUID().toString();

    public String getGroup() {
      return group;
    }

    @Inbox("#{${shared:false} ? 'a' : __listener.group}")
    @KafkaListener(groupId = "#{__listener.group}", topics = "a")
    void on(String text) {}
  }

  static class Regions {
    Regions(Regional north, Regional south) {}
  }

  /** Gives the database's transaction manager to the container factories of both brokers. */
  static class ContainerTransactions {
    ContainerTransactions(PlatformTransactionManager manager, ConcurrentKafkaListenerContainerFactory<?, ?> kafka,
        AbstractRabbitListenerContainerFactory<?> rabbit) {
      new DirectFieldAccessor(kafka.getContainerProperties()).setPropertyValue("transactionManager", manager);
      rabbit.setTransactionManager(manager);
    }
  }

  static class RabbitTransactions {
    RabbitTransactions(ConnectionFactory connections, AbstractRabbitListenerContainerFactory<?> rabbit) {
      rabbit.setTransactionManager(new RabbitTransactionManager(connections));
    }
  }

  @AfterAll
  void stop() {
    database.close();
  }

  private void assertRefused(String message, String property, Class<?>... beans) {
    assertThatThrownBy(() -> database.start(List.of(beans), Database.WITHOUT_JPA, "spring.flyway.enabled=false",
        "postrider.migrate=false", "logging.level.root=off", property)).hasStackTraceContaining(message);
  }

  @Test
  void aMethodThatTheInboxCannotEncloseIsRefused() {
    assertRefused("use InboxTemplate", "a=b", NoListener.class);
    assertRefused("private, final or static", "a=b", Hidden.class);
    assertRefused("returns void", "a=b", Later.class);
    assertRefused("not @Async", "a=b", OnAnotherThread.class);
    assertRefused("give each its own name", "a=b", OnKafka.class, OnRabbit.class);
    assertRefused("give each its own name", "missing=a", Unnamed.class, OnRabbit.class);
    assertRefused("${missing}", "a=b", Unnamed.class);
    assertRefused("cannot get the messages", "a=b", OnKafka.class, OwnRegistry.class);
    assertRefused("read-only", "a=b", ReadOnly.class);
    assertRefused("in only one of them", "a=b", InTwoGroups.class);
    assertRefused("in only one of them", "shared=true", Regional.class, Regions.class);
    database.start(List.of(OnKafkaByType.class, Regional.class, Regions.class), Database.WITHOUT_JPA);
  }

  @Test
  void aContainersTransactionThatWouldHangOrLoseIsRefused() {
    String message = "its container's transaction";
    assertRefused(message, "a=b", OnKafka.class, ContainerTransactions.class);
    assertRefused(message, "a=b", OnRabbit.class, RabbitTransactions.class);
    for (String property : List.of("type=simple", "type=direct", "simple.retry.enabled=true")) {
      assertRefused(message, "spring.rabbitmq.listener." + property, OnRabbit.class, ContainerTransactions.class);
    }
  }

  @Test
  void aContainerThatCouldAcknowledgeBeforeTheCommitIsRefused() {
    assertRefused("cannot take batches", "spring.kafka.listener.type=batch", OnKafka.class);
    assertRefused("manual ack mode", "spring.kafka.listener.ack-mode=manual_immediate", OnKafkaByType.class);
    assertRefused("async-acks", "spring.kafka.listener.async-acks=true", OnKafka.class);
    assertRefused("enable.auto.commit", "spring.kafka.consumer.enable-auto-commit=true", OnKafka.class);
    assertRefused("Kafka transaction", "spring.kafka.producer.transaction-id-prefix=a", OnKafka.class);
    assertRefused("mode AUTO", "spring.rabbitmq.listener.simple.acknowledge-mode=none", OnRabbit.class);
    assertRefused("cannot take batches", "spring.rabbitmq.listener.simple.consumer-batch-enabled=true", OnRabbit.class);
  }
}
