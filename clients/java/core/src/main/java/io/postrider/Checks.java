package io.postrider;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.regex.Pattern;

/** Refuses what the database would refuse or cut, before a statement can end the caller's transaction. */
final class Checks {
  private static final int MAX_HEADER_BYTES = 4 << 20;
  private static final Pattern PRINTABLE = Pattern.compile("[^\\x00-\\x1f\\x7f]+");

  private Checks() {}

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Java would write a question mark for half of a surrogate pair. */
  static boolean isUnicode(String text) {
    int at = 0;
    while (at < text.length()) {
      int c = text.codePointAt(at);
      if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
        return false;
      }
      at += Character.charCount(c);
    }
    return true;
  }

  static String name(String what, Object value) {
    String name = value == null ? "" : value.toString();
    if (name.getBytes(UTF_8).length > 255 || !isUnicode(name) || !PRINTABLE.matcher(name).matches()) {
      throw new IllegalArgumentException(what + " must have 1 to 255 bytes of UTF-8 and no control characters.");
    }
    return name;
  }

  /** Returns the event if a relay can read its headers. */
  static Event headers(Event event) {
    require(event.headers().isEmpty() || Json.write(event.headers()).getBytes(UTF_8).length <= MAX_HEADER_BYTES,
        "The headers can have at most 4 MiB as JSON. Move some into the payload.");
    return event;
  }

  static int range(String what, int value, int minimum, int maximum) {
    require(value >= minimum && value <= maximum, what + " must be from " + minimum + " to " + maximum + ".");
    return value;
  }

  static long millis(String what, Duration value, long minimumMs, int maximumDays) {
    require(value.compareTo(Duration.ofMillis(minimumMs)) >= 0 && value.compareTo(Duration.ofDays(maximumDays)) <= 0,
        what + " must be from " + minimumMs + " ms to " + maximumDays + " days.");
    return value.toMillis();
  }

  static void tableNames(String schema, String prefix) {
    String pattern = "([a-z_][a-z0-9_]*)?";
    require(schema.matches(pattern) && prefix.matches(pattern),
        "Postrider's schema and prefix may contain a-z, 0-9 and _, and must not start with a digit.");
  }
}
