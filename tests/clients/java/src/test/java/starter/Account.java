package starter;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PrePersist;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;

@Entity
class Account {
  @Id
  long id;
  @Version
  Long version;
  long balance;
  transient Runnable afterUpdate = () -> {};
  transient Runnable inOtherCallbacks = () -> {};

  @PrePersist
  @PostPersist
  @PreUpdate
  void changing() {
    inOtherCallbacks.run();
  }

  @PostUpdate
  void updated() {
    afterUpdate.run();
  }
}
