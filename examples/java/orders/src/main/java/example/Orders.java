package example;

import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.spring.Outbox;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class Orders {
  private final EntityManager entities;
  private final Outbox outbox;

  Orders(EntityManager entities, Outbox outbox) {
    this.entities = entities;
    this.outbox = outbox;
  }

  // The client chooses the id, so it can repeat a request whose response was lost.
  // [place]
  @PutMapping("/orders/{id}")
  @Transactional
  void place(@PathVariable long id, @RequestParam long customerId, @RequestParam long cents) {
    Customer customer = find(customerId, LockModeType.PESSIMISTIC_WRITE);
    if (entities.find(Purchase.class, id) == null) {
      entities.persist(new Purchase(id, customerId, cents));
      var placed = new OrderPlaced(id, customerId, ++customer.orders, cents);
      outbox.emit(NewEvent.of("order.placed", placed).aggregate("customer", customerId));
      outbox.enqueue(NewJob.of("confirm_order", placed));
    }
  }
  // [place]

  /** Hibernate would send this UPDATE after the event, and deadlock with an order. The outbox flushes it first. */
  @PutMapping("/customers/{id}")
  @Transactional
  void move(@PathVariable long id, @RequestParam String address) {
    find(id, LockModeType.NONE).address = address;
    outbox.emit(NewEvent.of("customer.moved", Map.of("address", address)).aggregate("customer", id));
  }

  private Customer find(long id, LockModeType lock) {
    Customer customer = entities.find(Customer.class, id, lock);
    if (customer == null) {
      throw new ResponseStatusException(HttpStatus.NOT_FOUND);
    }
    return customer;
  }
}
