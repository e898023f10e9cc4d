package io.postrider.spring;

import io.postrider.Event;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.ImmediateAcknowledgeAmqpException;
import org.springframework.amqp.ImmediateRequeueAmqpException;
import org.springframework.amqp.core.AcknowledgeMode;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.DirectMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.MethodRabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.transaction.RabbitTransactionManager;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.util.Assert;

/** Takes the place of Spring's registry, to check and prepare the containers of listeners that have {@link Inbox}. */
final class RabbitInbox extends RabbitListenerEndpointRegistry {
  @Override
  public void registerListenerContainer(RabbitListenerEndpoint endpoint, RabbitListenerContainerFactory<?> factory,
      boolean startImmediately) {
    if (!(endpoint instanceof MethodRabbitListenerEndpoint listener
        && InboxListeners.takeOver(InboxListeners.Broker.RABBIT, listener.getBean(), listener.getMethod(),
            "the queues " + listener.getQueueNames()
                + listener.getQueues().stream().map(Queue::getName).toList()))) {
      super.registerListenerContainer(endpoint, factory, startImmediately);
      return;
    }
    // The advice has to be there before the registry initializes the container. A proxy, unlike a lambda, fits the
    // factory's interface in every version of Spring AMQP.
    ProxyFactory preparing = new ProxyFactory(factory);
    preparing.addAdvice((MethodInterceptor) call -> call.getMethod().getName().equals("createListenerContainer")
        ? prepare(call.proceed(), factory, listener) : call.proceed());
    super.registerListenerContainer(endpoint, (RabbitListenerContainerFactory<?>) preparing.getProxy(),
        startImmediately);
  }

  private Object prepare(Object created, Object factory, MethodRabbitListenerEndpoint listener) {
    String where = "@Inbox on the listener for " + Stream.concat(listener.getQueueNames().stream(),
        listener.getQueues().stream().map(Queue::getName)).toList();
    Assert.state(created instanceof SimpleMessageListenerContainer || created instanceof DirectMessageListenerContainer,
        where + " needs a simple or a direct container.");
    AbstractMessageListenerContainer container = (AbstractMessageListenerContainer) created;
    Assert.state(!container.isConsumerBatchEnabled() && !Boolean.TRUE.equals(listener.getBatchListener()),
        where + " cannot take batches. Call InboxTemplate.once for each message instead, and give the queue a dead"
        + " letter exchange.");
    Assert.state(container.getAcknowledgeMode() == AcknowledgeMode.AUTO,
        where + " needs the acknowledge mode AUTO, which acknowledges after the database has committed.");

    DirectFieldAccessor fields = new DirectFieldAccessor(container); // These settings have no public getters.
    Advice[] others = (Advice[]) fields.getPropertyValue("adviceChain");
    boolean hasOwnPolicy = others.length > 0 || Boolean.FALSE.equals(fields.getPropertyValue("defaultRequeueRejected"))
        || new DirectFieldAccessor(factory).getPropertyValue("errorHandler") != null;
    Assert.state(hasTransactionPerAttempt(fields, listener, hasOwnPolicy && others.length == 0),
        where + " cannot run in its container's transaction, in which no attempt succeeds after one has failed. Give it"
        + " a container factory without a transaction manager. The inbox begins the transaction itself.");
    MethodInterceptor ours = call -> {
      InboxListeners.receiving(eventOf((Message) call.getArguments()[1]),
          hasOwnPolicy ? call::proceed : () -> retryWithoutLimit(call, container));
      return null;
    };
    container.setAdviceChain(Stream.concat(Stream.of(others), Stream.of(ours)).toArray(Advice[]::new));
    return container;
  }

  /** Lists the settings in which each attempt at a message is known to get a database transaction of its own. */
  private static boolean hasTransactionPerAttempt(DirectFieldAccessor container, MethodRabbitListenerEndpoint listener,
      boolean triesOnce) {
    Object manager = container.getPropertyValue("transactionManager");
    if (manager == null
        || InboxListeners.hasPropagation(listener.getBean(), listener.getMethod(), Propagation.REQUIRES_NEW)) {
      return true;
    } else if (manager instanceof RabbitTransactionManager) {
      return InboxListeners.hasPropagation(listener.getBean(), listener.getMethod(), Propagation.REQUIRED);
    }
    // The listener joins the container's transaction, which must have one message and end at its first failure.
    return triesOnce && new DirectFieldAccessor(listener).getPropertyValue("errorHandler") == null
        && (!container.isReadableProperty("batchSize") || container.getPropertyValue("batchSize").equals(1));
  }

  /**
   * Spring's default drops a message that it cannot convert. It requeues any other at once, behind those that it has
   * prefetched, and a quorum queue drops a message after 20 deliveries.
   */
  private void retryWithoutLimit(MethodInvocation call, AbstractMessageListenerContainer container) throws Throwable {
    for (long delayMs = 100; container.isActive(); delayMs = Math.min(2 * delayMs, 2000)) {
      try {
        call.proceed(); // This is the last advice, so each call reaches the listener.
        return;
      } catch (RuntimeException error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
          if (cause instanceof AmqpRejectAndDontRequeueException
              || cause instanceof ImmediateAcknowledgeAmqpException) {
            throw error;
          }
        }
        logger.warn("A message for " + String.join(", ", container.getQueueNames()) + " has failed. It is retried until"
            + " it succeeds. To set such messages aside, configure retries and a dead letter exchange.",
            NestedExceptionUtils.getMostSpecificCause(error));
        Thread.sleep(delayMs);
      }
    }
    throw new ImmediateRequeueAmqpException("The container is stopping");
  }

  private static Event eventOf(Message message) {
    MessageProperties properties = message.getMessageProperties();
    Map<String, String> headers = new HashMap<>();
    properties.getHeaders().forEach((name, value) ->
        headers.put(name.toLowerCase(Locale.ROOT), InboxListeners.headerText(value)));
    headers.computeIfAbsent("postrider-id", name -> properties.getMessageId());
    headers.computeIfAbsent("postrider-type", name -> properties.getType());
    headers.computeIfAbsent("content-type", name -> properties.getContentType());
    return Event.ofMessage(null, headers, message.getBody());
  }
}
