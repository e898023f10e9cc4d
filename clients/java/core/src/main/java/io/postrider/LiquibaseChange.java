package io.postrider;

import java.sql.SQLException;
import liquibase.change.custom.CustomSqlChange;
import liquibase.database.Database;
import liquibase.database.jvm.JdbcConnection;
import liquibase.exception.CustomChangeException;
import liquibase.exception.ValidationErrors;
import liquibase.resource.ResourceAccessor;
import liquibase.statement.SqlStatement;

/** The change of io/postrider/changelog.yaml. It hands Liquibase whole statements, which it need not split. */
public final class LiquibaseChange implements CustomSqlChange {
  private Postrider postrider = new Postrider();

  public void setSchema(String schema) {
    postrider = postrider.withSchema(orEmpty(schema));
  }

  public void setPrefix(String prefix) {
    postrider = postrider.withPrefix(orEmpty(prefix));
  }

  /** Liquibase leaves a parameter that has no value as it was written. */
  private static String orEmpty(String parameter) {
    return parameter == null || parameter.startsWith("${") ? "" : parameter;
  }

  @Override
  @SuppressWarnings("deprecation") // Its successor would take PostgreSQL's operator ? for a placeholder.
  public SqlStatement[] generateStatements(Database database) throws CustomChangeException {
    if (!(database.getConnection() instanceof JdbcConnection connection)) {
      throw new CustomChangeException("Postrider needs a connection. Without one, use `postrider migrate --print`.");
    }
    try {
      return postrider.missingStatements(connection.getUnderlyingConnection()).stream()
          .map(liquibase.statement.core.RawSqlStatement::new).toArray(SqlStatement[]::new);
    } catch (SQLException error) {
      throw new CustomChangeException(error);
    }
  }

  @Override
  public String getConfirmationMessage() {
    return "Postrider's tables are up to date";
  }

  @Override
  public void setUp() {}

  @Override
  public void setFileOpener(ResourceAccessor accessor) {}

  @Override
  public ValidationErrors validate(Database database) {
    return new ValidationErrors();
  }
}
