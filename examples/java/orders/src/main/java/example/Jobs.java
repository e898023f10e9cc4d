package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.postrider.Receipt;
import io.postrider.spring.InboxTemplate;
import java.security.MessageDigest;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import tools.jackson.databind.json.JsonMapper;

/** The endpoint of `postrider worker --http`. */
@RestController
class Jobs {
  private final InboxTemplate inbox;
  private final JdbcTemplate jdbc;
  private final JsonMapper json;
  private final byte[] authorization;

  Jobs(InboxTemplate inbox, JdbcTemplate jdbc, JsonMapper json, @Value("${JOB_TOKEN}") String token) {
    this.inbox = inbox;
    this.jdbc = jdbc;
    this.json = json;
    this.authorization = ("Bearer " + token).getBytes(UTF_8);
  }

  // [job]
  @PostMapping(path = "/jobs", headers = "Postrider-Job=confirm_order")
  void confirm(@RequestHeader HttpHeaders headers, @RequestBody byte[] body) {
    requireToken(headers);
    Receipt job = Receipt.ofRequest(headers::getFirst, body);
    OrderPlaced order = json.readValue(job.event().body(), OrderPlaced.class);
    inbox.once(job, () -> jdbc.update("INSERT INTO confirmation VALUES (?)", order.orderId()));
  }
  // [job]

  /** An application with Spring Security would leave this to its filters. */
  private void requireToken(HttpHeaders headers) {
    if (!MessageDigest.isEqual(authorization, String.valueOf(headers.getFirst("Authorization")).getBytes(UTF_8))) {
      throw new ResponseStatusException(HttpStatus.UNAUTHORIZED);
    }
  }
}
