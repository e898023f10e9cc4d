package io.postrider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** An event or a job as a consumer sees it. The aggregate's type and id are null if it has none. */
public record Event(String id, String type, String aggregateType, String aggregateId, String contentType,
    Map<String, String> headers, byte[] body) {
  static final String JSON = "application/json";

  /** Reads a message of a broker, whose headers have lower-case names and include those of Postrider's format. */
  public static Event ofMessage(String id, Map<String, String> headers, byte[] body) {
    return new Event(id, headers.getOrDefault("postrider-type", ""), headers.get("postrider-aggregate-type"),
        headers.get("postrider-aggregate-id"), headers.getOrDefault("content-type", JSON), headers, body);
  }

  /** Reads a request of an HTTP route. It checks no signature, so verify that first. */
  public static Event ofVerifiedWebhook(Map<String, String> headers, byte[] body) {
    Map<String, String> decoded = new HashMap<>();
    headers.forEach((given, value) -> {
      String name = given.toLowerCase(Locale.ROOT);
      boolean isVerbatim = List.of("webhook-id", "baggage", "tracestate").contains(name);
      decoded.put(name, isVerbatim ? value : percentDecoded(value));
    });
    return ofMessage(decoded.get("webhook-id"), decoded, body);
  }

  /** Returns the body as UTF-8, such as the JSON of the payload. */
  public String text() {
    return new String(body, UTF_8);
  }

  /** Leaves out the headers and the payload, which must not reach a log. */
  @Override
  public String toString() {
    return "Event[" + id + ", " + type + "]";
  }

  Event withHeaders(Map<String, String> others) {
    return new Event(id, type, aggregateType, aggregateId, contentType, others, body);
  }

  long size() {
    return body.length + headers.entrySet().stream().mapToLong(h -> h.getKey().length() + h.getValue().length()).sum();
  }

  /** The hash that docs/reference/sql-contracts.md defines. */
  byte[] contentHash() {
    MessageDigest hash = sha256();
    add(hash, type);
    if (aggregateType == null || aggregateId == null) {
      hash.update((byte) '-');
    } else {
      add(hash, aggregateType, aggregateId);
    }
    add(hash, contentType, Integer.toString(headers.size()));
    headers.keySet().stream().sorted(Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned))
        .forEachOrdered(name -> add(hash, name, headers.get(name)));
    add(hash, body);
    return hash.digest();
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static String percentDecoded(String value) {
    try {
      return URLDecoder.decode(value.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException notEncoded) {
      return value;
    }
  }

  private static void add(MessageDigest hash, String... parts) {
    Stream.of(parts).forEachOrdered(part -> add(hash, part.getBytes(UTF_8)));
  }

  private static void add(MessageDigest hash, byte[] part) {
    hash.update((part.length + ":").getBytes(UTF_8));
    hash.update(part);
  }
}
