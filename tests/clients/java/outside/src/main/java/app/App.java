package app;

import io.postrider.NewEvent;
import io.postrider.spring.Outbox;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.transaction.annotation.Transactional;

/** An application without JPA, a broker, tracing or a migration tool. */
@SpringBootApplication
public class App implements CommandLineRunner {
  private final Outbox outbox;

  record OrderPlaced(long id, String item) {}

  App(Outbox outbox) {
    this.outbox = outbox;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(App.class, arguments);
  }

  @Override
  @Transactional
  public void run(String... arguments) {
    outbox.emit(NewEvent.of("order.placed", new OrderPlaced(1, "lamp")).aggregate("order", 1));
  }
}
