package io.postrider;

/** Postrider has refused a call. A bad argument throws {@link IllegalArgumentException} instead. */
public final class PostriderException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the call was refused. */
  public enum Reason {
    /** No transaction is open in which the write would commit together with your data. */
    NO_TRANSACTION,
    /** The transaction has ended or failed while a handler ran under the inbox. */
    TRANSACTION_ENDED,
    /** An earlier handler of this message has committed only a part of its work. */
    PARTLY_COMMITTED,
    /** The idempotency key was used before, for different content. */
    KEY_REUSED,
    /** A message with this id was processed before, with different content. */
    CONTENT_CONFLICT,
    /** The database lacks a table or function that the call needs. */
    SCHEMA_OUTDATED,
    /** The database is not supported, or the schema and the prefix do not identify Postrider's tables. */
    CONFIGURATION,
    /** The write would wait for a transaction that the same thread has suspended. */
    SELF_DEADLOCK
  }

  private final Reason reason;

  public PostriderException(Reason reason, String message) {
    this(reason, message, null);
  }

  public PostriderException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
