package io.postrider;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** What a new event and a new job have in common. Each setter checks its value, and returns this object. */
public abstract sealed class NewRow<T extends NewRow<T>> permits NewEvent, NewJob {
  final String name;
  final Object payload;
  final Map<String, String> headers = new LinkedHashMap<>();
  Due due;
  String idempotencyScope;
  String idempotencyKey;

  NewRow(String name, Object payload) {
    this.name = name;
    this.payload = payload;
  }

  abstract T self();

  /** Names what a write of this row locks until its transaction ends. */
  Stream<String> lockNames() {
    return Stream.ofNullable(idempotencyKey).map(key -> "key " + idempotencyScope + "\n" + key);
  }

  public T header(String header, String value) {
    Checks.require(value != null && value.indexOf(0) < 0 && Checks.isUnicode(value),
        "A header's value must be valid Unicode without a zero byte.");
    headers.put(Checks.name("A header's name", header), value);
    return self();
  }

  public T headers(Map<String, String> more) {
    more.forEach(this::header);
    return self();
  }

  /** Delays it by up to 10 years of the database's clock. A negative delay means now. */
  public T delay(Duration delay) {
    Checks.require(due == null || due.at() == null, "Give either a time or a delay.");
    due = new Due(null, delay.isNegative() ? 0 : Checks.millis("The delay", delay, 0, 3650));
    return self();
  }

  /** Delays it until this time. */
  public T at(Instant time) {
    Checks.require(due == null || due.at() != null, "Give either a time or a delay.");
    Checks.require(!time.isBefore(Due.FIRST) && !time.isAfter(Due.LAST), "The time must be in the years 1 to 9999.");
    due = new Due(time, 0);
    return self();
  }

  /** A repeated call with this key and the same content writes nothing, and returns the first call's id. */
  public T idempotencyKey(String key) {
    return idempotencyKey("default", key);
  }

  /** The scope is the namespace of the key. */
  public T idempotencyKey(String scope, String key) {
    idempotencyScope = Checks.name("The idempotency scope", scope);
    idempotencyKey = Checks.name("The idempotency key", key);
    return self();
  }
}
