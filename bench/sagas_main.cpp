// bench-sagas --conninfo C --sagas N --side product|bare
//
// Starts N sagas, then answers step 1 of all, step 2 of all, and so on. Prints
// {"sagas_per_second"}.
#include <chrono>
#include <future>
#include <iostream>
#include <vector>

#include "bench/arguments.hpp"
#include "bench/sagas.hpp"

namespace postrider::bench {
namespace {

using std::chrono::steady_clock;

constexpr int connections = 4;

void drive(const SagaLane& lane, std::int64_t first, std::int64_t sagas) {
  for (int message = 0; message <= saga_steps; ++message) {
    for (auto saga = first; saga < sagas; saga += connections)
      lane(saga, message);
  }
}

void measure(const Arguments& arguments) {
  const auto sagas = arguments.number("sagas", 1000);
  const auto open_lane = arguments.text("side") == "bare" ? bare_lane : product_lane;
  const auto begun = steady_clock::now();
  std::vector<std::future<void>> lanes;
  for (int first = 0; first < connections; ++first) {
    lanes.push_back(
        std::async(std::launch::async, drive, open_lane(arguments.text("conninfo")), first, sagas));
  }
  for (auto& lane : lanes)
    lane.get();
  const std::chrono::duration<double> took = steady_clock::now() - begun;
  std::cout << R"({"sagas_per_second":)" << static_cast<double>(sagas) / took.count() << "}\n";
}

}  // namespace
}  // namespace postrider::bench

int main(int count, char** words) {
  try {
    postrider::bench::measure({count, words});
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
