package io.postrider.spring;

import io.postrider.Locks;
import io.postrider.NewRow;
import io.postrider.PostriderException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * A transaction that has begun on a data source and has not committed yet.
 *
 * <p>Spring's own state cannot tell that: it reports an active transaction and a bound connection also after the
 * commit, and under the transaction manager of another database. So each manager announces its transactions here.
 */
final class OpenTransaction implements TransactionSynchronization {
  /** The transactions that cannot end before the thread's current one does. */
  private static final ThreadLocal<List<OpenTransaction>> SUSPENDED = ThreadLocal.withInitial(ArrayList::new);

  private final TransactionExecution execution;
  private final Object connection;
  private boolean hasCommitted;
  private Throwable failure;
  private Runnable lastCheck;
  private final Locks locks = new Locks();
  private final List<Runnable> undos = new ArrayList<>();
  private final Map<Object, Integer> undosAtSavepoint = new HashMap<>();

  private OpenTransaction(TransactionExecution execution, Object connection) {
    this.execution = execution;
    this.connection = connection;
  }

  /** Returns the thread's innermost transaction, if a write on this data source would commit with it. */
  static OpenTransaction require(DataSource dataSource) {
    if (!TransactionSynchronizationManager.isActualTransactionActive()) {
      throw refusal("No transaction is open, so this write would not commit together with your data. Call Postrider"
          + " in a @Transactional method of a bean. Spring ignores that annotation when an object calls itself.");
    }
    OpenTransaction current = current();
    if (!TransactionSynchronizationManager.isSynchronizationActive() || current != null && current.hasCommitted) {
      throw refusal("The transaction has already ended, so this write would not commit together with your data. Use"
          + " @EventListener in place of @TransactionalEventListener.");
    } else if (current == null || current.connection != connectionOf(dataSource)) {
      throw refusal("The open transaction is not one of Postrider's data source. Use a JDBC or JPA transaction manager"
          + " that is a bean and has this data source, or set postrider.data-source. JTA is not supported.");
    } else if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      throw refusal("The transaction is read-only. Remove readOnly = true from the outermost @Transactional.");
    }
    return current;
  }

  private static OpenTransaction current() {
    return !TransactionSynchronizationManager.isSynchronizationActive() ? null
        : TransactionSynchronizationManager.getSynchronizations().stream().filter(OpenTransaction.class::isInstance)
            .map(OpenTransaction.class::cast).findFirst().orElse(null);
  }

  boolean isRollbackOnly() {
    return execution.isRollbackOnly();
  }

  /** Makes the commit fail. Spring would commit after a checked exception, and after one that the caller catches. */
  void forbidCommit(Throwable cause) {
    failure = cause;
  }

  /** Runs the check after all callbacks of the application. One is enough, because a rollback undoes everything. */
  void checkBeforeCommit(Runnable check) {
    if (lastCheck == null) {
      lastCheck = check;
      onRollback(() -> lastCheck = null);
    }
  }

  /** Runs the action if the transaction is rolled back, as a whole or to a savepoint that it already has. */
  void onRollback(Runnable undo) {
    undos.add(undo);
  }

  void noteLocks(List<? extends NewRow<?>> rows) {
    locks.add(rows);
  }

  static boolean suspendedMayBlock(List<? extends NewRow<?>> rows) {
    return SUSPENDED.get().stream().anyMatch(outer -> !outer.hasCommitted && outer.locks.mayBlock(rows));
  }

  private void approveCommit() {
    if (failure != null) {
      // Spring would not roll back after a TransactionException of its own.
      throw new PostriderException(PostriderException.Reason.TRANSACTION_ENDED,
          "A handler under the inbox has failed, so its transaction is rolled back.", failure);
    } else if (lastCheck != null) {
      Outbox.flushJpa(); // The callbacks of entities would otherwise run after the check.
      lastCheck.run();
    }
  }

  @Override
  public void savepoint(Object savepoint) {
    undosAtSavepoint.put(savepoint, undos.size());
  }

  @Override
  public void savepointRollback(Object savepoint) {
    undoTo(undosAtSavepoint.getOrDefault(savepoint, undos.size()));
  }

  @Override
  public void afterCompletion(int status) {
    if (status != STATUS_COMMITTED) {
      undoTo(0);
    }
  }

  private void undoTo(int count) {
    while (undos.size() > count) {
      undos.remove(undos.size() - 1).run();
    }
  }

  @Override
  public void suspend() {
    SUSPENDED.get().add(this);
  }

  @Override
  public void resume() {
    SUSPENDED.get().remove(this);
  }

  @Override
  public void afterCommit() {
    hasCommitted = true;
  }

  /** The application's own callbacks must find the transaction marked as committed. */
  @Override
  public int getOrder() {
    return Ordered.HIGHEST_PRECEDENCE;
  }

  private static Object connectionOf(Object dataSource) {
    return dataSource == null ? null : TransactionSynchronizationManager.getResource(
        dataSource instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : dataSource);
  }

  private static PostriderException refusal(String message) {
    return new PostriderException(PostriderException.Reason.NO_TRANSACTION, message);
  }

  /** Listens to each transaction manager that has a data source. */
  static final class Announcer implements BeanPostProcessor {
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      // The managers for JDBC, JPA and Hibernate have this method, but no interface for it.
      if (bean instanceof AbstractPlatformTransactionManager manager) {
        Method getter = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
        if (getter != null) {
          List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
          listeners.add(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, Throwable beginFailure) {
              if (beginFailure == null && transaction.isNewTransaction()) {
                announce(transaction, connectionOf(ReflectionUtils.invokeMethod(getter, manager)));
              }
            }

            @Override
            public void beforeCommit(TransactionExecution transaction) {
              OpenTransaction current = current();
              if (current != null && current.execution == transaction) {
                current.approveCommit();
              }
            }
          });
          manager.setTransactionExecutionListeners(listeners);
        }
      }
      return bean;
    }

    private static void announce(TransactionExecution transaction, Object connection) {
      if (connection != null && TransactionSynchronizationManager.isSynchronizationActive() && current() == null) {
        TransactionSynchronizationManager.registerSynchronization(new OpenTransaction(transaction, connection));
      }
    }
  }
}
