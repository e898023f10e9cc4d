#pragma once
/// \file
/// Waiting with an end for what other processes do.

#include <algorithm>
#include <chrono>
#include <thread>

namespace postrider::testing {

/// Far more than anything here takes on a busy machine; only a fault waits for so long.
inline constexpr std::chrono::seconds process_patience{60};

/// False when the condition does not come true in time.
///
/// A condition that is costly to test, such as a query, is tested less often as the wait grows. The
/// test then takes a tenth of a core, and notices the change a tenth of its wait late.
template <class Condition>
[[nodiscard]] bool comes_true(
    Condition condition, std::chrono::milliseconds patience = process_patience,
    std::chrono::nanoseconds longest_pause = std::chrono::milliseconds(100)) {
  constexpr std::chrono::nanoseconds shortest_pause = std::chrono::milliseconds(1);
  const auto begun = std::chrono::steady_clock::now();
  for (auto before = begun; !condition(); before = std::chrono::steady_clock::now()) {
    const auto now = std::chrono::steady_clock::now();
    if (now - begun > patience) return false;
    const std::chrono::nanoseconds pause = std::min((now - before) * 9, (now - begun) / 10);
    std::this_thread::sleep_for(std::clamp(pause, shortest_pause, longest_pause));
  }
  return true;
}

/// For a test that has to act in the middle of work that would soon be over.
template <class Condition>
[[nodiscard]] bool catches_moment(Condition condition) {
  return comes_true(condition, process_patience, std::chrono::milliseconds(1));
}

}  // namespace postrider::testing
