// `postrider receive` beside a hand-written consumer, and behind a long line. See receive.py.
#include <algorithm>
#include <cstdint>
#include <string>

#include "bench/rounds.hpp"

namespace postrider::bench {

void Run::measure_receive() {
  const auto database = postgres_.create_database();
  migrate(database);
  const auto messages = std::max<std::int64_t>(sizes_.small / 50, 50);
  report_pairs(
      "messages/s",
      run_program({"bench-receive", "--program", programs_ + "/../bin/postrider", "--store",
                   url_of(database), "--messages", std::to_string(messages), "--waiting",
                   std::to_string(sizes_.large), "--pairs", std::to_string(sizes_.pairs)}));
  postgres_.drop_database(database);
}

}  // namespace postrider::bench
