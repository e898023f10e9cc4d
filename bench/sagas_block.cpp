// Concurrent sagas of five steps, beside the same row changes in bare SQL.
#include <stdexcept>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_sagas() {
  const auto sagas = std::to_string(sizes_.sagas);
  const auto run = [&](const std::string& side) {
    const auto database = postgres_.create_database();
    const auto conninfo = postgres_.conninfo(database);
    migrate(database);
    const auto result =
        run_program({"bench-sagas", "--conninfo", conninfo, "--sagas", sagas, "--side", side});
    const auto completed = testing::PostgresSession(conninfo).run(
        "SELECT count(*) FROM saga_instances WHERE state = 'completed'");
    if (completed != sagas) throw std::runtime_error(side + " completed " + completed + " sagas");
    postgres_.drop_database(database);
    return result.at("sagas_per_second").get<double>();
  };
  Figure rate{"sagas", "sagas/s", {}};
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto bare = run("bare");
    rate.pairs.push_back({bare, run("product")});
  }
  report(rate);
}

}  // namespace postrider::bench
