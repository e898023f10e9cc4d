// A worker that is embedded in a C++ service: bench-worker URL EXPECTED_JOBS [KEY VALUE]...
// It prints "ready", then "all" at the expected job, and at SIGTERM when each handler began.

#include <chrono>
#include <csignal>
#include <cstdint>
#include <iostream>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <postrider/app.hpp>

struct Numbered {
  std::int64_t n = 0;
};
POSTRIDER_STRUCT(Numbered, n)

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  postrider::AppOptions options{.store = words.at(1)};
  const auto expected = std::stoul(words.at(2));
  for (std::size_t i = 3; i < words.size(); i += 2)
    options.settings[words[i]] = words.at(i + 1);
  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);

  std::mutex mutex;
  std::vector<std::pair<std::int64_t, std::chrono::microseconds>> starts;
  postrider::App app(options);
  app.job(postrider::JobType<Numbered>("noop", {.queue = "bench"}), [&](const Numbered& job) {
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    const std::lock_guard lock(mutex);
    starts.emplace_back(job.n, std::chrono::floor<std::chrono::microseconds>(now));
    if (starts.size() == expected) std::cout << "all" << std::endl;
  });
  std::cout << "ready" << std::endl;
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });
  int number = 0;
  sigwait(&stop, &number);

  const std::lock_guard lock(mutex);
  const char* separator = "";
  std::cout << '[';
  for (const auto& [n, at] : starts)
    std::cout << std::exchange(separator, ",") << '[' << n << ',' << at.count() << ']';
  std::cout << ']' << std::endl;
}
