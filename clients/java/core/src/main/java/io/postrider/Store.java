package io.postrider;

import static io.postrider.PostriderException.Reason.CONFIGURATION;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One of the stores of a configuration that has many, such as a tenant's schema or database. */
public record Store(String name, String schema, String prefix) {
  private static final ThreadLocal<Store> CURRENT = new ThreadLocal<>();

  /** The schema and the prefix may be empty. */
  public Store {
    Checks.name("The store's name", name);
    Checks.tableNames(schema, prefix);
  }

  /** Returns the store in which this thread works. A routing data source can choose its database by it. */
  public static Optional<Store> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** Runs the work in this store. Each client then uses its tables, unless it names another schema or prefix. */
  public <E extends Throwable> void run(Work<E> work) throws E {
    Store outer = enter(this);
    try {
      work.run();
    } finally {
      enter(outer);
    }
  }

  /** Returns the store that the thread has left. Both can be null. */
  static Store enter(Store store) {
    Store outer = CURRENT.get();
    CURRENT.set(store);
    return outer;
  }

  static Store ofRequest(UnaryOperator<String> header) {
    UnaryOperator<String> field = word -> Objects.requireNonNullElse(header.apply("Postrider-Store-" + word), "");
    String name = field.apply("Name");
    return name.isEmpty() ? null : new Store(name, field.apply("Schema"), field.apply("Prefix"));
  }

  boolean fits(String ownSchema, String ownPrefix) {
    return (ownSchema.isEmpty() || ownSchema.equals(schema)) && (ownPrefix.isEmpty() || ownPrefix.equals(prefix));
  }

  /** Refuses the tables of another store. A role need not see their name, and tables of old versions have none. */
  void compareName(Sql sql) throws SQLException {
    Sql.Step<List<String>> read = () -> sql.query(row -> new String(row.getBytes(1), UTF_8), "SELECT name FROM"
        + " @outbox_store_names WHERE id = (SELECT substr(name, 1, 36) FROM @postrider_schema WHERE number = 0)");
    List<String> names = List.of();
    try {
      names = sql.isPostgres ? sql.atomically(read) : read.run();
    } catch (SQLException error) {
      if (!Sql.hasCode(error, ErrorCodes.DENIED_ON_POSTGRES) && !Sql.hasCode(error, ErrorCodes.DENIED_ON_MYSQL)) {
        throw error;
      }
    } catch (PostriderException error) {
      if (error.reason() != PostriderException.Reason.SCHEMA_OUTDATED) {
        throw error;
      }
    }
    if (!names.isEmpty() && !names.contains(name)) {
      throw new PostriderException(CONFIGURATION, "The connection for the store " + name + " leads to the store "
          + names.get(0) + ". Choose it by the receipt's store, and give the client no schema or prefix of its own.");
    }
  }
}
