// Each publisher beside its bare client library; the rows are those of publishers/race_main.cpp.
#include <filesystem>
#include <map>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_publishers() {
  if (!std::filesystem::exists(programs_ + "/bench-publishers")) {
    return say("left out: this build lacks a client library");
  }
  std::map<std::string, std::vector<Pair>> rows;
  for (int pair = 0; pair < sizes_.pairs; ++pair) {
    const auto result = run_program({"bench-publishers", "--events", std::to_string(sizes_.small),
                                     "--rabbitmq-port", std::to_string(rabbitmq_->ports().amqp)});
    for (const auto& [name, rates] : result.items())
      rows[name].push_back({rates.at("bare"), rates.at("product")});
  }
  for (const auto& [name, pairs] : rows)
    report({"publisher_" + name, "messages/s", pairs});
}

}  // namespace postrider::bench
