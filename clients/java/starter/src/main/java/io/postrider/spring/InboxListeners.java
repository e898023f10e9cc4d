package io.postrider.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.postrider.Event;
import io.postrider.Receipt;
import io.postrider.Work;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.Assert;

/**
 * Puts the methods that have {@link Inbox} under the inbox. The advice comes after all others, so it runs within a
 * {@code @Transactional} of any propagation, and once for each try of a {@code @Retryable}.
 */
@SuppressWarnings("serial")
final class InboxListeners extends AbstractBeanFactoryAwareAdvisingPostProcessor implements SmartLifecycle {
  /** The message that a listener's container is delivering on this thread. */
  static final ThreadLocal<Event> MESSAGE = new ThreadLocal<>();

  private final Supplier<InboxTemplate> template;
  private final ConfigurableBeanFactory beans;
  private final Map<Object, Map<String, String>> resolved = Collections.synchronizedMap(new IdentityHashMap<>());
  private final Map<String, Subscription> subscriptions = new ConcurrentHashMap<>();
  private final Map<String, String> listenersByConsumer = new ConcurrentHashMap<>();
  private final Set<String> awaitingContainer = ConcurrentHashMap.newKeySet();

  /** Where a listener gets its messages: the name of a Kafka group, or those of queues. */
  private record Subscription(Object target, String name) {}

  /** Holds the names of a broker's annotations and beans, which can be used without its library. */
  enum Broker {
    KAFKA("kafka", "kafka.annotation", "Kafka"), RABBIT("amqp.rabbit", "amqp.rabbit.annotation", "Rabbit");

    final String registry;
    final String subclass;
    private final String processor;
    private final String annotations;

    Broker(String module, String annotationPackage, String name) {
      registry = "org.springframework." + module + ".config.internal" + name + "ListenerEndpointRegistry";
      subclass = "io.postrider.spring." + name + "Inbox";
      processor = "org.springframework." + module + ".config.internal" + name + "ListenerAnnotationProcessor";
      annotations = "org.springframework." + annotationPackage + "." + name;
    }

    private boolean annotates(Method method, String kind) {
      return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(annotations + kind);
    }

    /** All handlers of a class have one container. */
    private String container(Class<?> type, Method listener) {
      return type.getName() + (listener == null ? "" : "." + listener.getName()) + " on " + this;
    }
  }

  InboxListeners(Supplier<InboxTemplate> template, ConfigurableBeanFactory beans) {
    this.template = template;
    this.beans = beans;
    advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, Inbox.class, true), new Advice(this));
    setProxyTargetClass(true);
    setOrder(LOWEST_PRECEDENCE - 10); // The post-processors of Kafka and RabbitMQ must get the proxy.
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (isEligible(type)) {
      annotatedMethods(type).forEach((method, inbox) -> check(name, targetOf(bean), method, inbox));
    }
    return super.postProcessAfterInitialization(bean, name);
  }

  private void check(String bean, Object target, Method method, Inbox inbox) {
    Class<?> type = AopUtils.getTargetClass(target);
    String where = "@Inbox on " + type.getName() + "." + method.getName();
    boolean isHandler = Stream.of(Broker.values()).anyMatch(broker -> broker.annotates(method, "Handler"));
    List<Broker> brokers = Stream.of(Broker.values())
        .filter(broker -> broker.annotates(method, isHandler ? "Handler" : "Listener")).toList();
    brokers.stream().filter(broker -> beans.containsBean(broker.processor))
        .forEach(broker -> awaitingContainer.add(broker.container(type, isHandler ? null : method)));
    Stream.of(inbox.value(), inbox.source(), inbox.idHeader()).forEach(attribute -> resolve(target, attribute));
    Assert.state(!brokers.isEmpty(),
        where + " needs @KafkaListener or @RabbitListener on the same method. Elsewhere, use InboxTemplate.");
    Assert.state((method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC)) == 0,
        where + " would have no effect, because Spring cannot intercept a private, final or static method.");
    Assert.state(method.getReturnType() == void.class && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
        && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
        where + " needs a method that returns void and is not @Async, because the receipt commits when it returns."
        + " To reply, emit an event.");
    TransactionAttribute transaction = new AnnotationTransactionAttributeSource(false)
        .getTransactionAttribute(method, type);
    Assert.state(transaction == null || !transaction.isReadOnly(),
        where + " cannot store its receipt in a read-only transaction. Put a plain @Transactional on the method.");
    String listener = isHandler ? bean : bean + "." + method.getName() + Arrays.toString(method.getParameterTypes());
    String other = listenersByConsumer.computeIfAbsent(consumerOf(target, inbox), consumer -> listener);
    Assert.state(other.equals(listener), where + " has the name \"" + consumerOf(target, inbox) + "\", and so has "
        + other + ". One of them would skip the messages of the other, so give each its own name.");
  }

  /** Each Kafka group gets every message, and so may the queues of two instances of a listener. */
  private void subscribe(Broker broker, Subscription next, Inbox inbox) {
    String consumer = consumerOf(next.target(), inbox);
    Subscription first = subscriptions.computeIfAbsent(broker + " " + consumer, key -> next);
    Assert.state(first.name().equals(next.name()) || broker == Broker.RABBIT && first.target() == next.target(),
        "@Inbox(\"" + consumer + "\") gets messages from both " + first.name() + " and " + next.name() + ", and would"
        + " process each in only one of them. Give each its own method, or a name such as \"#{__listener.group}\".");
  }

  private static Object targetOf(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : targetOf(target);
  }

  /** Returns the name in the receipts, on which the instances before and after a rename agree. */
  private String consumerOf(Object target, Inbox inbox) {
    return resolve(target, inbox.renamedFrom().isEmpty() ? inbox.value() : inbox.renamedFrom());
  }

  private String resolve(Object target, String attribute) {
    return resolved.computeIfAbsent(target, key -> new ConcurrentHashMap<>()).computeIfAbsent(attribute, given -> {
      BeanExpressionContext context = new BeanExpressionContext(beans, null) {
        @Override
        public boolean containsObject(String key) {
          return key.equals("__listener") || super.containsObject(key);
        }

        @Override
        public Object getObject(String key) {
          return key.equals("__listener") ? target : super.getObject(key);
        }
      };
      String value = Objects.toString(
          new StandardBeanExpressionResolver().evaluate(beans.resolveEmbeddedValue(given), context), null);
      Assert.state(value != null && !value.isBlank() && !value.contains("${") && !value.contains("#{"),
          "\"" + given + "\" in @Inbox has no value.");
      return value;
    });
  }

  /** Runs when all listeners are registered, and before their containers start. */
  @Override
  public void start() {
    Assert.state(listenersByConsumer.isEmpty() || template.get() != null,
        "@Inbox cannot store its receipts. " + PostriderAutoConfiguration.NEEDS_DATA_SOURCE);
    Assert.state(awaitingContainer.isEmpty(), "@Inbox cannot get the messages of " + awaitingContainer + ". Leave these"
        + " listeners to Spring's default ListenerEndpointRegistry, and define none of your own.");
  }

  @Override
  public void stop() {}

  @Override
  public boolean isRunning() {
    return false;
  }

  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  /**
   * Returns true if an endpoint calls a method with {@link Inbox}, whose container the caller then has to prepare. An
   * endpoint for a whole class has no method, and one that only retries the messages of another has no subscription.
   */
  static boolean takeOver(Broker broker, Object bean, Method method, String subscription) {
    Class<?> type = AopUtils.getTargetClass(bean);
    if (method == null ? annotatedMethods(type).isEmpty() : annotationOf(method, type) == null) {
      return false;
    }
    for (Advisor each : bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0]) {
      if (each.getAdvice() instanceof Advice advice) {
        advice.listeners().awaitingContainer.remove(broker.container(type, method));
        if (subscription != null) {
          (method == null ? annotatedMethods(type).values() : List.of(annotationOf(method, type))).forEach(
              inbox -> advice.listeners().subscribe(broker, new Subscription(targetOf(bean), subscription), inbox));
        }
        return true;
      }
    }
    throw new IllegalStateException(
        "@Inbox has no effect in " + type.getName() + ", because the listener's container calls it without its proxy.");
  }

  /** Returns whether each of an endpoint's methods with {@link Inbox} is transactional with this propagation. */
  static boolean hasPropagation(Object bean, Method method, Propagation propagation) {
    Class<?> type = AopUtils.getTargetClass(bean);
    return (method == null ? annotatedMethods(type).keySet() : Set.of(method)).stream()
        .map(each -> new AnnotationTransactionAttributeSource(false).getTransactionAttribute(each, type))
        .allMatch(found -> found != null && found.getPropagationBehavior() == propagation.value());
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

  private static Map<Method, Inbox> annotatedMethods(Class<?> type) {
    return MethodIntrospector.selectMethods(type,
        (MethodIntrospector.MetadataLookup<Inbox>) method -> annotationOf(method, type));
  }

  private static Inbox annotationOf(Method method, Class<?> type) {
    return AnnotatedElementUtils.findMergedAnnotation(AopUtils.getMostSpecificMethod(method, type), Inbox.class);
  }

  private record Advice(InboxListeners listeners) implements MethodInterceptor {
    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
      Inbox inbox = annotationOf(call.getMethod(), AopUtils.getTargetClass(call.getThis()));
      Event message = MESSAGE.get();
      Assert.state(message != null, () -> "The listener of @Inbox(\"" + inbox.value() + "\") was not called by its"
          + " container, so it has no message. In a test, call it within InboxTemplate.deliver.");
      Object target = targetOf(call.getThis());
      String header = listeners.resolve(target, inbox.idHeader());
      String id = message.headers().getOrDefault(header.toLowerCase(Locale.ROOT), message.id());
      Assert.state(id != null, () -> "A message for @Inbox(\"" + inbox.value() + "\") has no header "
          + header + ", so its duplicates cannot be recognized. Set idHeader to the header with its id.");
      Event event = new Event(id, message.type(), message.aggregateType(), message.aggregateId(),
          message.contentType(), message.headers(), message.body());
      Receipt receipt = Receipt.of(listeners.consumerOf(target, inbox),
          listeners.resolve(target, inbox.source()), event);
      // Another listener that this one calls has not received the message.
      receiving(null, () -> listeners.template.get()
          .once(inbox.ignoreContent() ? receipt.ignoringContent() : receipt, call::proceed));
      return null;
    }
  }
}
