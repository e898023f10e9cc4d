// Each publisher beside its bare client library; the rows are those of publishers/race_main.cpp.
#include <filesystem>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_publishers() {
  if (!std::filesystem::exists(programs_ + "/bench-publishers")) {
    return say("left out: this build lacks a client library");
  }
  const auto result = run_program({"bench-publishers", "--events", std::to_string(sizes_.small),
                                   "--pairs", std::to_string(sizes_.pairs), "--rabbitmq-port",
                                   std::to_string(rabbitmq_->ports().amqp)});
  for (const auto& [name, pairs] : result.items()) {
    Figure figure{"publisher_" + name, "messages/s", {}};
    for (const auto& pair : pairs)
      figure.pairs.push_back({pair.at(0), pair.at(1)});
    report(figure);
  }
}

}  // namespace postrider::bench
