// Each destination beside its bare client library; the rows are those of publishers/race_main.cpp.
#include <filesystem>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_publishers() {
  if (!std::filesystem::exists(programs_ + "/bench-publishers")) {
    return say("left out: this build lacks a client library");
  }
  const auto database = postgres_.create_database();
  report_pairs(
      "messages/s",
      run_program({"bench-publishers", "--events", std::to_string(sizes_.small), "--pairs",
                   std::to_string(sizes_.pairs), "--conninfo", postgres_.conninfo(database),
                   "--rabbitmq-port", std::to_string(rabbitmq_->ports().amqp)}));
  drop(database);
}

}  // namespace postrider::bench
