package example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Purchase {
  @Id
  long id;
  long customerId;
  long cents;

  Purchase() {}

  Purchase(long id, long customerId, long cents) {
    this.id = id;
    this.customerId = customerId;
    this.cents = cents;
  }
}
