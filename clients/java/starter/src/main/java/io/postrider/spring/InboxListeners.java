package io.postrider.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.postrider.Event;
import io.postrider.Receipt;
import io.postrider.Work;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;

/**
 * Puts the methods that have {@link Inbox} under the inbox. The advice comes after all others, so it runs within a
 * {@code @Transactional} of any propagation, and once for each try of a {@code @Retryable}.
 */
@SuppressWarnings("serial")
final class InboxListeners extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  /** The message that a listener's container is delivering on this thread. */
  static final ThreadLocal<Event> MESSAGE = new ThreadLocal<>();

  private final Map<String, String> listenersByConsumer = new ConcurrentHashMap<>();

  InboxListeners(Supplier<InboxTemplate> inbox) {
    advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, Inbox.class, true), new Advice(inbox));
    setProxyTargetClass(true);
    setOrder(LOWEST_PRECEDENCE - 10); // The post-processors of Kafka and RabbitMQ must get the proxy.
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (isEligible(type)) {
      annotatedMethods(type).forEach((method, inbox) -> check(name, type, method, inbox));
    }
    return super.postProcessAfterInitialization(bean, name);
  }

  private void check(String bean, Class<?> type, Method method, Inbox inbox) {
    String where = "@Inbox on " + type.getName() + "." + method.getName();
    boolean isHandler = has(method, "kafka.annotation.KafkaHandler")
        || has(method, "amqp.rabbit.annotation.RabbitHandler");
    Assert.state(isHandler || has(method, "kafka.annotation.KafkaListener")
        || has(method, "amqp.rabbit.annotation.RabbitListener"),
        where + " needs @KafkaListener or @RabbitListener on the same method. Elsewhere, use InboxTemplate.");
    Assert.state((method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC)) == 0,
        where + " would have no effect, because Spring cannot intercept a private, final or static method.");
    Assert.state(method.getReturnType() == void.class && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
        && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
        where + " needs a method that returns void and is not @Async, because the receipt commits when it returns."
        + " To reply, emit an event.");
    String listener = isHandler ? bean : bean + "." + method.getName() + Arrays.toString(method.getParameterTypes());
    String other = listenersByConsumer.computeIfAbsent(inbox.value(), consumer -> listener);
    Assert.state(other.equals(listener), where + " has the name \"" + inbox.value() + "\", and so has " + other
        + ". One of them would skip the messages of the other, so give each its own name.");
  }

  /** Returns true if an endpoint calls a method with {@link Inbox}. One for a whole class has no method. */
  static boolean isUnderInbox(Object bean, Method method) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (method == null ? annotatedMethods(type).isEmpty() : annotationOf(method, type) == null) {
      return false;
    }
    Assert.state(bean instanceof Advised proxy
        && Stream.of(proxy.getAdvisors()).anyMatch(each -> each.getAdvice() instanceof Advice),
        "@Inbox has no effect in " + type.getName() + ", because the listener's container calls it without its proxy.");
    return true;
  }

  static <E extends Throwable> void receiving(Event message, Work<E> work) throws E {
    Event outer = MESSAGE.get();
    MESSAGE.set(message);
    try {
      work.run();
    } finally {
      MESSAGE.set(outer);
    }
  }

  /** Decoding a binary id as UTF-8 could make two ids equal. */
  static String headerText(Object value) {
    if (!(value instanceof byte[] bytes)) {
      return value == null ? "" : value.toString();
    }
    String text = new String(bytes, UTF_8);
    boolean isText = Arrays.equals(bytes, text.getBytes(UTF_8)) && text.chars().noneMatch(Character::isISOControl);
    return isText ? text : "hex:" + HexFormat.of().formatHex(bytes);
  }

  private static boolean has(Method method, String annotation) {
    return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent("org.springframework." + annotation);
  }

  private static Map<Method, Inbox> annotatedMethods(Class<?> type) {
    return MethodIntrospector.selectMethods(type,
        (MethodIntrospector.MetadataLookup<Inbox>) method -> annotationOf(method, type));
  }

  private static Inbox annotationOf(Method method, Class<?> type) {
    return AnnotatedElementUtils.findMergedAnnotation(AopUtils.getMostSpecificMethod(method, type), Inbox.class);
  }

  private record Advice(Supplier<InboxTemplate> template) implements MethodInterceptor {
    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
      Inbox inbox = annotationOf(call.getMethod(), AopUtils.getTargetClass(call.getThis()));
      Event message = MESSAGE.get();
      Assert.state(message != null, () -> "The listener of @Inbox(\"" + inbox.value() + "\") was not called by its"
          + " container, so it has no message. In a test, call it within InboxTemplate.deliver.");
      String id = message.headers().getOrDefault(inbox.idHeader().toLowerCase(Locale.ROOT), message.id());
      Assert.state(id != null, () -> "A message for @Inbox(\"" + inbox.value() + "\") has no header "
          + inbox.idHeader() + ", so its duplicates cannot be recognized. Set idHeader to the header with its id.");
      Event event = new Event(id, message.type(), message.aggregateType(), message.aggregateId(),
          message.contentType(), message.headers(), message.body());
      // Another listener that this one calls has not received the message.
      receiving(null, () -> template.get().once(Receipt.of(inbox.value(), inbox.source(), event), call::proceed));
      return null;
    }
  }
}
