package io.postrider.spring;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.postrider.Postrider;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Provides {@link Outbox}, {@link InboxTemplate} and {@link Inbox} on the application's data source.
 *
 * <p>Without one, these beans are null, which Spring treats as missing. {@code @ConditionalOnBean} would overlook a
 * data source that is registered late or comes from an untyped factory.
 */
@AutoConfiguration
@EnableConfigurationProperties(PostriderProperties.class)
public class PostriderAutoConfiguration {
  static final String NEEDS_DATA_SOURCE =
      "It needs a data source that is the only one, is primary, or is named in postrider.data-source.";

  @Bean
  @ConditionalOnMissingBean
  Postrider postrider(PostriderProperties properties, BeanFactory beans, Environment environment) {
    return new Postrider().withSchema(properties.schema()).withPrefix(properties.prefix())
        .withSerializer(serializer(beans, environment))
        .withTracing(ClassUtils.isPresent("io.micrometer.tracing.Tracer", null) ? Tracing.of(beans) : headers -> {});
  }

  /** Uses the application's mapper, or Jackson's defaults in a context that has none. */
  static Function<Object, String> serializer(BeanFactory beans, Environment environment) {
    boolean usesJackson2 = !ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", null)
        || beans.getBeanProvider(JsonMapper.class).getIfAvailable() == null
            && ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", null)
            && beans.getBeanProvider(ObjectMapper.class).stream().findAny().isPresent()
        || "jackson2".equals(environment.getProperty("spring.http.converters.preferred-json-mapper"));
    return usesJackson2 ? payload -> Jackson2.write(beans, payload) : Jackson3.of(beans);
  }

  /** Returns null if the context has none, or has several of which none is named or primary. */
  static DataSource findDataSource(ListableBeanFactory beans, String name) {
    if (name == null) {
      return beans.getBeanProvider(DataSource.class).getIfUnique();
    }
    return beans.containsBean(name) || beans.getBeanNamesForType(DataSource.class).length > 0
        ? beans.getBean(name, DataSource.class) : null;
  }

  @Bean
  Schema postriderSchema(Postrider postrider, PostriderProperties properties, ListableBeanFactory beans) {
    DataSource dataSource = findDataSource(beans, properties.dataSource());
    if (dataSource == null) {
      LogFactory.getLog(Schema.class).warn("Postrider provides no Outbox and no inbox. " + NEEDS_DATA_SOURCE);
    }
    return new Schema(postrider, dataSource, properties);
  }

  /** Runs after Flyway, which would refuse a schema that has tables before its own history. */
  @Bean
  @Lazy(false)
  @DependsOnDatabaseInitialization
  InitializingBean postriderMigration(Schema schema, BeanFactory beans) {
    return schema.dataSource() != null && schema.properties().migrate() ? () -> schema.migrate(beans) : () -> {};
  }

  @Bean
  @ConditionalOnMissingBean
  @DependsOn("postriderMigration")
  Outbox postriderOutbox(Postrider postrider, Schema schema) {
    return schema.dataSource() == null ? null : new Outbox(postrider, schema.dataSource());
  }

  @Bean
  @ConditionalOnMissingBean
  @DependsOn("postriderMigration")
  InboxTemplate postriderInbox(Postrider postrider, Schema schema,
      ObjectProvider<PlatformTransactionManager> managers) {
    return schema.dataSource() == null ? null
        : new InboxTemplate(postrider, schema.dataSource(), managers::getIfUnique);
  }

  @Bean
  static OpenTransaction.Announcer postriderTransactions() {
    return new OpenTransaction.Announcer();
  }

  @Bean
  static InboxListeners postriderListeners(ObjectProvider<InboxTemplate> inbox, ConfigurableListableBeanFactory beans) {
    return new InboxListeners(SingletonSupplier.of(() -> inbox.getIfAvailable()), beans);
  }

  @Bean
  static BeanFactoryPostProcessor postriderListenerRegistries() {
    return beans -> {
      for (InboxListeners.Broker broker : InboxListeners.Broker.values()) {
        if (beans.containsBeanDefinition(broker.registry) && String.valueOf(
            beans.getBeanDefinition(broker.registry).getBeanClassName()).startsWith("org.springframework.")) {
          beans.getBeanDefinition(broker.registry).setBeanClassName(broker.subclass);
        }
      }
    };
  }

  // Each of the following classes is loaded only if the application has its library.

  private static final class Jackson2 {
    static String write(BeanFactory beans, Object payload) {
      try {
        return beans.getBeanProvider(ObjectMapper.class)
            .getIfAvailable(() -> new ObjectMapper().findAndRegisterModules()).writeValueAsString(payload);
      } catch (JsonProcessingException error) {
        throw new IllegalArgumentException("Jackson cannot serialize a " + payload.getClass().getName() + ".", error);
      }
    }
  }

  private static final class Jackson3 {
    static Function<Object, String> of(BeanFactory beans) {
      return beans.getBeanProvider(JsonMapper.class).getIfAvailable(JsonMapper::new)::writeValueAsString;
    }
  }

  private static final class Tracing {
    static Consumer<Map<String, String>> of(BeanFactory beans) {
      Supplier<Tracer> tracer =
          SingletonSupplier.of(() -> beans.getBeanProvider(Tracer.class).getIfUnique(() -> Tracer.NOOP));
      Supplier<Propagator> propagator =
          SingletonSupplier.of(() -> beans.getBeanProvider(Propagator.class).getIfUnique(() -> Propagator.NOOP));
      return headers -> {
        Span span = tracer.get().currentSpan();
        if (span != null) {
          propagator.get().inject(span.context(), headers, Map::put);
        }
      };
    }
  }
}
