package io.postrider.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of the starter.
 *
 * @param schema PostgreSQL's schema of the tables, as in the relay's configuration
 * @param prefix the prefix of the tables' names, as in the relay's configuration
 * @param migrate whether the application creates and updates the tables when it starts
 * @param dataSource the name of the data source's bean, if it is not the primary one
 */
@ConfigurationProperties("postrider")
public record PostriderProperties(@DefaultValue("") String schema, @DefaultValue("") String prefix,
    @DefaultValue("true") boolean migrate, String dataSource) {}
