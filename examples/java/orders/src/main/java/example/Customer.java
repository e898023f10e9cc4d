package example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.DynamicUpdate;

/** A change of the address must not write back an older count of orders. */
@Entity
@DynamicUpdate
class Customer {
  @Id
  long id;
  String address;
  int orders;
}
