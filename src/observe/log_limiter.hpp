#pragma once
/// \file
/// Keeps a storm of like warnings from filling a disk and burying everything else.

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include <postrider/clock.hpp>

namespace postrider::observe {

/// Counts lines by kind and route in fixed windows. Thread safety: one thread at a time.
class LogLimiter {
 public:
  static constexpr std::chrono::seconds window{10};

  using Source = std::pair<std::string, std::string>;  ///< kind and route
  using Counts = std::map<Source, std::size_t>;

  explicit LogLimiter(std::size_t burst) : burst_(burst) {}

  /// Counts a line. Returns how far its source is over the limit with it; 0: write it.
  std::size_t count(Source source) {
    const auto lines = ++lines_[std::move(source)];
    return lines > burst_ ? lines - burst_ : 0;
  }

  /// If the window is over, begins the next one and returns how many lines were suppressed.
  Counts advance(Instant now) {
    if (now < window_end_) return {};
    window_end_ = now + window;
    Counts suppressed;
    for (const auto& [source, lines] : std::exchange(lines_, {})) {
      if (lines > burst_) suppressed[source] = lines - burst_;
    }
    return suppressed;
  }

 private:
  const std::size_t burst_;
  Instant window_end_ = Instant::min();
  Counts lines_;  // bounded by kinds times routes
};

}  // namespace postrider::observe
