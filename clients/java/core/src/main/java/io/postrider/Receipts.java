package io.postrider;

import static io.postrider.PostriderException.Reason.CONTENT_CONFLICT;
import static io.postrider.PostriderException.Reason.PARTLY_COMMITTED;
import static io.postrider.PostriderException.Reason.TRANSACTION_ENDED;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** The statements of the inbox. */
record Receipts(Sql sql) {
  /** Marks a receipt while its handler runs, because MySQL cannot refuse the handler's commit. */
  private static final byte[] UNFINISHED = new byte[32];
  /** Marks a receipt whose handler has returned after the end of its transaction, and may have committed since. */
  private static final byte[] ENDED = HexFormat.of().parseHex("ff".repeat(32));
  private static final String INSERT =
      "inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)";
  private static final String KEY = " WHERE consumer = ? AND source = ? AND message_id = ?";
  private static final ThreadLocal<Running> RUNNING = new ThreadLocal<>();

  private record Running(Event event, int depth) {}

  /** Returns the event whose handler runs on this thread, or null. */
  static Event cause() {
    return RUNNING.get() == null ? null : RUNNING.get().event();
  }

  private boolean claim(Receipt receipt, byte[] hashToStore) throws SQLException {
    if (sql.insertIfAbsent(INSERT, receipt.consumer, receipt.source, receipt.messageId, hashToStore)) {
      return true;
    }
    byte[] stored = sql.latest(row -> row.getBytes(1), "SELECT content_hash FROM @inbox_receipts" + KEY,
        receipt.consumer, receipt.source, receipt.messageId);
    String message = "the message " + receipt.messageId + " of the consumer " + receipt.consumer;
    if (Arrays.equals(stored, UNFINISHED)) {
      throw new PostriderException(PARTLY_COMMITTED, "An earlier attempt at " + message + " committed in the middle of"
          + " its handler. Check its work, delete its row in inbox_receipts, and retry.");
    } else if (Arrays.equals(stored, ENDED)) {
      throw new PostriderException(TRANSACTION_ENDED, "An earlier attempt at " + message + " went on after the end of"
          + " its transaction, and may have committed. Check its work, delete its row in inbox_receipts, and retry.");
    } else if (receipt.comparesContent && !Arrays.equals(stored, receipt.contentHash)) {
      throw new PostriderException(CONTENT_CONFLICT, "The inbox has processed " + message + " before, with different"
          + " content. If it is a copy in another encoding, skip it with @Inbox(ignoreContent = true) or"
          + " Receipt.ignoringContent. If it is another message, delete the row in inbox_receipts to process it.");
    }
    return false;
  }

  boolean exists(Receipt receipt) throws SQLException {
    return !sql.strings("SELECT 1 FROM @inbox_receipts" + KEY, receipt.consumer, receipt.source, receipt.messageId)
        .isEmpty();
  }

  <E extends Throwable> boolean once(Receipt receipt, Work<E> handler) throws SQLException, E {
    if (!claim(receipt, sql.isPostgres ? receipt.contentHash : UNFINISHED)) {
      return false;
    }
    Running outer = RUNNING.get();
    Running running = new Running(receipt.event(), outer == null ? 0 : outer.depth() + 1);
    String guard = "postrider_inbox_" + running.depth();
    // PostgreSQL runs the query of a held cursor at COMMIT, and this query fails.
    sql.execute(sql.pick("DECLARE " + guard + " CURSOR WITH HOLD FOR SELECT current_setting('A handler must not commit"
        + " the transaction that Postrider has given it')", "SAVEPOINT " + guard));
    RUNNING.set(running);
    try {
      handler.run();
    } finally {
      RUNNING.set(outer);
    }
    try {
      sql.execute(sql.pick("CLOSE ", "RELEASE SAVEPOINT ") + guard);
    } catch (SQLException error) {
      preventRepetition(receipt, error);
      throw new PostriderException(TRANSACTION_ENDED, "The transaction has ended or failed while the handler ran. A"
          + " handler must not commit, roll back, ignore a database error or, on MySQL, run DDL.", error);
    }
    if (!sql.isPostgres) {
      sql.update("UPDATE @inbox_receipts SET content_hash = ?" + KEY, receipt.contentHash, receipt.consumer,
          receipt.source, receipt.messageId);
    }
    return true;
  }

  /** Commits a receipt that keeps the handler from running again, if the guard's error shows that it must not. */
  private void preventRepetition(Receipt receipt, SQLException ofGuard) {
    try {
      // A deadlock is common on MySQL, and what follows it is in a new transaction.
      if (Sql.hasCode(ofGuard, ErrorCodes.LOST_GUARD) && (sql.isPostgres || !isInMysqlTransaction())) {
        sql.execute("ROLLBACK");
        sql.insertIfAbsent(INSERT, receipt.consumer, receipt.source, receipt.messageId, ENDED);
        sql.execute("COMMIT");
      }
    } catch (SQLException error) {
      ofGuard.addSuppressed(error);
    }
  }

  /** ProxySQL itself answers what begins with SET and a space. MariaDB before 11.1 has only the second name. */
  private boolean isInMysqlTransaction() {
    for (String variable : List.of("transaction_read_only", "tx_read_only")) {
      try {
        sql.execute("SET@@" + variable + " = 0");
      } catch (SQLException error) {
        if (Sql.hasCode(error, ErrorCodes.INSIDE_TRANSACTION)) {
          return true;
        }
      }
    }
    return false;
  }
}
