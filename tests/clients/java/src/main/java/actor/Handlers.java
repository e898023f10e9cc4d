package actor;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.PostriderException;
import io.postrider.Receipt;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;

/** The handlers of the shared suite, as an endpoint for the program's option --http. */
final class Handlers {
  private final String driver;
  private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

  Handlers(String driver) {
    this.driver = driver;
  }

  void serve(String mode) throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", mode.equals("stores") ? Stores::respond : this::respond);
    server.start();
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig=KILL", System.getenv("POSTRIDER")));
    command.addAll(mode.equals("work") ? List.of("worker", "--queue=default", "--concurrency=4")
        : mode.equals("stores") ? List.of("worker", "--queue=default", "--concurrency=20")
        : List.of("receive", "--from", System.getenv("ACTOR_BROKER"), "--from-queue", System.getenv("ACTOR_QUEUE"),
            "--consumer=billing"));
    command.addAll(mode.equals("stores") ? List.of() : List.of("--store", System.getenv("ACTOR_STORE")));
    command.addAll(List.of("--http", "http://127.0.0.1:" + server.getAddress().getPort()));
    Map.of("--schema=", System.getenv("ACTOR_SCHEMA"), "--prefix=", System.getenv("ACTOR_PREFIX"))
        .forEach((option, name) -> command.addAll(name.isEmpty() ? List.of() : List.of(option + name)));
    Process program = new ProcessBuilder(command).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      program.destroy();
      Runtime.getRuntime().halt(program.onExit().join().exitValue());
    }));
    System.exit(program.waitFor());
  }

  private void respond(HttpExchange exchange) throws IOException {
    Receipt receipt =
        Receipt.ofRequest(exchange.getRequestHeaders()::getFirst, exchange.getRequestBody().readAllBytes());
    JsonNode payload = Actor.JSON.readTree(receipt.event().body());
    int attempt = attempts.merge(receipt.event().id(), 1, Integer::sum);
    int status = 204;
    try {
      if (receipt.event().type().equals("app.tasks:value")) {
        followPayload(payload, attempt);
      } else {
        try (Connection connection = Actor.connect(driver)) {
          connection.setAutoCommit(false);
          Actor.CLIENT.once(connection, receipt, () -> takeEffect(connection, payload, attempt));
          connection.commit();
        }
        status = payload.path("then").asString("").equals("again") && attempt == 1 ? 500 : 204;
      }
    } catch (Exception error) {
      System.err.println(error);
      boolean isFinal = error instanceof PostriderException refusal
          && refusal.reason() == PostriderException.Reason.PARTLY_COMMITTED;
      status = isFinal ? 422 : 500;
    }
    exchange.sendResponseHeaders(status, -1);
    exchange.close();
  }

  private static void followPayload(JsonNode payload, int attempt) throws Exception {
    if (payload.has("log")) {
      Files.writeString(Path.of(payload.get("log").asString()), payload.get("name").asString() + "\n",
          StandardOpenOption.APPEND);
    }
    while (payload.has("gate") && !Files.exists(Path.of(payload.get("gate").asString()))) {
      Thread.sleep(10);
    }
    if (attempt < payload.path("fail_until").asInt(0)) {
      throw new IOException("not yet");
    }
  }

  private void takeEffect(Connection connection, JsonNode payload, int attempt) throws Exception {
    String name = payload.get("name").asString();
    run(connection, "INSERT INTO effects (name) VALUES ('" + name + "')");
    Actor.CLIENT.emit(connection, NewEvent.of("effect.done", Map.of("name", name)));
    for (JsonNode given : payload.path("steps")) {
      String[] step = (attempt == 1 ? given.asString().replace("once ", "") : given.asString()).split(" ", 2);
      switch (step[0]) {
        case "write" -> run(connection, "INSERT INTO effects (name) VALUES ('" + name + step[1] + "')");
        case "sql" -> run(connection, step[1]);
        case "commit" -> connection.commit();
        case "rollback" -> connection.rollback();
        case "retry" -> throw new IOException("retry");
        case "once" -> { }
        default -> throw new UnsupportedOperationException(step[0]);
      }
    }
    String then = payload.path("then").asString("");
    if (then.equals("enqueue")) {
      Actor.CLIENT.enqueue(connection, NewJob.of("follow_up", Map.of()).queue("later"));
    } else if (then.equals("throw")) {
      throw new IOException("thrown on purpose");
    } else if (then.equals("swallow")) {
      try {
        run(connection, driver.startsWith("pg") ? "SELECT 1 / 0" : "ROLLBACK");
      } catch (SQLException swallowed) {
        System.err.println("swallowed");
      }
    }
  }

  private static void run(Connection connection, String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }
}
