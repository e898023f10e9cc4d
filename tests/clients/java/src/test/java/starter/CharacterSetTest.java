package starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.postrider.Event;
import io.postrider.NewEvent;
import io.postrider.NewJob;
import io.postrider.Postrider;
import io.postrider.Receipt;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Connections to MySQL and MariaDB whose character set is not UTF-8. */
class CharacterSetTest {
  private final Postrider postrider = new Postrider();

  private static Connection connect(String url) throws SQLException {
    Connection connection = DriverManager.getConnection(url, Database.SERVER.getUserInfo(), null);
    connection.setAutoCommit(false);
    return connection;
  }

  @Test
  void namesHeadersAndKeysAreStoredAndFoundUnchanged() throws SQLException {
    try (Database database = new Database()) {
      String latin1 = "jdbc:mysql://" + Database.SERVER.getHost() + ":" + Database.SERVER.getPort() + "/"
          + database.name + "?sslMode=DISABLED&characterEncoding=latin1";
      int round = 0;
      for (String url : List.of(latin1, latin1 + "&useServerPrepStmts=true", database.url)) {
        try (Connection writer = connect(url); Connection reader = connect(database.url)) {
          postrider.migrate(writer);
          round++;
          for (String name : List.of("é注😀" + round, "é文😀" + round)) { // In latin1, they would become equal.
            assertUnchanged(name, writer, reader);
            assertThat(database.column("SELECT concat(unique_key, serial_key, fairness_key, hooks)"
                + " FROM outbox_deliveries")).contains(name.repeat(3) + "{\"failed_event\":\"" + name + "\"}");
          }
        }
      }
    }
  }

  private void assertUnchanged(String name, Connection writer, Connection reader) throws SQLException {
    String payload = '"' + name + '"';
    NewEvent event = NewEvent.of(name, payload).aggregate(name, name).header(name, name).idempotencyKey(name, name);
    NewJob job = NewJob.of("a", null).uniqueKey(name).serialKey(name).fairnessKey(name).hook(NewJob.Hook.FAILED, name);
    Receipt receipt = Receipt.of(name, name, Event.ofMessage(name, Map.of(), new byte[0]));
    long position = postrider.position(writer);
    String id = postrider.emit(writer, event);
    assertThat(postrider.enqueue(writer, job).skipped()).isFalse();
    assertThat(postrider.once(writer, receipt, () -> {})).isTrue();
    writer.commit();
    for (Connection connection : List.of(reader, writer)) {
      assertThat(postrider.writtenAfter(connection, position).get(0))
          .extracting(Event::type, Event::aggregateType, Event::aggregateId, Event::headers, Event::text)
          .containsExactly(name, name, name, Map.of(name, name), payload);
      assertThat(postrider.emit(connection, event)).isEqualTo(id);
      assertThat(postrider.enqueue(connection, job).skipped()).isTrue();
      assertThat(postrider.once(connection, receipt, () -> {})).isFalse();
      connection.commit();
    }
  }
}
