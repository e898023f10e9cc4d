package io.postrider;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A job to be written. docs/reference/job-options.md defines its options. */
public final class NewJob extends NewRow<NewJob> {
  /** The changes of a job's state for which Postrider can write an event. */
  public enum Hook { COMPLETED, RETRY, FAILED, DEATH }

  /** Whether the later jobs of a serial key wait behind a dead letter until it is retried or discarded, or pass it. */
  public enum OnFailed { HALT, SKIP }

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.:-]{1,255}");
  private static final Pattern QUEUE = Pattern.compile("[a-z0-9_.-]{1,64}");
  private static final String JITTER = "postrider-retry-jitter";
  private static final long DAY_MS = 86_400_000;
  private static final int DEFAULT_ATTEMPTS = 31;

  private String queue = "default";
  private int priority;
  private List<Long> delaysMs = List.of(1000L, 5000L, 30_000L, 120_000L, 600_000L, 1_800_000L, 3_600_000L);
  private int listedAttempts = DEFAULT_ATTEMPTS;
  private Integer maxAttempts;
  private long timeoutMs = 600_000;
  private Long timeoutLimitMs;
  private boolean failsAfterCrash;
  private Integer maxCrashes;
  private String serialKey;
  private int serialLimit = 1;
  private OnFailed onFailed;
  private String uniqueKey;
  private boolean replaces;
  private String fairnessKey;
  private Long expiresAfterMs;
  private final Map<String, String> hooks = new TreeMap<>();

  private NewJob(String name, Object payload) {
    super(name, payload);
  }

  /** The payload must be JSON; see {@link NewEvent#of}. */
  public static NewJob of(String name, Object payload) {
    Checks.require(NAME.matcher(name).matches(), "A job's name must have 1 to 255 letters, digits, _, ., : or -.");
    return new NewJob(name, payload);
  }

  @Override
  NewJob self() {
    return this;
  }

  @Override
  Stream<String> lockNames() {
    return Stream.concat(super.lockNames(), Stream.ofNullable(uniqueKey).map(key -> "job " + name + " " + key));
  }

  /** The default is {@code default}. */
  public NewJob queue(String chosen) {
    Checks.require(QUEUE.matcher(chosen).matches(), "A queue must have 1 to 64 lower-case letters, digits, _, . or -.");
    queue = chosen;
    return this;
  }

  /** Lower numbers run first. The default is 0. */
  public NewJob priority(int number) {
    priority = Checks.range("The priority", number, -100, 100);
    return this;
  }

  /** The default is one more than there are retry delays. Further attempts repeat the last delay. */
  public NewJob maxAttempts(int count) {
    maxAttempts = Checks.range("The number of attempts", count, 1, 65);
    return this;
  }

  /** The default grows from a second to an hour, and lasts for a day. */
  public NewJob retryDelays(Duration... delays) {
    listedAttempts = Checks.range("The number of retry delays", delays.length, 0, 64) + 1;
    delaysMs = Stream.of(delays).map(delay -> Checks.millis("A retry delay", delay, 1, 30)).toList();
    headers.remove(JITTER);
    return this;
  }

  /** Replaces the retry delays with growing ones. Each is shortened by a random share of up to {@code jitter}. */
  public NewJob backoff(Duration initial, double factor, Duration maximum, double jitter) {
    long first = Checks.millis("The initial delay", initial, 1, 30);
    long last = Checks.millis("The maximum delay", maximum, first, 30);
    Checks.require(factor >= 1 && factor <= 100 && jitter >= 0 && jitter <= 1,
        "The factor must be from 1 to 100, and the jitter from 0 to 1.");
    delaysMs = IntStream.range(0, 64).mapToObj(n -> Math.round(Math.min(first * Math.pow(factor, n), last))).toList();
    listedAttempts = DEFAULT_ATTEMPTS;
    return header(JITTER, Long.toString(Math.round(jitter * 100)));
  }

  /** Limits one attempt. The default is 10 minutes. */
  public NewJob timeout(Duration timeout) {
    timeoutMs = Checks.millis("The timeout", timeout, 100, 7);
    return this;
  }

  /** Limits the extensions of an attempt's timeout. The default is one day, or the timeout if that is longer. */
  public NewJob timeoutLimit(Duration limit) {
    timeoutLimitMs = Checks.millis("The timeout limit", limit, 100, 7);
    return this;
  }

  /** Makes the job a dead letter when its worker crashes, instead of retrying it. */
  public NewJob failOnWorkerDeath() {
    failsAfterCrash = true;
    return this;
  }

  /** The number of worker crashes after which the job is still retried. The default is 2. */
  public NewJob maxDeaths(int count) {
    maxCrashes = Checks.range("The number of worker crashes", count, 0, 100);
    return this;
  }

  /** Jobs of a queue that have the same key run one at a time, in order. */
  public NewJob serialKey(String key) {
    serialKey = Checks.name("The serial key", key);
    return this;
  }

  /** Lets this many jobs with the same serial key run at once. */
  public NewJob serialLimit(int limit) {
    serialLimit = Checks.range("The serial limit", limit, 1, 1000);
    return this;
  }

  /** The default is {@code HALT} for a serial key with the limit 1. */
  public NewJob onFailed(OnFailed policy) {
    onFailed = policy;
    return this;
  }

  /** While a job with this name and key waits or runs, a new one is skipped. */
  public NewJob uniqueKey(String key) {
    uniqueKey = Checks.name("The unique key", key);
    return this;
  }

  /** Takes the unique key from the job that has it. That job is cancelled if it waits, and ends first if it runs. */
  public NewJob replace() {
    replaces = true;
    return this;
  }

  /** Jobs of a queue that have different keys, such as their tenants, take turns. */
  public NewJob fairnessKey(String key) {
    fairnessKey = Checks.name("The fairness key", key);
    return this;
  }

  /** No attempt starts later than this after the job is first due. The job is cancelled instead. */
  public NewJob expiresAfter(Duration period) {
    expiresAfterMs = Checks.millis("The expiry", period, 1, 365);
    return this;
  }

  /** Names the type of the event that Postrider writes at this change of state. */
  public NewJob hook(Hook hook, String eventType) {
    Checks.require(!Checks.name("A hook's event type", eventType).contains("*"), "A hook's type must not contain *.");
    hooks.put(hook.name().toLowerCase(Locale.ROOT) + "_event", eventType);
    return this;
  }

  /** The options with their defaults. Jobs whose options are equal can share a statement. */
  record Options(String queue, int priority, Due due, List<Long> retryDelays, long timeoutMs, long timeoutLimitMs,
      String onWorkerDeath, int maxDeaths, String serialKey, int serialLimit, String uniqueKey, boolean replace,
      String fairnessKey, Long expiresAfterMs, Map<String, String> hooks, String onFailed) {}

  /** Checks the rules that concern several options. */
  Options options() {
    int retries = (maxAttempts == null ? listedAttempts : maxAttempts) - 1;
    long limitMs = timeoutLimitMs == null ? Math.max(timeoutMs, DAY_MS) : timeoutLimitMs;
    Checks.require(retries == 0 || !delaysMs.isEmpty(), "A job with several attempts needs a retry delay.");
    Checks.require(limitMs >= timeoutMs, "The timeout limit must be at least the timeout, by default 10 minutes.");
    Checks.require(uniqueKey == null || idempotencyKey == null, "Give either a unique key or an idempotency key.");
    Checks.require(uniqueKey != null || !replaces, "replace() needs a unique key.");
    Checks.require(uniqueKey == null || expiresAfterMs == null || replaces,
        "A unique key with an expiry needs replace(), or a job could be skipped for one that then expires.");
    Checks.require(serialLimit == 1 || serialKey != null && !replaces,
        "A serial limit needs a serial key, and with replace() it must be 1, so that the newest job runs last.");
    Checks.require(onFailed != OnFailed.HALT || serialKey != null, "OnFailed.HALT needs a serial key.");
    boolean halts = onFailed == null ? serialKey != null && serialLimit == 1 : onFailed == OnFailed.HALT;
    List<Long> delays = new ArrayList<>(delaysMs.subList(0, Math.min(retries, delaysMs.size())));
    while (delays.size() < retries) {
      delays.add(delaysMs.getLast());
    }
    return new Options(queue, priority, due == null ? Due.NOW : due, delays, timeoutMs, limitMs,
        failsAfterCrash ? "fail" : "retry", maxCrashes != null ? maxCrashes : failsAfterCrash ? 0 : 2, serialKey,
        serialLimit, uniqueKey, replaces, fairnessKey, expiresAfterMs, hooks.isEmpty() ? null : new TreeMap<>(hooks),
        halts ? "halt" : "skip");
  }
}
