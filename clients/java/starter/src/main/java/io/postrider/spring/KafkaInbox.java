package io.postrider.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.ConsumerConfig.AUTO_OFFSET_RESET_CONFIG;
import static org.apache.kafka.clients.consumer.ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG;

import io.postrider.Event;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.kafka.config.KafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.ContainerProperties.AckMode;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.util.Assert;
import org.springframework.util.backoff.ExponentialBackOff;

/** Takes the place of Spring's registry, to check and prepare the containers of listeners that have {@link Inbox}. */
@SuppressWarnings("unchecked")
final class KafkaInbox extends KafkaListenerEndpointRegistry {
  /** In these modes, the container commits an offset only after the listener has returned. */
  private static final Set<AckMode> SAFE_ACK_MODES =
      Set.of(AckMode.RECORD, AckMode.BATCH, AckMode.TIME, AckMode.COUNT, AckMode.COUNT_TIME);

  @Override
  protected MessageListenerContainer createListenerContainer(KafkaListenerEndpoint endpoint,
      KafkaListenerContainerFactory<?> factory) {
    MessageListenerContainer container = super.createListenerContainer(endpoint, factory);
    if (endpoint instanceof MethodKafkaListenerEndpoint<?, ?> listener
        && InboxListeners.takeOver(InboxListeners.Broker.KAFKA, listener.getBean(), listener.getMethod(),
            endpoint.getMainListenerId() == null ? "the group " + container.getGroupId() : null)) {
      String where = "@Inbox on the listener for " + endpoint.getTopics();
      Assert.state(container instanceof ConcurrentMessageListenerContainer, where + " needs a consumer group.");
      prepare((AbstractMessageListenerContainer<Object, Object>) container, where);
    }
    return container;
  }

  private void prepare(AbstractMessageListenerContainer<Object, Object> container, String where) {
    ContainerProperties settings = container.getContainerProperties();
    DirectFieldAccessor fields = new DirectFieldAccessor(container); // Spring Kafka 3 has no public getters for them.
    Map<String, Object> configured = ((ConsumerFactory<?, ?>) fields.getPropertyValue("consumerFactory"))
        .getConfigurationProperties();
    Properties own = new Properties(); // The factory's containers share the original.
    Properties given = settings.getKafkaConsumerProperties();
    given.stringPropertyNames().forEach(name -> own.put(name, given.getProperty(name)));
    own.putAll(given);

    Assert.state(!(settings.getMessageListener() instanceof BatchMessageListener),
        where + " cannot take batches. Call InboxTemplate.once for each record instead, and give that container an"
        + " error handler with a dead letter topic, because Spring's default skips a batch that keeps failing.");
    Object autoCommit = own.getOrDefault(ENABLE_AUTO_COMMIT_CONFIG, configured.get(ENABLE_AUTO_COMMIT_CONFIG));
    Assert.state(SAFE_ACK_MODES.contains(settings.getAckMode()) && !settings.isAsyncAcks()
        && (autoCommit == null || autoCommit.toString().trim().equalsIgnoreCase("false")),
        where + " needs an offset that is committed after the database. Do not use a manual ack mode, async-acks or"
        + " enable.auto.commit.");
    Assert.state(settings.getKafkaAwareTransactionManager() == null,
        where + " cannot run in a Kafka transaction. Give it a container factory without a transaction manager, and"
        + " emit events instead of sending records.");
    DirectFieldAccessor deprecated = new DirectFieldAccessor(settings);
    Assert.state(!deprecated.isReadableProperty("transactionManager")
        || deprecated.getPropertyValue("transactionManager") == null,
        where + " cannot run in its container's transaction, because Spring skips a record after ten rollbacks. Give it"
        + " a container factory without a transaction manager. The inbox begins the transaction itself.");

    // By default, a new group would miss what was sent before it first joined.
    if (!configured.containsKey(AUTO_OFFSET_RESET_CONFIG)) {
      own.putIfAbsent(AUTO_OFFSET_RESET_CONFIG, "earliest");
      settings.setKafkaConsumerProperties(own);
    }
    if (container.getCommonErrorHandler() == null) {
      container.setCommonErrorHandler(retryingWithoutLimit());
    }
    var others = (RecordInterceptor<Object, Object>) fields.getPropertyValue("recordInterceptor");
    container.setRecordInterceptor(
        others == null ? new Capture() : new CompositeRecordInterceptor<>(others, new Capture()));
  }

  /** Spring's default skips a record after ten immediate tries, so an outage of the database would lose messages. */
  private DefaultErrorHandler retryingWithoutLimit() {
    ExponentialBackOff delays = new ExponentialBackOff(100, 2);
    delays.setMaxInterval(5000);
    DefaultErrorHandler handler = new DefaultErrorHandler(delays);
    handler.setClassifications(Map.of(), true);
    handler.setRetryListeners((record, error, attempt) -> logger.warn(NestedExceptionUtils.getMostSpecificCause(error),
        "Attempt " + attempt + " at " + record.topic() + "-" + record.partition() + "@" + record.offset()
        + " has failed. It is retried until it succeeds. To set such records aside, define a CommonErrorHandler."));
    return handler;
  }

  private static final class Capture implements RecordInterceptor<Object, Object> {
    @Override
    public ConsumerRecord<Object, Object> intercept(ConsumerRecord<Object, Object> record,
        Consumer<Object, Object> consumer) {
      Map<String, String> headers = new HashMap<>();
      record.headers().forEach(header ->
          headers.put(header.key().toLowerCase(Locale.ROOT), InboxListeners.headerText(header.value())));
      // A deserializer's object has no bytes that stay the same from one version of its class to the next.
      byte[] body = record.value() instanceof byte[] bytes ? bytes
          : record.value() instanceof String text ? text.getBytes(UTF_8) : new byte[0];
      InboxListeners.MESSAGE.set(Event.ofMessage(null, headers, body));
      return record;
    }

    @Override
    public void afterRecord(ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
      InboxListeners.MESSAGE.remove();
    }
  }
}
