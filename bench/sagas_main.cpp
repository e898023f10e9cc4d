// bench-sagas --conninfo C --sagas N --side product|bare
//
// Starts N sagas, then answers step 1 of all, step 2 of all, and so on. Prints {"sagas_per_second",
// "median_ms", "p99_ms"}; the times are those of one message's transaction.
#include <algorithm>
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

double ms_since(steady_clock::time_point begun) {
  return std::chrono::duration<double, std::milli>(steady_clock::now() - begun).count();
}

std::vector<double> drive(const SagaLane& lane, std::int64_t first, std::int64_t sagas) {
  std::vector<double> times;
  for (int message = 0; message <= saga_steps; ++message) {
    for (auto saga = first; saga < sagas; saga += connections) {
      const auto begun = steady_clock::now();
      lane(saga, message);
      times.push_back(ms_since(begun));
    }
  }
  return times;
}

void measure(const Arguments& arguments) {
  const auto sagas = arguments.number("sagas", 1000);
  const auto open_lane = arguments.text("side") == "bare" ? bare_lane : product_lane;
  const auto begun = steady_clock::now();
  std::vector<std::future<std::vector<double>>> lanes;
  for (int first = 0; first < connections; ++first) {
    lanes.push_back(
        std::async(std::launch::async, drive, open_lane(arguments.text("conninfo")), first, sagas));
  }
  std::vector<double> times;
  for (auto& lane : lanes) {
    for (const double time : lane.get())
      times.push_back(time);
  }
  const double rate = static_cast<double>(sagas) * 1000 / ms_since(begun);
  std::ranges::sort(times);
  std::cout << R"({"sagas_per_second":)" << rate << R"(,"median_ms":)" << times.at(times.size() / 2)
            << R"(,"p99_ms":)" << times.at(times.size() * 99 / 100) << "}\n";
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
