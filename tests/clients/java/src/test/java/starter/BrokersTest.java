package starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.Receipt;
import io.postrider.spring.Inbox;
import io.postrider.spring.InboxTemplate;
import io.postrider.spring.Outbox;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.transaction.RabbitTransactionManager;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;

/** Listeners under the inbox, behind the real relay and real brokers. */
class BrokersTest {
  private static final URI KAFKA = URI.create(System.getenv("JAVA_TEST_KAFKA"));
  private static final URI RABBIT = URI.create(System.getenv("JAVA_TEST_RABBITMQ"));
  /** Spring Kafka's own error handler would give up after ten. */
  private static final int FAILURES = 11;
  private static final String OPEN_DELIVERIES = "SELECT id FROM outbox_deliveries WHERE status <> 'completed'";
  private static final List<String> CONTAINER_TRANSACTIONS = List.of("separate", "ofRabbit", "joined");
  private static final Map<String, Integer> CALLS = new ConcurrentHashMap<>();
  private static final List<String> SEEN = new CopyOnWriteArrayList<>();

  private final Database database = new Database();
  private ConfigurableApplicationContext beans;
  @TempDir
  private Path folder;

  static class Listeners {
    private final JdbcTemplate jdbc;

    Listeners(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @Inbox("kafka")
    @KafkaListener(groupId = "${place}", topics = "${place}")
    void onKafka(String body) throws IOException {
      handle("kafka", body);
    }

    @Inbox("rabbit")
    @RabbitListener(queues = "${place}")
    void onRabbit(byte[] body) throws IOException {
      handle("rabbit", new String(body, UTF_8));
    }

    private void handle(String broker, String body) throws IOException {
      jdbc.update("INSERT INTO effects (broker, body) VALUES (?, ?)", broker, body);
      if (CALLS.merge(broker + body, 1, Integer::sum) <= FAILURES && body.contains("flaky")) {
        throw new IOException("The handler fails on purpose");
      } else if (body.contains("poison")) {
        throw new AmqpRejectAndDontRequeueException("The handler rejects it on purpose");
      }
    }
  }

  static class OwnKafkaSettings {
    @Bean
    DefaultErrorHandler errors() {
      return new DefaultErrorHandler((record, error) -> SEEN.add("dead " + record.value()), new FixedBackOff(0, 1));
    }

    @Bean
    RecordInterceptor<Object, Object> interceptor() {
      return (record, consumer) -> SEEN.add("intercepted") ? record : null;
    }
  }

  /** The three ways in which a RabbitMQ container may have a transaction manager. Each second call fails. */
  static class InContainerTransactions {
    private final JdbcTemplate jdbc;

    InContainerTransactions(JdbcTemplate jdbc, ConfigurableListableBeanFactory beans, ConnectionFactory rabbit,
        PlatformTransactionManager manager) {
      this.jdbc = jdbc;
      for (String name : CONTAINER_TRANSACTIONS) {
        SimpleRabbitListenerContainerFactory factory = new SimpleRabbitListenerContainerFactory();
        factory.setConnectionFactory(rabbit);
        factory.setChannelTransacted(true);
        factory.setTransactionManager(name.equals("ofRabbit") ? new RabbitTransactionManager(rabbit) : manager);
        if (name.equals("joined")) {
          factory.setErrorHandler(error -> {}); // The broker delivers the message again.
        }
        beans.registerSingleton(name, factory);
        new RabbitAdmin(rabbit).declareQueue(new Queue(name));
      }
    }

    @Inbox("separate")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @RabbitListener(queues = "separate", containerFactory = "separate")
    void separate(String body) {
      handle("separate", body);
    }

    @Inbox("ofRabbit")
    @Transactional
    @RabbitListener(queues = "ofRabbit", containerFactory = "ofRabbit")
    void ofRabbit(String body) {
      handle("ofRabbit", body);
    }

    @Inbox("joined")
    @RabbitListener(queues = "joined", containerFactory = "joined")
    void joined(String body) {
      handle("joined", body);
    }

    private void handle(String name, String body) {
      jdbc.update("INSERT INTO effects (broker, body) VALUES (?, ?)", name, body);
      if (CALLS.merge(name, 1, Integer::sum) % 2 == 0) {
        throw new IllegalStateException("The handler fails on purpose");
      }
    }
  }

  @AfterEach
  void stop() {
    beans.getBean(RabbitListenerEndpointRegistry.class).stop();
    beans.getBean(AmqpAdmin.class).deleteQueue(database.name);
    CONTAINER_TRANSACTIONS.forEach(beans.getBean(AmqpAdmin.class)::deleteQueue);
    database.close();
    CALLS.clear();
  }

  private void start(Class<?>... sources) throws IOException {
    database.sql.execute("CREATE TABLE effects (id serial PRIMARY KEY, broker text, body text)");
    beans = database.start(List.of(sources), Database.WITHOUT_JPA, "spring.flyway.enabled=false",
        "place=" + database.name, "spring.kafka.bootstrap-servers=" + KAFKA.getAuthority(),
        "spring.rabbitmq.addresses=" + RABBIT.getAuthority(), "logging.level.root=error");
    beans.getBean(AmqpAdmin.class).declareQueue(new Queue(database.name));
    Files.writeString(folder.resolve("postrider.toml"), """
        [[routes]]
        name = "kafka"
        to = "%s"
        kafka.topic = "%s"
        [[routes]]
        name = "rabbit"
        to = "%s"
        amqp.routing_key = "%2$s"
        """.formatted(KAFKA, database.name, RABBIT));
  }

  private List<Event> emit(String... names) {
    Outbox outbox = beans.getBean(Outbox.class);
    return outbox.record(() -> beans.getBean(TransactionTemplate.class).execute(status -> outbox.emitMany(
        List.of(names).stream().map(name -> NewEvent.of("a", List.of(name)).aggregate("order", "é")).toList())));
  }

  private void relay() throws Exception {
    for (int passes = 0; passes == 0 || !database.column(OPEN_DELIVERIES).isEmpty(); passes++) {
      assertThat(passes).as("passes of the relay, while Kafka creates the topic").isLessThan(60);
      Thread.sleep(Math.min(passes, 1) * 1000L);
      database.postrider("relay", "--config", folder.resolve("postrider.toml").toString());
    }
  }

  private void listenUntil(String last) throws InterruptedException {
    // The containers' own interface differs between the versions of Spring AMQP.
    List<Lifecycle> containers = new ArrayList<>();
    containers.addAll(beans.getBean(KafkaListenerEndpointRegistry.class).getListenerContainers());
    containers.addAll(beans.getBean(RabbitListenerEndpointRegistry.class).getListenerContainers());
    containers.forEach(Lifecycle::start);
    Database.await(() -> effects("kafka").contains(last) && effects("rabbit").contains(last));
  }

  private List<String> effects(String broker) {
    return beans.getBean(JdbcTemplate.class)
        .queryForList("SELECT body FROM effects WHERE broker = ? ORDER BY id", String.class, broker).stream()
        .map(body -> body.replaceAll("\\W", "")).toList();
  }

  @Test
  void eachEventTakesEffectOnceAndInOrderThroughFailuresAndCopies() throws Exception {
    start(Listeners.class);
    List<Event> events = emit("first", "flaky", "third");
    relay();
    database.sql.update("DELETE FROM outbox_deliveries");
    database.sql.update("DELETE FROM outbox_events");
    for (Event event : events) { // The same events again, as after a crash of the relay.
      database.postrider("emit", "--type=a", "--aggregate=order/é", "--id=" + event.id(), "--payload=" + event.text());
    }
    emit("last");
    relay();
    listenUntil("last");
    for (String broker : List.of("kafka", "rabbit")) {
      assertThat(effects(broker)).containsExactly("first", "flaky", "third", "last");
      assertThat(CALLS).containsEntry(broker + "[\"flaky\"]", FAILURES + 1).containsEntry(broker + "[\"first\"]", 1);
      // The receipt has the content hash of the event as it was written.
      assertThat(beans.getBean(InboxTemplate.class).once(Receipt.of(broker, events.get(0)), () -> {})).isFalse();
    }
  }

  @Test
  void theAcceptedTransactionsOfAContainerOutlastFailures() throws Exception {
    start(InContainerTransactions.class);
    for (String queue : CONTAINER_TRANSACTIONS) {
      for (String id : List.of("a", "a", "b", "c")) {
        beans.getBean(RabbitTemplate.class).send(queue,
            MessageBuilder.withBody(id.getBytes(UTF_8)).setContentType("text/plain").setMessageId(id).build());
      }
      Database.await(() -> effects(queue).size() >= 3);
      assertThat(effects(queue)).containsExactlyInAnyOrder("a", "b", "c");
    }
  }

  @Test
  void theApplicationsOwnErrorHandlingApplies() throws Exception {
    start(Listeners.class, OwnKafkaSettings.class);
    emit("poison", "last");
    relay();
    listenUntil("last");
    assertThat(database.column("SELECT body FROM effects")).hasSize(2);
    assertThat(SEEN).contains("intercepted", "dead [\"poison\"]");
  }
}
