package io.postrider.spring;

import io.postrider.Enqueued;
import io.postrider.Event;
import io.postrider.Locks;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.NewRow;
import io.postrider.Postrider;
import io.postrider.Work;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Writes events and jobs in Spring's current transaction, and refuses to write without one. It flushes JPA first,
 * except in an entity's callback. A database error is thrown as a {@code DataAccessException}.
 */
public class Outbox {
  private static final boolean HAS_JPA = ClassUtils.isPresent("jakarta.persistence.EntityManager", null)
      && ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", null);

  private final Postrider postrider;
  private final JdbcTemplate jdbc;

  public Outbox(Postrider postrider, DataSource dataSource) {
    this.postrider = postrider;
    this.jdbc = new JdbcTemplate(dataSource);
  }

  /** See {@link Postrider#emit}. */
  public String emit(NewEvent event) {
    return write(List.of(event), connection -> postrider.emit(connection, event));
  }

  /** See {@link Postrider#emitMany}. */
  public List<String> emitMany(List<NewEvent> events) {
    return write(events, connection -> postrider.emitMany(connection, events));
  }

  /** See {@link Postrider#enqueue}. */
  public Enqueued enqueue(NewJob job) {
    return write(List.of(job), connection -> postrider.enqueue(connection, job));
  }

  /** See {@link Postrider#enqueueMany}. */
  public List<Enqueued> enqueueMany(List<NewJob> jobs) {
    return write(jobs, connection -> postrider.enqueueMany(connection, jobs));
  }

  /**
   * Runs the body, and returns the events and jobs that were written meanwhile, for a test's assertions. It reads the
   * database, so it sees what the test's own transaction has written and what any other has committed.
   */
  public <E extends Throwable> List<Event> record(Work<E> body) throws E {
    long position = jdbc.execute((ConnectionCallback<Long>) postrider::position);
    body.run();
    return jdbc.execute((ConnectionCallback<List<Event>>) connection -> postrider.writtenAfter(connection, position));
  }

  private <T> T write(List<? extends NewRow<?>> rows, ConnectionCallback<T> statements) {
    OpenTransaction.require(jdbc.getDataSource()).noteLocks(rows);
    flushJpa();
    if (!OpenTransaction.suspendedMayBlock(rows)) {
      return jdbc.execute(statements);
    }
    return jdbc.execute(
        (Connection connection) -> Locks.withoutWaiting(connection, () -> statements.doInConnection(connection)));
  }

  static void flushJpa() {
    if (HAS_JPA) {
      Jpa.flush();
    }
  }

  /** A class of its own, which is loaded only if the application has JPA. */
  private static final class Jpa {
    /** Hibernate is not reentrant, and JPA has no way to ask whether it is flushing or calling a listener. */
    private static boolean isCalledByHibernate() {
      return StackWalker.getInstance()
          .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.hibernate.event.")));
    }

    /**
     * Hibernate would send its UPDATE at the commit, after the event has locked the aggregate. That deadlocks with a
     * transaction which has locked the row first.
     */
    static void flush() {
      Map.copyOf(TransactionSynchronizationManager.getResourceMap()).forEach((factory, resource) -> {
        if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isJoinedToTransaction()
            && !isCalledByHibernate()) {
          try {
            holder.getEntityManager().flush();
          } catch (RuntimeException error) {
            // The commit would have thrown Spring's exception, such as the one for a stale version.
            throw factory instanceof EntityManagerFactoryInfo info && info.getJpaDialect() != null
                ? DataAccessUtils.translateIfNecessary(error, info.getJpaDialect()) : error;
          }
        }
      });
    }
  }
}
