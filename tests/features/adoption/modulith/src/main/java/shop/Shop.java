package shop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Reads lines of the form "COMPLETION_MODE FIRST_ORDER END_ORDER". For each, it starts Spring with that mode, handles
 * those orders, waits for its listeners, stops Spring, and prints "done".
 */
@SpringBootApplication(proxyBeanMethods = false)
public class Shop {
    public record OrderPlaced(int order) { }

    public record OrderPaid(int order) { }

    public record Unheard(int order) { }

    @Component
    public static class Listeners {
        private final Set<Integer> failedOnce = ConcurrentHashMap.newKeySet();

        @ApplicationModuleListener
        public void reserve(OrderPlaced event) { }

        @TransactionalEventListener
        public void mail(OrderPlaced event) { }

        @TransactionalEventListener
        public void book(OrderPaid event) {
            if (event.order() % 5 == 0 && failedOnce.add(event.order())) {
                throw new IllegalStateException("This publication has to be submitted again.");
            }
        }
    }

    public static void main(String[] args) throws IOException {
        var commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            System.setProperty("spring.modulith.events.completion-mode", words[0]);
            try (var context = SpringApplication.run(Shop.class, args)) {
                for (int order = Integer.parseInt(words[1]); order < Integer.parseInt(words[2]); order++) {
                    handle(context, order);
                }
                context.getBean(IncompleteEventPublications.class)
                    .resubmitIncompletePublications(publication -> publication.getEvent() instanceof OrderPaid);
            }
            System.out.println("done");
        }
    }

    private static void handle(ConfigurableApplicationContext context, int order) {
        var transactions = context.getBean(TransactionTemplate.class);
        transactions.executeWithoutResult(status -> {
            context.publishEvent(new OrderPlaced(order));
            status.flush();
            status.setRollbackOnly();
        });
        transactions.executeWithoutResult(status -> {
            // Two equal events are two events.
            context.publishEvent(new OrderPlaced(order));
            context.publishEvent(new OrderPlaced(order));
            context.publishEvent(new Unheard(order));
            context.publishEvent(new OrderPaid(order));
        });
    }
}
