// A drain from MySQL and from MariaDB, each beside a bare poller; see mysql_main.cpp.
// MySQL's latency after a quiet time; see quiet.py.
#include <algorithm>
#include <filesystem>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_mysql() {
  if (!std::filesystem::exists(programs_ + "/bench-mysql")) {
    return say("left out: this build lacks libmariadb");
  }
  const auto events = std::to_string(std::max<std::int64_t>(sizes_.small / 6, 1));
  for (const std::string server : {"mysql", "mariadb"}) {
    attempt(server, [&] {
      const auto pairs = run_program({"bench-mysql", "--server", server, "--events", events,
                                      "--pairs", std::to_string(sizes_.pairs)});
      if (pairs.empty()) say("left out: " + server + " is not installed");
      report_pairs("events/s", pairs);
    });
  }
}

void Run::measure_quiet() {
  const auto samples = std::max(sizes_.pairs * sizes_.sample_ms / 250, 1);
  report_pairs("ms", run_program({"bench-quiet", "--program", programs_ + "/../bin/postrider",
                                  "--samples", std::to_string(samples)},
                                 2));
}

}  // namespace postrider::bench
