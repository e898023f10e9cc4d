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
  private String schema = "";
  private String prefix = "";

  // Liquibase ignores a parameter that has no getter.
  public String getSchema() {
    return schema;
  }

  public void setSchema(String parameter) {
    schema = orEmpty(parameter);
  }

  public String getPrefix() {
    return prefix;
  }

  public void setPrefix(String parameter) {
    prefix = orEmpty(parameter);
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
    Postrider postrider = new Postrider().withSchema(schema).withPrefix(prefix);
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
