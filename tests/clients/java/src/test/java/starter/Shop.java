package starter;

import io.postrider.NewEvent;
import io.postrider.spring.Inbox;
import io.postrider.spring.Outbox;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.annotation.Transactional;

/** The application of the guide's snippets, which publishes Spring's events as one from Spring Modulith does. */
class Shop {
  record OrderPlaced(long customerId, long cents) {}

  private final ApplicationEventPublisher events;
  private final Outbox outbox;
  private final JdbcTemplate jdbc;

  Shop(ApplicationEventPublisher events, Outbox outbox, JdbcTemplate jdbc) {
    this.events = events;
    this.outbox = outbox;
    this.jdbc = jdbc;
  }

  @Transactional
  void place(OrderPlaced order) {
    events.publishEvent(order);
  }

  // [listener]
  @EventListener
  void on(OrderPlaced order) {
    outbox.emit(NewEvent.of("order.placed", order).aggregate("customer", order.customerId()));
  }
  // [listener]

  @Inbox("billing")
  @KafkaListener(id = "billing", topics = "a")
  void bill(OrderPlaced order) {
    jdbc.update("UPDATE account SET balance = balance + ?", order.cents());
  }
}
