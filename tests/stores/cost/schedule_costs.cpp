// A worker's poll for the schedules that applications have defined, when each user has one.

#include <memory>
#include <string>
#include <vector>

#include "conformance/common_builders.hpp"
#include "stores/cost/cost_suite.hpp"
#include "tables/job_schedule_table.hpp"

namespace postrider::testing {
namespace {

void write_job_schedules(CountedDatabase& database, int count, const std::string& next_at,
                         const std::string& paused_at) {
  database.run(
      "INSERT INTO outbox_job_schedules (name, cron, time_zone, job, queue, options, payload, "
      "decided_until, next_at, paused_at) SELECT " +
      numbered(database, "user-") + ", '@yearly', 'UTC', 'report', 'q', '{}', '{}', " +
      long_ago(database) + ", " + next_at + ", " + paused_at + " FROM " + numbers_to(count));
}

Result<void> poll_job_schedules(Tables& tables) {
  const auto now = POSTRIDER_TRY(tables.now());
  const auto due = POSTRIDER_TRY(tables.select<std::string, Timestamp, std::optional<Timestamp>>(
      "job_schedules_upcoming", {{":before", now}}));
  for (const auto& row : due) {
    const auto run =
        POSTRIDER_TRY(tables::fire_job_schedule(tables, std::get<0>(row), fresh_uuid()));
    EXPECT_FALSE(run.slot);
  }
  return {};
}

Turn start_job_scheduler(CountedDatabase& database, ManualClock& /*clock*/) {
  const std::shared_ptr connection = std::make_unique<store::Database>(database.open_connection());
  auto poll = [connection] {
    expect_ok(transact(*connection, Deadline::after(std::chrono::minutes(2)), poll_job_schedules));
  };
  poll();
  poll();
  return poll;
}

std::vector<Shape> job_schedule_shapes() {
  return {
      {"due_later", [](CountedDatabase& database,
                       int n) { write_job_schedules(database, n, far_ahead(database), "NULL"); }},
      {"paused", [](CountedDatabase& database, int n) {
         write_job_schedules(database, n, long_ago(database), long_ago(database));
       }}};
}

INSTANTIATE_TEST_SUITE_P(JobSchedules, Cost,
                         ::testing::ValuesIn(cost_cases(job_schedule_shapes(),
                                                        {{"poll", &start_job_scheduler}})),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
