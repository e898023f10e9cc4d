package io.postrider.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @KafkaListener} or {@code @RabbitListener} in a transaction that also stores the message's receipt, and
 * skips it for a duplicate. The message is acknowledged after the commit. Any exception rolls back, even a checked one.
 *
 * <p>If the method is also {@code @Transactional}, the receipt joins that transaction. The strings may have
 * placeholders, such as <code>${spring.application.name}</code>, and expressions, in which {@code __listener} is the
 * bean.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Inbox {
  /** The consumer's name in the receipts. Each listener needs its own. To change it, set {@link #renamedFrom}. */
  String value();

  /** The first name of a renamed consumer. Its receipts stay under that name, so never remove this. */
  String renamedFrom() default "";

  /** The name of the sender, within which ids are unique. */
  String source() default "default";

  /** The header with the message's id, such as Debezium's {@code id}. On RabbitMQ, the default reads message_id. */
  String idHeader() default "postrider-id";

  /** Whether a message with a known id and other content is skipped as a duplicate. By default, it fails. */
  boolean ignoreContent() default false;
}
