package io.postrider;

import io.postrider.NewJob.Options;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The statements of docs/internals/job-contracts.md that write jobs. */
record JobWriter(Sql sql) {
  private static final int MAX_UNIQUE_KEY_TRIES = 10;
  private static final String HAS_KEY = "job = ? AND open_unique_key = ?";
  /** Finds a unique key on MySQL without locking a gap of its index, but misses newer jobs. */
  private static final String HAS_KEY_IN_SNAPSHOT =
      "id = (SELECT id FROM @outbox_deliveries WHERE " + HAS_KEY + ") AND status IN ('pending', 'dispatched')";
  private static final String SELECT_HOLDER =
      "SELECT id, status, dispatch_id IS NOT NULL OR generation > 1 FROM @outbox_deliveries WHERE ";
  private static final String JOB_COLUMNS = "id, event_seq, event_id, route, status, kind, transport, job, timeout_ms,"
      + " timeout_limit_ms, on_worker_death, max_deaths, hooks, queue, retry_delays, priority, unique_key, serial_key,"
      + " serial_limit, on_failed, fairness_key, available_at, expires_at";
  /** Selects the first of those columns from the job's event. The options follow. */
  private static final String FROM_EVENT = "id, seq, id, '@enqueue', 'pending', 'job', 'database', type, ";

  /** The open job with a unique key. */
  private record Holder(String id, boolean waits, boolean hasBegun) {}

  record Row(Event event, Options options) {
    boolean differsOnlyInPayload(Row other) {
      return options.equals(other.options) && event.type().equals(other.event.type())
          && event.headers().equals(other.event.headers());
    }
  }

  Enqueued write(Row job, IdempotencyKey key) throws SQLException {
    if (sql.isPostgres && key == null && job.options().uniqueKey() == null && job.options().serialKey() == null) {
      insertOnPostgres(job);
      return new Enqueued(job.event().id(), false);
    }
    List<Enqueued> written = sql.isPostgres ? callFunction(List.of(job), key)
        : IdempotencyKey.writeIfNew(sql, key, () -> sql.atomically(() -> insertOnMysql(List.of(job))));
    if (written != null && !written.isEmpty()) {
      return written.get(0);
    }
    String event = key.earlierEvent(sql);
    List<String> jobs = sql.strings("SELECT d.id FROM @outbox_deliveries AS d JOIN @outbox_events AS e"
        + " ON e.seq = d.event_seq WHERE e.id = " + sql.cast("uuid") + " ORDER BY d.generation", event);
    return new Enqueued(jobs.isEmpty() ? event : jobs.get(0), true);
  }

  List<Enqueued> writeMany(List<Row> jobs) throws SQLException {
    return sql.isPostgres ? callFunction(jobs, null) : sql.atomically(() -> insertOnMysql(jobs));
  }

  /**
   * For one job without keys, this costs the server a third less than postrider_enqueue_jobs. Unlike postrider_enqueue,
   * it takes all other options, and gives the job the id of its event.
   */
  private void insertOnPostgres(Row job) throws SQLException {
    Event event = job.event();
    List<Object> values = new ArrayList<>();
    Collections.addAll(values, event.id(), event.type(), Sql.headersOf(event), event.text());
    String options = optionExpressions(job.options(), null, values);
    sql.update("WITH event AS (INSERT INTO @outbox_events (id, type, headers, payload, routed_at)"
        + " SELECT CAST(? AS uuid), ?, ?, ?, clock_timestamp()" + sql.mayAddWork() + " RETURNING id, seq, type)"
        + " INSERT INTO @outbox_deliveries (" + JOB_COLUMNS + ", slot) SELECT " + FROM_EVENT + options
        + ", CAST(CAST('x' || md5(CAST(id AS text)) AS bit(14)) AS integer) FROM event", values.toArray());
  }

  private List<Enqueued> callFunction(List<Row> jobs, IdempotencyKey key) throws SQLException {
    boolean areAlike = jobs.stream().allMatch(jobs.get(0)::differsOnlyInPayload);
    List<Map<String, Object>> elements = new ArrayList<>();
    for (Row job : jobs) {
      Map<String, Object> element = areAlike ? new HashMap<>() : fields(job);
      element.put("id", job.event().id());
      element.put("payload", job.event().text());
      elements.add(element);
    }
    return IdempotencyKey.queryIfNew(sql, key, row -> new Enqueued(row.getString(1), row.getBoolean(2)),
        "SELECT id, outcome = 'skipped' FROM @postrider_enqueue_jobs(CAST(? AS jsonb), CAST(? AS jsonb))", "",
        List.of(Json.write(elements), areAlike ? Json.write(fields(jobs.get(0))) : "{}"));
  }

  private static Map<String, Object> fields(Row job) {
    Options options = job.options();
    Map<String, Object> fields = new HashMap<>();
    fields.put("job", job.event().type());
    fields.put("headers", job.event().headers().isEmpty() ? null : job.event().headers());
    fields.put("queue", options.queue());
    fields.put("priority", options.priority());
    fields.put("run_at", options.due().timestamp("Z"));
    fields.put("delay_ms", options.due().delayMs() == 0 ? null : options.due().delayMs());
    fields.put("retry_delays", options.retryDelays());
    fields.put("timeout_ms", options.timeoutMs());
    fields.put("timeout_limit_ms", options.timeoutLimitMs());
    fields.put("on_worker_death", options.onWorkerDeath());
    fields.put("max_deaths", options.maxDeaths());
    fields.put("serial_key", options.serialKey());
    fields.put("serial_limit", options.serialKey() == null ? null : options.serialLimit());
    fields.put("on_failed", options.onFailed());
    fields.put("unique_key", options.uniqueKey());
    fields.put("replace", options.replace() ? true : null);
    fields.put("fairness_key", options.fairnessKey());
    fields.put("expires_after_ms", options.expiresAfterMs());
    fields.put("hooks", options.hooks());
    return fields;
  }

  /** Neighbours that have the same options and no unique key share their statements. */
  private List<Enqueued> insertOnMysql(List<Row> jobs) throws SQLException {
    List<Enqueued> written = new ArrayList<>();
    while (written.size() < jobs.size()) {
      Row first = jobs.get(written.size());
      if (first.options().uniqueKey() != null) {
        written.add(insertUnique(first));
        continue;
      }
      List<Row> alike = jobs.subList(written.size(), jobs.size()).stream()
          .takeWhile(job -> job.options().equals(first.options())).toList();
      for (List<Row> chunk : Sql.chunks(alike, job -> job.event().size())) {
        insertEvents(chunk);
        insertJobs(chunk, first.options().serialKey());
        chunk.forEach(job -> written.add(new Enqueued(job.event().id(), false)));
      }
    }
    return written;
  }

  /** Takes the unique key from a job that has begun, and with {@code replace} from any job. */
  private Enqueued insertUnique(Row job) throws SQLException {
    sql.lockAggregates(List.of(lockOf(job)));
    for (int tries = 0; tries < MAX_UNIQUE_KEY_TRIES; tries++) {
      List<Holder> open = sql.query(
          row -> new Holder(row.getString(1), row.getString(2).equals("pending"), row.getBoolean(3)),
          SELECT_HOLDER + (tries == 0 ? HAS_KEY_IN_SNAPSHOT : HAS_KEY) + " FOR UPDATE", job.event().type(),
          job.options().uniqueKey());
      if (!open.isEmpty() && !open.get(0).hasBegun() && !job.options().replace()) {
        return new Enqueued(open.get(0).id(), true);
      }
      Enqueued inserted = sql.atomically(() -> insertAfter(open, job));
      if (inserted != null) {
        return inserted;
      }
    }
    throw new SQLException("Other writers keep taking the unique key. Roll back and repeat.", "40001");
  }

  private static String lockOf(Row job) {
    return job.event().type() + " " + job.options().uniqueKey();
  }

  /** Returns null if another job has the unique key. */
  private Enqueued insertAfter(List<Holder> open, Row job) throws SQLException {
    String serialKey = job.options().serialKey();
    if (serialKey == null && (job.options().replace() || !open.isEmpty())) {
      serialKey = "replace:" + Sql.lockHash(lockOf(job));
    }
    for (Holder holder : open) {
      releaseUniqueKey(holder, holder.waits() && job.options().replace(), serialKey);
    }
    insertEvents(List.of(job));
    return insertJobs(List.of(job), serialKey) ? new Enqueued(job.event().id(), false) : null;
  }

  /** Cancels a job, or gives it the serial key for which its successor waits. */
  private void releaseUniqueKey(Holder holder, boolean cancels, String serialKey) throws SQLException {
    if (cancels) {
      sql.update("UPDATE @outbox_deliveries SET finished_at = utc_timestamp(6), failure_code = 'replaced',"
          + " failure_detail = '', status = 'cancelled' WHERE id = ?", holder.id());
      return;
    }
    sql.update("UPDATE @outbox_deliveries SET unique_key = NULL WHERE id = ?", holder.id());
    sql.update("UPDATE IGNORE @outbox_deliveries SET serial_key = ?, serial_limit = 1,"
        + " serial_slot = CASE status WHEN 'dispatched' THEN 0 END WHERE id = ? AND serial_key IS NULL",
        serialKey, holder.id());
  }

  /** Stores the events as routed, because no relay has to route them. */
  private void insertEvents(List<Row> jobs) throws SQLException {
    List<Object> values = new ArrayList<>();
    for (Row job : jobs) {
      Collections.addAll(values, job.event().id(), job.event().type(), Sql.headersOf(job.event()), job.event().body());
    }
    sql.update("INSERT INTO @outbox_events (id, type, headers, payload, routed_at) VALUES "
        + Sql.repeated("(?, ?, ?, ?, utc_timestamp(6))", jobs.size()), values.toArray());
  }

  /** Gives all jobs the options of the first. Returns false if an open job has the unique key. */
  private boolean insertJobs(List<Row> jobs, String serialKey) throws SQLException {
    Options options = jobs.get(0).options();
    List<Object> values = new ArrayList<>();
    String expressions = optionExpressions(options, serialKey, values);
    jobs.forEach(job -> values.add(job.event().id()));
    // A scan would lock other events.
    String target = "outbox_deliveries (" + JOB_COLUMNS + ") SELECT " + FROM_EVENT + expressions
        + " FROM @outbox_events FORCE INDEX (" + sql.prefix + "outbox_events_id_key) WHERE id IN ("
        + Sql.repeated("?", jobs.size()) + ")";
    return options.uniqueKey() != null ? sql.insertIfAbsent(target, values.toArray())
        : sql.update("INSERT INTO @" + target, values.toArray()) > 0;
  }

  /** Returns the expressions for the options among JOB_COLUMNS, and adds the values of their placeholders. */
  private String optionExpressions(Options options, String serialKey, List<Object> values) {
    int start = values.size();
    Collections.addAll(values, options.timeoutMs(), options.timeoutLimitMs(), options.onWorkerDeath(),
        options.maxDeaths(), options.hooks() == null ? null : Json.write(options.hooks()), options.queue(),
        Json.write(options.retryDelays()), options.priority(), options.uniqueKey(), serialKey,
        serialKey == null ? null : options.serialLimit(), options.onFailed(), options.fairnessKey());
    Due expiry = options.expiresAfterMs() == null ? null : options.due().plus(options.expiresAfterMs());
    return Sql.repeated("?", values.size() - start) + ", " + sql.time(options.due(), values) + ", "
        + sql.time(expiry, values);
  }
}
