package actor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.postrider.Enqueued;
import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.NewRow;
import io.postrider.Postrider;
import io.postrider.PostriderException;
import io.postrider.Receipt;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The Java client behind the requests of contract_test.py, which describes them. */
public final class Actor {
  static final JsonMapper JSON = new JsonMapper();
  static final Postrider CLIENT = new Postrider().withSchema(System.getenv("ACTOR_SCHEMA"))
      .withPrefix(System.getenv("ACTOR_PREFIX")).withSerializer(JSON::writeValueAsString);

  private final Connection connection;
  private JsonNode request;
  private final Postrider client =
      CLIENT.withTracing(headers -> with("trace", trace -> headers.put("traceparent", trace.asString())));

  private Actor(Connection connection) {
    this.connection = connection;
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("guarantees")) {
      Guarantees.serve(Integer.parseInt(arguments[1]));
      return;
    }
    if (!arguments[0].equals("requests")) {
      new Handlers(arguments[1]).serve(arguments[0]);
      return;
    }
    Actor actor = new Actor(connect(arguments[1]));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    PrintStream output = new PrintStream(System.out, true, UTF_8);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      output.println(JSON.writeValueAsString(actor.respond(JSON.readTree(line))));
    }
  }

  static Connection connect(String driver) throws SQLException {
    return connect(driver, System.getenv("ACTOR_STORE"));
  }

  static Connection connect(String driver, String address) throws SQLException {
    URI store = URI.create(address);
    String url = switch (driver) {
      case "pgjdbc" -> "jdbc:postgresql:%s?";
      case "pgjdbc_simple" -> "jdbc:postgresql:%s?preferQueryMode=simple&stringtype=unspecified&";
      case "connector_j" -> "jdbc:mysql:%s?sslMode=DISABLED&";
      case "connector_j_tuned" -> "jdbc:mysql:%s?sslMode=DISABLED&useAffectedRows=true&rewriteBatchedStatements=true"
          + "&useServerPrepStmts=true&cachePrepStmts=true&useLocalSessionState=true&connectionTimeZone=Asia/Tokyo&";
      default -> "jdbc:mariadb:%s?";
    };
    return DriverManager.getConnection(url.formatted("//" + store.getHost() + ":" + store.getPort() + store.getPath())
        + "user=" + store.getUserInfo());
  }

  private Map<String, Object> respond(JsonNode next) {
    request = next;
    try {
      return Collections.singletonMap("result", perform(text("op"), text("name")));
    } catch (PostriderException refusal) {
      return Map.of("error", refusal.reason().name().toLowerCase(Locale.ROOT));
    } catch (IllegalArgumentException refusal) {
      return Map.of("error", "invalid");
    } catch (Exception | AssertionError error) {
      return Map.of("error", String.valueOf(error.getMessage()));
    }
  }

  private Object perform(String operation, String name) throws Exception {
    Object payload = request.has("hex") ? HexFormat.of().parseHex(text("hex")) : request.get("payload");
    List<JsonNode> payloads = request.path("payloads").valueStream().toList();
    switch (operation) {
      case "begin" -> connection.setAutoCommit(false);
      case "commit" -> connection.setAutoCommit(true);
      case "rollback" -> {
        connection.rollback();
        connection.setAutoCommit(true);
      }
      default -> {
        return switch (operation) {
          case "emit" -> client.emit(connection, event(name, payload));
          case "emit_many" -> client.emitMany(connection, payloads.stream().map(each -> event(name, each)).toList());
          case "enqueue" -> client.enqueue(connection, job(name, payload)).id();
          case "try_enqueue" -> client.enqueue(connection, job(name, payload));
          case "enqueue_many" -> client.enqueueMany(connection, payloads.stream().map(each -> job(name, each)).toList())
              .stream().map(Enqueued::id).toList();
          case "webhook" -> webhook();
          case "assert_events" -> recorded();
          default -> throw new UnsupportedOperationException(operation);
        };
      }
    }
    return null;
  }

  private NewEvent event(String type, Object payload) {
    NewEvent event = common(NewEvent.of(type, payload));
    with("aggregate", pair -> event.aggregate(pair.get(0).stringValue(null), pair.get(1).stringValue(null)));
    with("version", value -> event.version(value.asLong()));
    with("id", value -> event.id(UUID.fromString(value.asString())));
    with("content_type", value -> event.contentType(value.asString()));
    return event;
  }

  private NewJob job(String name, Object payload) {
    NewJob job = common(NewJob.of(name, payload));
    with("queue", value -> job.queue(value.asString()));
    with("priority", value -> job.priority(value.asInt()));
    with("max_attempts", value -> job.maxAttempts(value.asInt()));
    with("retry_delays_ms", value -> job.retryDelays(value.valueStream().map(Actor::ms).toArray(Duration[]::new)));
    with("backoff", value -> job.backoff(ms(value.get("initial_ms")), value.get("factor").asDouble(),
        ms(value.get("maximum_ms")), value.get("jitter").asDouble()));
    with("timeout_ms", value -> job.timeout(ms(value)));
    with("timeout_limit_ms", value -> job.timeoutLimit(ms(value)));
    with("on_worker_death", value -> job.failOnWorkerDeath());
    with("max_deaths", value -> job.maxDeaths(value.asInt()));
    with("serial_key", value -> job.serialKey(value.asString()));
    with("on_failed", value -> job.onFailed(NewJob.OnFailed.SKIP));
    with("serial_limit", value -> job.serialLimit(value.asInt()));
    with("unique_key", value -> job.uniqueKey(value.asString()));
    with("fairness_key", value -> job.fairnessKey(value.asString()));
    with("expires_after_ms", value -> job.expiresAfter(ms(value)));
    strings("hooks").forEach((hook, type) ->
        job.hook(NewJob.Hook.valueOf(hook.replace("_event", "").toUpperCase(Locale.ROOT)), type));
    return request.path("replace").asBoolean(false) ? job.replace() : job;
  }

  private <T extends NewRow<T>> T common(T row) {
    with("delay_ms", value -> row.delay(ms(value)));
    with("at", value -> row.at(OffsetDateTime.parse(value.asString()).toInstant()));
    with("idempotency_key",
        key -> row.idempotencyKey(request.path("idempotency_scope").asString("default"), key.asString()));
    return row.headers(strings("headers"));
  }

  /** The signature is the application's matter, which it would leave to a library. */
  private Object webhook() throws Exception {
    Map<String, String> headers = strings("headers");
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(Base64.getDecoder().decode(text("secret").replace("whsec_", "")), "HmacSHA256"));
    String signed = String.join(".", headers.get("Webhook-Id"), headers.get("Webhook-Timestamp"), text("body"));
    String signature = Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    if (!headers.get("Webhook-Signature").equals("v1," + signature)) {
      return "forged";
    }
    Event event = Event.ofVerifiedWebhook(headers, text("body").getBytes(UTF_8));
    return List.of(event.type(), List.of(event.aggregateType(), event.aggregateId()), JSON.readTree(event.body()),
        client.once(connection, Receipt.of("hook", event), () -> {}));
  }

  private Object recorded() throws SQLException {
    long position = client.position(connection);
    for (JsonNode type : request.get("written")) {
      client.emit(connection, NewEvent.of(type.asString(), Map.of("is", type)).aggregate("order", 1).header("a", "b"));
    }
    List<Event> events = client.writtenAfter(connection, position);
    if (!JSON.valueToTree(events.stream().map(Event::type).toList()).equals(request.get("expected"))) {
      throw new AssertionError("assertion");
    }
    List<Object> result = new ArrayList<>();
    events.forEach(event -> result.add(
        List.of(JSON.readTree(event.body()), List.of(event.aggregateType(), event.aggregateId()), event.headers())));
    return result;
  }

  private void with(String field, Consumer<JsonNode> use) {
    if (request.hasNonNull(field)) {
      use.accept(request.get(field));
    }
  }

  private String text(String field) {
    return request.path(field).asString("");
  }

  private Map<String, String> strings(String field) {
    Map<String, String> strings = new HashMap<>();
    request.path(field).properties().forEach(entry -> strings.put(entry.getKey(), entry.getValue().asString()));
    return strings;
  }

  private static Duration ms(JsonNode count) {
    return Duration.ofMillis(count.asLong());
  }
}
