package io.postrider;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The locks that one transaction's writes may hold, for a framework that suspends transactions. A database cannot see
 * the deadlock of a thread that waits for its own suspended transaction.
 */
public final class Locks {
  /** Bounds the memory of a huge transaction, whose later locks go unnoticed. */
  private static final int MAX_NAMES = 100_000;

  private final Set<String> names = new HashSet<>();

  /** A call of {@link Postrider} that returns its result. */
  public interface Write<T> {
    T run() throws SQLException;
  }

  public void add(List<? extends NewRow<?>> rows) {
    rows.stream().flatMap(NewRow::lockNames).takeWhile(name -> names.size() < MAX_NAMES).forEach(names::add);
  }

  public boolean mayBlock(List<? extends NewRow<?>> rows) {
    return rows.stream().flatMap(NewRow::lockNames).anyMatch(names::contains);
  }

  /**
   * Runs a write that a suspended transaction may block, and throws instead of waiting. Only the database knows whether
   * that transaction has the lock: it may have failed, returned to a savepoint, or skipped its row as a duplicate.
   */
  public static <T> T withoutWaiting(Connection transaction, Write<T> write) throws SQLException {
    Sql sql = new Sql(transaction, "", "");
    String timeout = sql.strings(sql.pick("SHOW lock_timeout", "SELECT (@@innodb_lock_wait_timeout)")).get(0);
    String set = sql.pick("SET LOCAL lock_timeout = '%s'", "SET innodb_lock_wait_timeout = %s");
    sql.execute(set.formatted(sql.pick("200ms", "1"))); // One second is MySQL's minimum.
    try {
      return sql.isPostgres ? sql.atomically(write::run) : write.run();
    } catch (SQLException error) {
      if (Sql.hasCode(error, ErrorCodes.LOCK_TIMEOUT)) {
        throw new PostriderException(PostriderException.Reason.SELF_DEADLOCK, "This write would wait for a transaction"
            + " that its own thread has suspended, as REQUIRES_NEW does, and that has written the same aggregate, id or"
            + " key. Write both in one transaction, let the caller write after this call, or use another aggregate.",
            error);
      }
      throw error;
    } finally {
      if (!transaction.isClosed()) {
        sql.execute(set.formatted(timeout));
      }
    }
  }
}
