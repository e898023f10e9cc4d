// The loops of workers, job reapers and schedules, on backlogs of jobs.

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <postrider/schedule_store.hpp>

#include "conformance/common_builders.hpp"
#include "store/sql/factories.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {
namespace {

using JobDatabase = CountedDatabase;

/// Writes `count` jobs. Half of them are for the queue "mail", and the others for the broker of the
/// route "broker", whose queue is "sms".
void write_jobs(JobDatabase& database, int count, Columns columns = {}) {
  columns.insert({{"kind", "'job'"},
                  {"job", "'send'"},
                  {"route", "CASE n % 2 WHEN 0 THEN 'direct' ELSE 'broker' END"},
                  {"queue", "CASE n % 2 WHEN 0 THEN 'mail' ELSE 'sms' END"},
                  {"transport", "CASE n % 2 WHEN 0 THEN 'database' ELSE 'broker' END"},
                  {"priority", "0"},
                  {"on_failed", "'skip'"},
                  {"on_worker_death", "'retry'"},
                  {"max_deaths", "2"},
                  {"timeout_limit_ms", "60000"}});
  write_deliveries(database, count, std::move(columns));
}

Columns with_serial_key(Columns columns = {}) {
  columns.insert({{"serial_key", "'tenant'"}, {"serial_limit", "1"}});
  return columns;
}

Columns only_for_workers(Columns columns = {}) {
  columns.insert({{"route", "'direct'"}, {"queue", "'mail'"}, {"transport", "'database'"}});
  return columns;
}

void write_paused_queues(JobDatabase& database, int n) {
  write_jobs(database, n);
  for (const std::string queue : {"mail", "sms"}) {
    database.run("INSERT INTO outbox_queues (queue, paused_at, paused_by) VALUES ('" + queue +
                 "', " + long_ago(database) + ", 'test')");
  }
}

void write_running_jobs(JobDatabase& database, int n) {
  const std::string worker = "'00000000-0000-7000-8000-000000000001'";
  database.run(
      "INSERT INTO outbox_workers (id, name, host, pid, version, queues, state, started_at, "
      "last_seen_at) VALUES (" +
      worker + ", 'w', 'h', 1, '1', '[]', 'running', " + long_ago(database) + ", " +
      far_ahead(database) + ")");
  write_jobs(database, n,
             {{"status", "'dispatched'"},
              {"worker", worker},
              {"dispatch_id", "id"},
              {"dispatched_at", long_ago(database)},
              {"delivery_timeout_at", far_ahead(database)}});
}

void write_one_tenant(JobDatabase& database, int n, Columns columns = {}) {
  columns.emplace("fairness_key", "'tenant'");
  write_jobs(database, n, std::move(columns));
}

/// The jobs of one key fill the front of the lanes, so that a fetch has to look for other keys.
void write_behind_a_busy_key(JobDatabase& database, int n, Columns columns) {
  write_jobs(database, 120, with_serial_key());
  write_jobs(database, n, std::move(columns));
}

/// Each key has a dead letter and a job behind it.
void write_halted_keys(JobDatabase& database, int n) {
  Columns columns{
      {"serial_key", numbered(database, "key")}, {"serial_limit", "1"}, {"on_failed", "'halt'"}};
  auto failed = columns;
  failed.insert({{"status", "'failed'"}, {"finished_at", long_ago(database)}});
  write_jobs(database, n, std::move(failed));
  write_jobs(database, n, std::move(columns));
}

std::vector<Shape> job_shapes() {
  return {
      {"timers",
       [](JobDatabase& database, int n) {
         write_jobs(database, n, {{"available_at", far_ahead(database)}});
       }},
      {"due_with_many_keys",
       [](JobDatabase& database, int n) {
         const auto key = numbered(database, "key");
         write_jobs(database, n, {{"unique_key", key}, {"serial_key", key}, {"serial_limit", "1"}});
       }},
      {"due_with_one_serial_key",
       [](JobDatabase& database, int n) { write_jobs(database, n, with_serial_key()); }},
      {"behind_a_retry_of_a_serial_key",
       [](JobDatabase& database, int n) {
         write_jobs(database, 2, with_serial_key({{"available_at", far_ahead(database)}}));
         write_jobs(database, n, with_serial_key());
       }},
      {"behind_halted_keys", &write_halted_keys},
      {"due_with_one_fairness_key",
       [](JobDatabase& database, int n) { write_one_tenant(database, n); }},
      {"due_with_many_tenants",
       [](JobDatabase& database, int n) {
         write_behind_a_busy_key(database, n, {{"fairness_key", numbered(database, "key")}});
       }},
      {"keyless_before_a_tenant",
       [](JobDatabase& database, int n) {
         write_jobs(database, n);
         write_one_tenant(database, n);
       }},
      {"expiring",
       [](JobDatabase& database, int n) {
         write_jobs(database, n / 2, {{"expires_at", far_ahead(database)}});
         write_jobs(database, n, {{"expires_at", long_ago(database)}});
       }},
      {"paused_queue", &write_paused_queues},
      {"running", &write_running_jobs},
      {"finished",
       [](JobDatabase& database, int n) {
         write_jobs(database, n,
                    with_serial_key({{"status", "'completed'"},
                                     {"unique_key", "'key'"},
                                     {"finished_at", long_ago(database)}}));
       }},
  };
}

/// A worker or a job reaper. Its time hardly moves, because a store reads a backlog behind a serial
/// key again from time to time, at a bounded rate: see serial_backlog.hpp.
struct JobClient {
  JobClient(const JobDatabase& database, const ManualClock& clock)
      : store(database.open_job_store()), now(clock.wall()) {
    worker.id = WorkerId(fresh_uuid());
    worker.name = worker.host = "cost";
  }

  void beat(const std::vector<Task>& tasks = {}) {
    HeartbeatRequest request{worker, {}, now};
    for (const auto& task : tasks)
      request.running.push_back(task.dispatch_id);
    EXPECT_TRUE(value_of(store->heartbeat(request, soon())).lost.empty());
  }

  void complete(const std::vector<Task>& tasks) {
    RecordRequest request{{}, now, true};
    for (const auto& task : tasks) {
      auto& update = request.updates.emplace_back();
      update.delivery_id = task.job.delivery_id;
      update.dispatch_id = task.dispatch_id;
      update.result = "done";
      update.result_json = "1";
    }
    for (const auto answer : value_of(store->record(request, soon())))
      EXPECT_TRUE(answer == RecordAnswer::recorded);
  }

  std::unique_ptr<JobStore> store;
  Timestamp now;
  WorkerInfo worker;
};

void fetch_and_record(JobClient& client) {
  const TakeRequest request{
      client.worker.id, {{"mail", cost_batch}}, cost_batch, milliseconds(0), client.now};
  const auto tasks = value_of(client.store->take(request, soon())).tasks;
  client.beat(tasks);
  for (const auto& task : tasks) {
    AttemptUpdate update;
    update.delivery_id = task.job.delivery_id;
    update.dispatch_id = task.dispatch_id;
    update.percent = 1;
    update.now = client.now;
    update.skip_locked = true;
    EXPECT_TRUE(value_of(client.store->touch(update, soon())).current);
  }
  client.complete(tasks);
}

void fetch_past_a_backlog(JobClient& client) {
  TakeRequest request{
      client.worker.id, {{"mail", cost_batch}}, cost_batch, milliseconds(0), client.now};
  request.passed_routes["mail"] = {"passed"};
  const auto tasks = value_of(client.store->take(request, soon())).tasks;
  EXPECT_EQ(tasks.size(), cost_batch);
  for (const auto& task : tasks)
    EXPECT_EQ(task.job.route, "direct");
  client.complete(tasks);
}

void hand_out_and_start(JobClient& client) {
  const auto tasks =
      value_of(client.store->hand_out({{"broker"}, cost_batch, client.now}, soon())).tasks;
  for (const auto& task : tasks) {
    const StartRequest request{
        client.worker.id, task.job.delivery_id, task.dispatch_id, "send", client.now, false, true};
    EXPECT_TRUE(value_of(client.store->start(request, soon())).task);
  }
  client.complete(tasks);
}

void find_lost_attempts(JobClient& client) {
  const LostRequest request{std::chrono::hours(1), cost_batch, client.now};
  EXPECT_TRUE(value_of(client.store->lost(request, soon())).attempts.empty());
}

void check_routes(JobClient& client) {
  for (const auto& request :
       {RerouteRequest{"direct", "mail", JobTransport::database, cost_batch, client.now},
        RerouteRequest{"broker", "sms", JobTransport::broker, cost_batch, client.now}}) {
    EXPECT_EQ(value_of(client.store->reroute(request, soon())), 0U);
  }
}

/// The first turns are not counted, because the store learns of the backlog in them.
auto of_job_client(void (*turn)(JobClient&), int first_turns = 4) {
  return [turn, first_turns](JobDatabase& database, ManualClock& clock) -> Turn {
    const auto client = std::make_shared<JobClient>(database, clock);
    auto step = [client, turn] {
      client->now += milliseconds(1);
      turn(*client);
    };
    client->beat();
    for (int i = 0; i < first_turns; ++i)
      step();
    return step;
  };
}

Turn start_job_purge(JobDatabase& database, ManualClock& clock) {
  return [purger = std::shared_ptr(database.open_purger()), &clock, after = Seq()]() mutable {
    PurgeRequest request{Kept::events, Retention::least, after, cost_batch, false, clock.wall()};
    after = value_of(purger->purge(request, std::nullopt, soon())).last;
    request.kept = Kept::workers;
    request.after = Seq();
    value_of(purger->purge(request, std::nullopt, soon()));
  };
}

Turn start_schedule(JobDatabase& database, ManualClock& clock) {
  Schedule schedule;
  schedule.name = "report";
  schedule.cron = "* * * * *";
  schedule.type = "report.due";
  const std::shared_ptr schedules = std::make_unique<ScheduleStore>(database.open_connection());
  expect_ok(schedules->register_all({{schedule}, clock.wall()}, soon()));
  return [schedules, schedule, &clock] {
    const auto now = clock.wall();
    const auto state = value_of(schedules->states(now, soon())).schedules.at(0);
    const FireRequest request{state.name,
                              state.definition_hash,
                              state.decided_until,
                              now,
                              {{now, event_of(schedule, now)}},
                              now};
    EXPECT_TRUE(value_of(schedules->fire(request, soon())).fired);
  };
}

std::vector<Loop> job_loops() {
  return {
      {"fetch, heartbeat, update and record", of_job_client(&fetch_and_record)},
      {"hand out and start", of_job_client(&hand_out_and_start)},
      {"find lost attempts", of_job_client(&find_lost_attempts)},
      {"reroute", of_job_client(&check_routes)},
      {"purge", &start_job_purge},
      {"schedule", &start_schedule},
  };
}

/// Only the index of deadlines has the dispatched jobs on PostgreSQL and SQLite, so the search for
/// those that a route has left in its former broker reads all of them.
std::vector<CostCase> job_cases() {
  auto cases = cost_cases(job_shapes(), job_loops());
  for (auto& [shape, loops] : cases) {
    for (auto& loop : loops)
      loop.reads_all = shape.name == "running" && loop.name == "reroute";
  }
  const auto ten_thousand_keys = [](JobDatabase& database, int n) {
    const Columns keys{{"serial_key", numbered(database, "key")}, {"serial_limit", "2"}};
    write_behind_a_busy_key(database, n, only_for_workers(keys));
  };
  cases.push_back({{"ten_thousand_keys", ten_thousand_keys, 1000}, {job_loops().front()}});
  const Loop passing{"fetch past a route", of_job_client(&fetch_past_a_backlog)};
  for (const bool is_ordered : {false, true}) {
    const auto fill = [is_ordered](JobDatabase& database, int n) {
      for (const std::string route : {"passed", "direct"}) {
        Columns columns{{"route", "'" + route + "'"}};
        if (is_ordered)
          columns.insert({{"serial_key", numbered(database, route)}, {"serial_limit", "1"}});
        write_jobs(database, n, only_for_workers(std::move(columns)));
      }
    };
    cases.push_back({{is_ordered ? "passed_ordered_route" : "passed_route", fill}, {passing}});
  }
  return cases;
}

/// Whether the job of this event starts when a worker fetches for as long as there is more.
bool is_fetched(JobClient& client, const std::string& event_seq) {
  for (int fetches = 0; fetches < 100; ++fetches) {
    const TakeRequest request{
        client.worker.id, {{"mail", cost_batch}}, cost_batch, milliseconds(0), client.now};
    const auto batch = value_of(client.store->take(request, soon()));
    client.complete(batch.tasks);
    for (const auto& task : batch.tasks) {
      if (std::to_string(task.job.event_seq.value()) == event_seq) return true;
    }
    if (!batch.more) break;
  }
  return false;
}

/// Only checks that the backlog hides no job behind it or inside it. Nothing is counted.
Turn find_jobs_without_a_key(JobDatabase& database, ManualClock& clock) {
  JobClient client(database, clock);
  client.beat();
  write_jobs(database, 1, only_for_workers());
  const auto last = database.run("SELECT max(seq) FROM outbox_events");
  EXPECT_TRUE(is_fetched(client, last)) << "behind the backlog";

  const auto inside = database.run(
      "SELECT min(event_seq) FROM outbox_deliveries WHERE status = 'pending' AND event_seq > " +
      last + " - 5000");
  database.run(
      "UPDATE outbox_deliveries SET serial_key = NULL, serial_limit = NULL WHERE event_seq = " +
      inside);
  client.now += std::chrono::minutes(2);
  client.beat();
  EXPECT_TRUE(is_fetched(client, inside) || is_fetched(client, inside)) << "inside the backlog";
  return [] {};
}

/// Counts the fetches that read a backlog: those of a new worker, or those after a pause in which
/// it has become stale. The smaller backlog on MySQL is shorter than what one fetch reads.
auto while_reading_a_backlog(int first_turns) {
  return [first_turns](JobDatabase& database, ManualClock& clock) -> Turn {
    const auto client = std::make_shared<JobClient>(database, clock);
    client->beat();
    for (int i = 0; i < first_turns; ++i)
      fetch_and_record(*client);
    client->now += std::chrono::minutes(2);
    if (database.dialect() == "mariadb") return [] {};
    return [client] { fetch_and_record(*client); };
  };
}

/// They take up to minutes. MySQL and MariaDB write too slowly for a million, and get a tenth.
std::vector<CostCase> large_job_cases() {
  const auto of_one_key = [](const Columns& key) {
    return [key](JobDatabase& database, int n) {
      write_jobs(database, database.dialect() == "mariadb" ? n / 10 : n, only_for_workers(key));
    };
  };
  const auto blocked_keys = [](JobDatabase& database, int n) {
    auto keys =
        only_for_workers({{"serial_key", numbered(database, "key")}, {"serial_limit", "1"}});
    auto retries = keys;
    retries.emplace("available_at", far_ahead(database));
    write_jobs(database, n, retries);
    write_jobs(database, n, keys);
  };
  const std::vector<Loop> fetch{{"fetch", of_job_client(&fetch_and_record, 40)}};
  const std::vector<Loop> fetch_and_read{fetch.front(),
                                         {"first fetch", while_reading_a_backlog(0)},
                                         {"fetch after a pause", while_reading_a_backlog(40)},
                                         {"jobs without a key", &find_jobs_without_a_key}};
  return {
      {{"a_million_of_one_serial_key", of_one_key(with_serial_key()), 100'000}, fetch_and_read},
      {{"a_million_of_one_fairness_key", of_one_key({{"fairness_key", "'a'"}}), 100'000}, fetch},
      {{"ten_thousand_blocked_keys", blocked_keys, 1000}, fetch}};
}

INSTANTIATE_TEST_SUITE_P(Jobs, Cost, ::testing::ValuesIn(job_cases()),
                         ::testing::PrintToStringParamName());
INSTANTIATE_TEST_SUITE_P(Large, Cost, ::testing::ValuesIn(large_job_cases()),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
