// The row changes of a saga by hand: prepared, one statement per table, and no JSON to read.
#include "bench/bare_libpq.hpp"
#include "bench/sagas.hpp"

namespace postrider::bench {
namespace {

void prepare_all(const Connection& connection) {
  prepare(connection, "begin", "BEGIN");
  prepare(connection, "commit", "COMMIT");
  prepare(connection, "lock", "SELECT * FROM saga_instances WHERE id = $1 FOR UPDATE");
  prepare(connection, "insert",
          "INSERT INTO saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, "
          "progress, failure_code, stuck_reason, row_version, started_at, updated_at) "
          "VALUES ($1, 'bench', 1, '', '', 'running', '{}', $2, '', '', 1, now(), now())");
  prepare(connection, "update",
          "UPDATE saga_instances SET progress = $2, row_version = row_version + 1, "
          "updated_at = now(), state = $3::text, "
          "finished_at = CASE WHEN $3::text = 'completed' THEN now() END WHERE id = $1");
  prepare(connection, "history",
          "INSERT INTO saga_history (instance_id, seq, recorded_at, what, step, note, actor) "
          "SELECT $1::text, 2 * $2::text::int + n, now(), 'sent', 'step', 'bench.do', '' "
          "FROM generate_series(1, 2) AS n");
  prepare(connection, "events",
          "INSERT INTO outbox_events (type, payload, headers) "
          "SELECT 'bench.do', '{}', $1::text FROM generate_series(1, $2::text::int)");
}

}  // namespace

SagaLane bare_lane(const std::string& conninfo) {
  const auto connection = std::make_shared<Connection>(open_session(conninfo));
  prepare_all(*connection);
  // About the sizes that the product writes.
  const std::string progress(850, 'x');
  const auto headers = std::string(R"({"saga-id":")").append(120, 'x').append("\"}");
  return [=](std::int64_t saga, int message) {
    const auto run = [&](const char* statement, const std::vector<std::string>& parameters) {
      execute(*connection, statement, parameters, PGRES_COMMAND_OK);
    };
    const auto id = std::to_string(saga);
    const bool last = message == saga_steps;
    run("begin", {});
    if (message == 0) {
      run("insert", {id, progress});
    } else {
      execute(*connection, "lock", {id}, PGRES_TUPLES_OK);
      run("update", {id, progress, last ? "completed" : "running"});
    }
    run("history", {id, std::to_string(message)});
    run("events", {headers, last ? "1" : "2"});
    run("commit", {});
  };
}

}  // namespace postrider::bench
