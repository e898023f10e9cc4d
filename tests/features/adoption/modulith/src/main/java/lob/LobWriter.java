package lob;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.Table;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes one event through an entity whose payload is a {@code @Lob}. */
@SpringBootApplication(proxyBeanMethods = false)
public class LobWriter {
    @Entity
    @Table(name = "outbox_events")
    public static class OutboxEvent {
        @Id
        UUID id = UUID.randomUUID();

        String type = "order.placed";

        @Lob
        String payload = "{}";
    }

    public static void main(String[] args) {
        try (var context = SpringApplication.run(LobWriter.class, args)) {
            context.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> context.getBean(EntityManager.class).persist(new OutboxEvent()));
        }
    }
}
