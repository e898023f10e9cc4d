package io.postrider;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** A point in time if {@code at} is set, and otherwise a delay from the database's now. */
record Due(Instant at, long delayMs) {
  static final Due NOW = new Due(null, 0);
  static final Instant FIRST = Instant.parse("0001-01-01T00:00:00Z");
  static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999Z");
  private static final DateTimeFormatter UTC =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Returns null if that is after the last time which a database can store. */
  Due plus(long ms) {
    if (at == null) {
      return new Due(null, delayMs + ms);
    }
    return at.plusMillis(ms).isAfter(LAST) ? null : new Due(at.plusMillis(ms), 0);
  }

  /** Times are sent as strings, which no driver moves to the zone of the JVM or the session. */
  String timestamp(String zone) {
    return at == null ? null : UTC.format(at) + zone;
  }
}
