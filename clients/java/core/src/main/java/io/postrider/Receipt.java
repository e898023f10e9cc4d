package io.postrider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** An event that a consumer has received, and the values with which the inbox recognizes its duplicates. */
public final class Receipt {
  final String consumer;
  final String source;
  final String messageId;
  final byte[] contentHash;
  final boolean comparesContent;
  private final Event event;
  private final Store store;

  private Receipt(String consumer, String source, String messageId, byte[] contentHash, boolean comparesContent,
      Event event, Store store) {
    this.consumer = Checks.name("The consumer", consumer);
    this.source = Checks.name("The source", source);
    this.messageId = Checks.name("The message's id", messageId);
    this.contentHash = contentHash;
    this.comparesContent = comparesContent;
    this.event = event;
    this.store = store;
  }

  /** Each consumer processes an event once. */
  public static Receipt of(String consumer, Event event) {
    return of(consumer, "default", event);
  }

  /** The source names the sender, within which ids are unique. */
  public static Receipt of(String consumer, String source, Event event) {
    return of(consumer, source, event, null);
  }

  private static Receipt of(String consumer, String source, Event event, Store store) {
    return new Receipt(consumer, source, event.id(), event.withHeaders(Map.of()).contentHash(), true, event, store);
  }

  /**
   * Reads a request of {@code postrider worker --http} or {@code postrider receive --http}. The function returns a
   * header by its name, or null.
   */
  public static Receipt ofRequest(UnaryOperator<String> header, byte[] body) {
    Object line = Json.read(new String(body, UTF_8));
    Checks.require(line instanceof Map && header.apply("Postrider-Job") != null,
        "The request is not from `postrider worker --http` or `postrider receive --http`.");
    Map<?, ?> fields = (Map<?, ?>) line;
    byte[] payload = fields.get("payload_base64") instanceof String encoded ? Base64.getDecoder().decode(encoded)
        : fields.get("payload") instanceof String text ? text.getBytes(UTF_8) : new byte[0];
    Event event = new Event((String) fields.get("id"), (String) fields.get("type"),
        (String) fields.get("aggregate_type"), (String) fields.get("aggregate_id"), (String) fields.get("content_type"),
        Json.strings(fields.get("headers")), payload);
    String hash = header.apply("Postrider-Content-Hash");
    Store store = Store.ofRequest(header);
    if (hash == null) {
      return of(header.apply("Postrider-Job"), "queue:" + header.apply("Postrider-Queue"), event, store);
    }
    // The body has the id unchanged, whereas servers differ in how they decode a header.
    return new Receipt(header.apply("Postrider-Consumer"), header.apply("Postrider-Source"), event.id(),
        HexFormat.of().parseHex(hash), true, event, store);
  }

  /** Makes any message with a known id a duplicate, for senders whose copies differ in their encoding. */
  public Receipt ignoringContent() {
    return new Receipt(consumer, source, messageId, contentHash, false, event, store);
  }

  /** Returns the job's store, if the worker's configuration has many. */
  public Optional<Store> store() {
    return Optional.ofNullable(store);
  }

  public Event event() {
    return event;
  }
}
