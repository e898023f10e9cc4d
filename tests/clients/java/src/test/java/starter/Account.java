package starter;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.Version;

@Entity
class Account {
  @Id
  long id;
  @Version
  Long version;
  long balance;
  transient Runnable afterUpdate = () -> {};

  @PostUpdate
  void updated() {
    afterUpdate.run();
  }
}
