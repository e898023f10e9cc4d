package actor;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.postrider.Postrider;
import io.postrider.Receipt;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.Executors;

/** The application of tests/guarantees, whose README.md describes it. */
final class Guarantees {
  private static final String URL = System.getenv("APP_URL");
  private static final Postrider CLIENT = new Postrider();

  private Guarantees() {}

  /** Serves the endpoint for the program's option --http. */
  static void serve(int port) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", Guarantees::respond);
    server.start();
    System.err.println("listening");
  }

  private static String ask(String item) throws IOException {
    try (Socket director = new Socket("127.0.0.1", Integer.parseInt(System.getenv("APP_DIRECTOR")))) {
      director.getOutputStream().write(("GET /" + item + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
      return new String(director.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static void respond(HttpExchange exchange) throws IOException {
    Receipt receipt =
        Receipt.ofRequest(exchange.getRequestHeaders()::getFirst, exchange.getRequestBody().readAllBytes());
    String item = Actor.JSON.readTree(receipt.event().body()).asString();
    String response = ask(item);
    if (response.endsWith("crash")) {
      Runtime.getRuntime().halt(1);
    }
    int failure = response.endsWith("error") ? 500 : 422;
    exchange.sendResponseHeaders(response.endsWith("done") ? takeEffect(receipt, item) : failure, -1);
    exchange.close();
  }

  private static int takeEffect(Receipt receipt, String item) {
    try (Connection connection = Actor.connect(URL.startsWith("postgresql") ? "pgjdbc" : "connector_j", URL);
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      CLIENT.once(connection, receipt, () -> statement.execute("INSERT INTO effects (item) VALUES ('" + item + "')"));
      connection.commit();
      return 204;
    } catch (Exception error) {
      System.err.println(error);
      return 500;
    }
  }
}
