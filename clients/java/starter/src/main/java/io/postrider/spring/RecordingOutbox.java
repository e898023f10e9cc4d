package io.postrider.spring;

import io.postrider.Enqueued;
import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.Postrider;
import io.postrider.Work;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * An outbox for tests, which keeps events and jobs in memory and delivers nothing. A test asks for it with
 * {@code @Import(RecordingOutbox.class)}, or constructs it. No property or component scan turns it on.
 *
 * <p>If the context has a data source, it needs a transaction as {@link Outbox} does, and forgets what is rolled back.
 * It takes no locks, and never skips or refuses a row for its key or version. All threads can share it.
 */
@Primary
@Import(OpenTransaction.Announcer.class) // A test slice, such as @DataJpaTest, leaves out the auto-configuration.
public class RecordingOutbox extends Outbox {
  private final Postrider postrider;
  private final DataSource dataSource;
  private final AtomicLong position = new AtomicLong();
  private final NavigableMap<Long, List<Event>> writes = new ConcurrentSkipListMap<>();

  /** Makes an outbox for a test without a Spring context, with Jackson's default settings. */
  public RecordingOutbox() {
    this(new StaticListableBeanFactory(), new StandardEnvironment());
  }

  @Autowired
  RecordingOutbox(ListableBeanFactory beans, Environment environment) {
    super(new Postrider(), new DelegatingDataSource()); // Every method that would use these is overridden.
    postrider = beans.getBeanProvider(Postrider.class).getIfAvailable(
        () -> new Postrider().withSerializer(PostriderAutoConfiguration.serializer(beans, environment)));
    dataSource = PostriderAutoConfiguration.findDataSource(beans, environment.getProperty("postrider.data-source"));
    LogFactory.getLog(RecordingOutbox.class).warn("RecordingOutbox is in use, so no event or job is delivered.");
  }

  @Override
  public String emit(NewEvent event) {
    return keep(List.of(postrider.preview(event))).get(0);
  }

  @Override
  public List<String> emitMany(List<NewEvent> events) {
    return keep(postrider.previewMany(events));
  }

  @Override
  public Enqueued enqueue(NewJob job) {
    return new Enqueued(keep(List.of(postrider.preview(job))).get(0), false);
  }

  @Override
  public List<Enqueued> enqueueMany(List<NewJob> jobs) {
    return keep(postrider.previewMany(jobs)).stream().map(id -> new Enqueued(id, false)).toList();
  }

  /** Runs the body, and returns what any thread has written meanwhile and has not rolled back. */
  @Override
  public <E extends Throwable> List<Event> record(Work<E> body) throws E {
    long start = position.get();
    body.run();
    return writtenAfter(start);
  }

  /** Returns the events and jobs since the last {@link #clear}, in order. */
  public List<Event> written() {
    return writtenAfter(0);
  }

  public void clear() {
    writes.clear();
  }

  private List<Event> writtenAfter(long start) {
    return writes.tailMap(start, false).values().stream().flatMap(List::stream).toList();
  }

  private List<String> keep(List<Event> events) {
    long number = position.incrementAndGet();
    if (dataSource != null) {
      OpenTransaction.require(dataSource).onRollback(() -> writes.remove(number));
      flushJpa();
    }
    writes.put(number, events);
    return events.stream().map(Event::id).toList();
  }
}
