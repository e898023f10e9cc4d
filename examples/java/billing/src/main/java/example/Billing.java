package example;

import io.postrider.spring.Inbox;
import jakarta.persistence.EntityManager;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

@Component
class Billing {
  private final EntityManager entities;

  record OrderPlaced(long orderId, long customerId, int number, long cents) {}

  Billing(EntityManager entities) {
    this.entities = entities;
  }

  // [listener]
  @Inbox("billing")
  @KafkaListener(topics = "order.placed")
  void bill(OrderPlaced order) {
    entities.persist(new Invoice(order));
  }
  // [listener]
}
