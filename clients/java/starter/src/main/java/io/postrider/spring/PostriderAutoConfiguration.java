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
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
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

/** Provides {@link Outbox}, {@link InboxTemplate} and {@link Inbox} on the application's data source. */
@AutoConfiguration
@EnableConfigurationProperties(PostriderProperties.class)
public class PostriderAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  Postrider postrider(PostriderProperties properties, BeanFactory beans, Environment environment) {
    boolean usesJackson2 = !ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", null)
        || beans.getBeanProvider(JsonMapper.class).getIfAvailable() == null
        || "jackson2".equals(environment.getProperty("spring.http.converters.preferred-json-mapper"));
    return new Postrider().withSchema(properties.schema()).withPrefix(properties.prefix())
        .withSerializer(usesJackson2 ? payload -> Jackson2.write(beans, payload) : Jackson3.of(beans))
        .withTracing(ClassUtils.isPresent("io.micrometer.tracing.Tracer", null) ? Tracing.of(beans) : headers -> {});
  }

  @Bean
  Schema postriderSchema(Postrider postrider, PostriderProperties properties, BeanFactory beans) {
    String name = properties.dataSource();
    return new Schema(postrider, name == null ? beans.getBean(DataSource.class) : beans.getBean(name, DataSource.class),
        properties);
  }

  /** Runs after Flyway, which would refuse a schema that has tables before its own history. */
  @Bean
  @Lazy(false)
  @DependsOnDatabaseInitialization
  InitializingBean postriderMigration(Schema schema, BeanFactory beans) {
    return schema.properties().migrate() ? () -> schema.migrate(beans) : () -> {};
  }

  @Bean
  @ConditionalOnMissingBean
  @DependsOn("postriderMigration")
  Outbox postriderOutbox(Postrider postrider, Schema schema) {
    return new Outbox(postrider, schema.dataSource());
  }

  @Bean
  @ConditionalOnMissingBean
  @DependsOn("postriderMigration")
  InboxTemplate postriderInbox(Postrider postrider, Schema schema,
      ObjectProvider<PlatformTransactionManager> managers) {
    return new InboxTemplate(postrider, schema.dataSource(), managers::getIfUnique);
  }

  @Bean
  static OpenTransaction.Announcer postriderTransactions() {
    return new OpenTransaction.Announcer();
  }

  @Bean
  static InboxListeners postriderListeners(ObjectProvider<InboxTemplate> inbox, ConfigurableListableBeanFactory beans) {
    return new InboxListeners(SingletonSupplier.of(() -> inbox.getObject()), beans);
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
        return beans.getBean(ObjectMapper.class).writeValueAsString(payload);
      } catch (JsonProcessingException error) {
        throw new IllegalArgumentException("Jackson cannot serialize a " + payload.getClass().getName() + ".", error);
      }
    }
  }

  private static final class Jackson3 {
    static Function<Object, String> of(BeanFactory beans) {
      return beans.getBean(JsonMapper.class)::writeValueAsString;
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
