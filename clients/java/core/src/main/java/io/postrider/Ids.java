package io.postrider;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** UUIDs of version 7 that increase within the process, so that jobs sort in the order of writing. */
final class Ids {
  private static final SecureRandom RANDOM = new SecureRandom();
  /** The time of the newest id, in units of 1/4096 ms. */
  private static final AtomicLong LAST = new AtomicLong();

  private Ids() {}

  static String next() {
    long stamp = LAST.accumulateAndGet(System.currentTimeMillis() << 12, (last, now) -> Math.max(last + 1, now));
    return new UUID(stamp >>> 12 << 16 | 0x7000 | stamp & 0xfff, RANDOM.nextLong() >>> 2 | Long.MIN_VALUE).toString();
  }
}
