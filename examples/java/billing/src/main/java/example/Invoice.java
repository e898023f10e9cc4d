package example;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

@Entity
class Invoice {
  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  Long id;
  long orderId;
  long customerId;
  int number;
  long cents;

  Invoice() {}

  Invoice(Billing.OrderPlaced order) {
    orderId = order.orderId();
    customerId = order.customerId();
    number = order.number();
    cents = order.cents();
  }
}
