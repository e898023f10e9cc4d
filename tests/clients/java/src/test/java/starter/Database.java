package starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An empty database on the server of JAVA_TEST_SERVER, and the applications that use it. */
final class Database implements AutoCloseable {
  static final URI SERVER = URI.create(System.getenv("JAVA_TEST_SERVER"));
  static final boolean IS_POSTGRES = SERVER.getScheme().equals("postgresql");
  /** Saves the seconds that Hibernate needs to start. The first name is that of Spring Boot 3. */
  static final String WITHOUT_JPA = "spring.autoconfigure.exclude="
      + "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
      + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";

  final String name = "java_" + UUID.randomUUID().toString().substring(0, 8);
  final String url = urlOf(name);
  final JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url, SERVER.getUserInfo(), null));
  private final JdbcTemplate server =
      new JdbcTemplate(new DriverManagerDataSource(urlOf(""), SERVER.getUserInfo(), null));
  private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

  @EnableAutoConfiguration
  static class Defaults {}

  Database() {
    server.execute("CREATE DATABASE " + name);
  }

  private static String urlOf(String database) {
    return "jdbc:" + SERVER.getScheme() + "://" + SERVER.getHost() + ":" + SERVER.getPort() + "/" + database
        + (SERVER.getScheme().equals("mysql") ? "?sslMode=DISABLED" : "");
  }

  ConfigurableApplicationContext start(List<Class<?>> beans, String... properties) {
    Class<?>[] sources = Stream.concat(Stream.of(Defaults.class), beans.stream()).toArray(Class<?>[]::new);
    SpringApplication application = new SpringApplication(sources);
    application.setDefaultProperties(
        Map.of("spring.datasource.url", url, "spring.datasource.username", SERVER.getUserInfo()));
    applications.add(application.run(Stream.of(properties).map(each -> "--" + each).toArray(String[]::new)));
    return applications.get(applications.size() - 1);
  }

  /** Runs the program, and returns its output. */
  String postrider(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(System.getenv("POSTRIDER")));
    command.addAll(List.of(words));
    command.add("--store=" + SERVER + "/" + name);
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(program.getInputStream().readAllBytes(), UTF_8);
    assertThat(program.waitFor()).as(output).isZero();
    return output;
  }

  List<String> column(String query) {
    return sql.queryForList(query, String.class);
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + Duration.ofMinutes(3).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as("the time of a wait").isNegative();
      Thread.sleep(200);
    }
  }

  @Override
  public void close() {
    applications.forEach(ConfigurableApplicationContext::close);
    server.execute("DROP DATABASE " + name + (IS_POSTGRES ? " (FORCE)" : ""));
  }
}
