// Each destination beside its bare client library; the rows are those of publishers/race_main.cpp.
#include <filesystem>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_publishers() {
  if (!std::filesystem::exists(programs_ + "/bench-publishers")) {
    return say("left out: this build lacks a client library");
  }
  auto names = sizes_.destinations;
  if (names.empty()) run_program({"bench-publishers", "--list"}).at("destinations").get_to(names);
  for (const auto& name : names) {
    attempt(name, [&] {
      const auto database = postgres_.create_database();
      report_pairs("messages/s", run_program({"bench-publishers", "--destination", name, "--events",
                                              std::to_string(sizes_.small), "--pairs",
                                              std::to_string(sizes_.pairs), "--conninfo",
                                              postgres_.conninfo(database)}));
      drop(database);
    });
  }
}

}  // namespace postrider::bench
