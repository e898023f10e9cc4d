// The counts of `status`, `check` and the metrics, on a history of finished work.

#include <memory>
#include <vector>

#include "conformance/common_builders.hpp"
#include "store/sql/factories.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {
namespace {

/// Every other one of the finished jobs is cancelled. All open and failed rows are older.
void write_finished_history(CountedDatabase& database, int n) {
  const auto of_job = [](Columns columns) {
    columns.insert({{"kind", "'job'"},
                    {"job", "'send'"},
                    {"queue", "'mail'"},
                    {"transport", "'database'"},
                    {"priority", "0"},
                    {"on_failed", "'skip'"},
                    {"on_worker_death", "'retry'"},
                    {"max_deaths", "2"},
                    {"timeout_limit_ms", "60000"}});
    return columns;
  };
  write_deliveries(database, 1);
  write_deliveries(database, 2, of_job({}));
  write_deliveries(database, 3, of_job({{"transport", "'broker'"}}));
  write_deliveries(database, 4,
                   of_job({{"status", "'failed'"}, {"finished_at", long_ago(database)}}));
  write_deliveries(database, 7,
                   of_job({{"status", "'dispatched'"},
                           {"dispatch_id", "id"},
                           {"dispatched_at", long_ago(database)},
                           {"delivery_timeout_at", long_ago(database)}}));
  write_deliveries(database, n,
                   of_job({{"status", "CASE n % 2 WHEN 0 THEN 'completed' ELSE 'cancelled' END"},
                           {"finished_at", long_ago(database)}}));
}

void expect_estimate(std::int64_t estimate, std::int64_t exact) {
  EXPECT_GT(estimate, exact * 2 / 3);
  EXPECT_LT(estimate, exact * 3 / 2);
}

template <class Counts>
void expect_like_exact_counts(const Counts& bounded, const Counts& exact) {
  for (const auto count : {&Counts::due, &Counts::overdue, &Counts::failed}) {
    EXPECT_GT(exact.*count, 0);
    EXPECT_EQ(bounded.*count, exact.*count);
  }
  expect_estimate(bounded.completed, exact.completed);
  expect_estimate(bounded.cancelled, exact.cancelled);
}

constexpr std::int64_t exactly_counted_rows = 200;

Turn count_jobs_for_status(CountedDatabase& database, ManualClock& /*clock*/) {
  const auto connection = database.open_connection();
  const std::shared_ptr jobs = std::make_unique<JobOperations>(connection, connection);
  return [jobs, exact = value_of(jobs->status(std::nullopt, soon()))] {
    const auto bounded = value_of(jobs->bounded_status(exactly_counted_rows, soon()));
    EXPECT_TRUE(bounded.estimated && !exact.estimated);
    expect_like_exact_counts(bounded.jobs.at(0), exact.jobs.at(0));
  };
}

Turn count_routes_for_status(CountedDatabase& database, ManualClock& /*clock*/) {
  const std::shared_ptr operations = database.open_operations();
  Turn turn = [operations, exact = value_of(operations->status(std::nullopt, soon()))] {
    const auto bounded = value_of(operations->bounded_status(exactly_counted_rows, soon()));
    expect_like_exact_counts(bounded.routes.at(0), exact.routes.at(0));
    expect_estimate(bounded.events.total, exact.events.total);
    const auto only_open = value_of(operations->bounded_status(0, soon()));
    EXPECT_EQ(only_open.routes.at(0).due, exact.routes.at(0).due);
  };
  if (database.dialect() != "postgres") return turn;
  turn();  // There the count of events has a bound of its own, far above this table's size.
  return [] {};
}

std::vector<CostCase> status_cases() {
  return cost_cases(
      {{"finished_jobs", &write_finished_history}},
      {{"counts of jobs", &count_jobs_for_status}, {"counts of routes", &count_routes_for_status}});
}

INSTANTIATE_TEST_SUITE_P(Status, Cost, ::testing::ValuesIn(status_cases()),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
