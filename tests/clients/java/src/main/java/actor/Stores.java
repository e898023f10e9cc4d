package actor;

import com.sun.net.httpserver.HttpExchange;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.Postrider;
import io.postrider.Receipt;
import io.postrider.Store;
import java.io.IOException;
import java.sql.Connection;
import tools.jackson.databind.JsonNode;

/** The application of stores_test.py, which describes it. */
final class Stores {
  private static final JsonNode URLS = Actor.JSON.readTree(System.getenv("APP_URLS"));
  private static final Postrider CLIENT = new Postrider().withPrefix(System.getenv().getOrDefault("APP_PREFIX", ""));

  private Stores() {}

  static void respond(HttpExchange exchange) throws IOException {
    Receipt job = Receipt.ofRequest(exchange.getRequestHeaders()::getFirst, exchange.getRequestBody().readAllBytes());
    String url = URLS.path(URLS.has("*") ? "*" : job.store().orElseThrow().name()).asString();
    String order = Actor.JSON.readTree(job.event().body()).asString();
    int status = 204;
    try (Connection connection = Actor.connect(url.startsWith("postgresql") ? "pgjdbc" : "connector_j", url)) {
      connection.setAutoCommit(false);
      CLIENT.once(connection, job, () -> {
        String note = "\"" + order + " in " + Store.current().orElseThrow().name() + "\"";
        CLIENT.emit(connection, NewEvent.of("done." + job.event().type(), note));
        if (job.event().type().equals("book")) {
          CLIENT.enqueue(connection, NewJob.of("mail", job.event().body()));
        }
      });
      CLIENT.requireReceipt(connection, job);
      connection.commit();
    } catch (Exception error) {
      System.err.println(error);
      status = 500;
    }
    exchange.sendResponseHeaders(status, -1);
    exchange.close();
  }
}
