package io.postrider.spring;

import io.postrider.Postrider;
import io.postrider.PostriderException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import liquibase.integration.spring.SpringLiquibase;
import org.apache.commons.logging.LogFactory;
import org.flywaydb.core.Flyway;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** The tables in the application's database. */
record Schema(Postrider postrider, DataSource dataSource, PostriderProperties properties) {
  /** Creates or updates them with the login of Flyway or Liquibase, which may be the only one that can. */
  void migrate(BeanFactory beans) {
    try (Connection own = dataSource.getConnection()) {
      if (!Postrider.supports(own)) { // An application's tests often run on H2.
        LogFactory.getLog(Schema.class).warn("Postrider does not support " + own.getMetaData().getDatabaseProductName()
            + ", so it has no tables here, and writing to them fails. A test can @Import(RecordingOutbox.class).");
        return;
      }
      for (DataSource other : dataSourcesOfTools(beans)) {
        try (Connection theirs = other.getConnection()) {
          if (Objects.equals(own.getCatalog(), theirs.getCatalog())
              && (!properties.schema().isEmpty() || Objects.equals(own.getSchema(), theirs.getSchema()))) {
            postrider.migrate(theirs);
            return;
          }
        }
      }
      postrider.migrate(own);
    } catch (SQLException | PostriderException error) {
      throw new IllegalStateException("Postrider could not bring its tables up to date. If something else does that,"
          + " set postrider.migrate=false. " + error.getMessage(), error);
    }
  }

  private List<DataSource> dataSourcesOfTools(BeanFactory beans) {
    List<DataSource> found = new ArrayList<>();
    if (ClassUtils.isPresent("org.flywaydb.core.Flyway", null)) {
      found.add(OfFlyway.dataSource(beans));
    }
    if (ClassUtils.isPresent("liquibase.integration.spring.SpringLiquibase", null)) {
      found.add(OfLiquibase.dataSource(beans));
    }
    found.removeIf(other -> other == null || other == dataSource);
    return found;
  }

  // Each of the following classes is loaded only if the application has its library.

  private static final class OfFlyway {
    static DataSource dataSource(BeanFactory beans) {
      Flyway flyway = beans.getBeanProvider(Flyway.class).getIfUnique();
      return flyway == null ? null : flyway.getConfiguration().getDataSource();
    }
  }

  private static final class OfLiquibase {
    static DataSource dataSource(BeanFactory beans) {
      SpringLiquibase liquibase = beans.getBeanProvider(SpringLiquibase.class).getIfUnique();
      return liquibase == null ? null : liquibase.getDataSource();
    }
  }
}
