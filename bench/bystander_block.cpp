// A healthy route beside another route's large backlog, on PostgreSQL and MySQL. See bystander.py.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_bystander() {
  const auto events = std::max<std::int64_t>(sizes_.small / 6, 1);
  for (const std::string server : {"postgres", "mysql"}) {
    attempt("bystander_" + server, [&] {
      std::vector<std::string> command = {"bench-bystander", "--program",
                                          programs_ + "/../bin/postrider"};
      command.insert(command.end(),
                     {"--waiting", std::to_string(sizes_.large), "--events", std::to_string(events),
                      "--pairs", std::to_string(sizes_.pairs)});
      if (server == "postgres") command.insert(command.end(), {"--store", url_of("postgres")});
      const auto by_unit = run_program(command, 20);
      for (const auto& [unit, pairs] : by_unit.items())
        report_pairs(unit, pairs);
    });
  }
}

}  // namespace postrider::bench
