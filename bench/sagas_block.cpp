// 1,000 concurrent sagas of five steps, beside the same row changes in bare SQL.
#include <algorithm>
#include <stdexcept>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_sagas() {
  // A smoke run, which has few jobs, has few sagas too.
  const auto sagas = std::to_string(std::clamp<std::int64_t>(sizes_.jobs / 20, 1, 1000));
  const auto run = [&](const std::string& side) {
    const auto database = postgres_.create_database();
    const auto conninfo = postgres_.conninfo(database);
    migrate(database);
    auto result =
        run_program({"bench-sagas", "--conninfo", conninfo, "--sagas", sagas, "--side", side});
    const auto completed = testing::PostgresSession(conninfo).run(
        "SELECT count(*) FROM saga_instances WHERE state = 'completed'");
    if (completed != sagas) throw std::runtime_error(side + " completed " + completed + " sagas");
    postgres_.drop_database(database);
    return result;
  };
  Figure rate{"sagas", "sagas/s", {}};
  Figure median{"saga_message_median", "ms", {}};
  Figure p99{"saga_message_p99", "ms", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare = run("bare");
    const auto product = run("product");
    const auto add = [&](Figure& figure, const char* member) {
      figure.pairs.push_back({bare.at(member).get<double>(), product.at(member).get<double>()});
    };
    add(rate, "sagas_per_second");
    add(median, "median_ms");
    add(p99, "p99_ms");
  }
  for (const auto& figure : {rate, median, p99})
    report(figure);
}

}  // namespace postrider::bench
