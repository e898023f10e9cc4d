package io.postrider.spring;

import static io.postrider.PostriderException.Reason.CONFIGURATION;
import static io.postrider.PostriderException.Reason.TRANSACTION_ENDED;

import io.postrider.Event;
import io.postrider.Postrider;
import io.postrider.PostriderException;
import io.postrider.Receipt;
import io.postrider.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The inbox for code that is not a listener with {@link Inbox}, such as a controller or a loop over a batch. */
public class InboxTemplate {
  private final Postrider postrider;
  private final DataSource dataSource;
  private final Supplier<PlatformTransactionManager> managers;

  /** The supplier returns the manager that begins a transaction if none is open, or null. */
  public InboxTemplate(Postrider postrider, DataSource dataSource, Supplier<PlatformTransactionManager> managers) {
    this.postrider = postrider;
    this.dataSource = dataSource;
    this.managers = managers;
  }

  /**
   * Stores the receipt and runs the handler in one transaction, or returns false for a duplicate. It joins the open
   * transaction, if there is one. After any exception, that transaction can no longer commit. A new one begins
   * in the receipt's store, so a routing data source can ask {@link io.postrider.Store#current}.
   */
  public <E extends Throwable> boolean once(Receipt receipt, Work<E> handler) throws E {
    if (receipt.store().isEmpty()) {
      return inTransaction(receipt, handler);
    }
    AtomicBoolean isNew = new AtomicBoolean();
    receipt.store().get().<E>run(() -> isNew.set(inTransaction(receipt, handler)));
    return isNew.get();
  }

  private <E extends Throwable> boolean inTransaction(Receipt receipt, Work<E> handler) throws E {
    // A new transaction within one of another database would commit the receipt before the handler's work.
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      return join(receipt, handler);
    }
    PlatformTransactionManager manager = managers.get();
    if (manager == null) {
      throw new PostriderException(CONFIGURATION, "The application has no primary transaction manager. Name the one of"
          + " Postrider's data source in @Transactional on the method that uses the inbox.");
    }
    TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
    boolean isNew;
    try {
      isNew = join(receipt, handler);
    } catch (Throwable error) {
      try {
        manager.rollback(transaction);
      } catch (RuntimeException lostConnection) {
        error.addSuppressed(lostConnection);
      }
      throw error;
    }
    manager.commit(transaction);
    return isNew;
  }

  /** Lets a test call a listener that has {@link Inbox} without a broker, as if this event had arrived. */
  public <E extends Throwable> void deliver(Event event, Work<E> callOfListener) throws E {
    InboxListeners.receiving(event, callOfListener);
  }

  private <E extends Throwable> boolean join(Receipt receipt, Work<E> handler) throws E {
    OpenTransaction transaction = OpenTransaction.require(dataSource);
    try {
      boolean isNew = onConnection(transaction, receipt, handler);
      if (transaction.isRollbackOnly()) { // Spring might roll back without an exception, and acknowledge the message.
        throw new PostriderException(TRANSACTION_ENDED, "The handler has returned, but its transaction is marked as"
            + " rollback-only, so the message has not been processed.");
      }
      return isNew;
    } catch (Throwable error) {
      transaction.forbidCommit(error);
      throw error;
    }
  }

  private <E extends Throwable> boolean onConnection(OpenTransaction transaction, Receipt receipt, Work<E> handler)
      throws E {
    Connection connection = DataSourceUtils.getConnection(dataSource);
    try {
      boolean isNew = postrider.once(connection, receipt, handler);
      if (isNew) { // The transaction keeps this connection until it ends.
        transaction.checkBeforeCommit(() -> postrider.requireReceipt(connection, receipt));
      }
      return isNew;
    } catch (SQLException error) {
      RuntimeException translated = new SQLExceptionSubclassTranslator().translate("The inbox", null, error);
      throw translated != null ? translated : new UncategorizedSQLException("The inbox", null, error);
    } finally {
      DataSourceUtils.releaseConnection(connection, dataSource);
    }
  }
}
