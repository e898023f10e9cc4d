import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.flywaydb.core.Flyway;

/** Create the SQL with: postrider migrate --write 'migrations/V2.{number}__postrider_{name}.sql' */
public class PlaceOrder {
  public static void main(String[] arguments) throws SQLException {
    String url = System.getenv("DATABASE_URL");
    Flyway.configure().dataSource(url, null, null).locations("filesystem:migrations").load().migrate();
    try (Connection connection = DriverManager.getConnection(url)) {
      connection.setAutoCommit(false);
      placeOrder(connection, 1, "Ada", "{\"order\": 1, \"customer\": \"Ada\"}");
      connection.commit();
    }
  }

  static void placeOrder(Connection connection, int id, String customer, String json)
      throws SQLException {
    try (var order = connection.prepareStatement("INSERT INTO orders VALUES (?, ?)");
        var event = connection.prepareStatement("""
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
            VALUES ('order', ?, 'order.placed', ?)""")) {
      order.setInt(1, id);
      order.setString(2, customer);
      order.executeUpdate();
      event.setString(1, String.valueOf(id));
      event.setString(2, json);
      event.executeUpdate();
    }
  }
}
