#pragma once
/// \file
/// What happened in a run: always as a digest, and as text when somebody is going to read it.

#include <bitset>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include <postrider/clock.hpp>

#include "simulator/simulator.hpp"

namespace postrider::simulation {

/// One step of FNV-1a, on a word.
[[nodiscard]] constexpr std::uint64_t mixed(std::uint64_t digest, std::uint64_t word) {
  return (digest ^ word) * 0x100000001b3U;
}

class History {
 public:
  enum class Keep : std::uint8_t { digest, text };

  explicit History(Keep keep) : keep_(keep) {}

  void advance(milliseconds by) { elapsed_ += by; }

  /// Values are integers or texts. The history ends with its first violation.
  template <class... Values>
  void note(fmt::format_string<const Values&...> format, const Values&... values) {
    if (violation_) return;
    mix(elapsed_.count());
    mix(fmt::string_view(format).size());
    (mix(values), ...);
    if (keep_ == Keep::digest) return;
    lines_.push_back(fmt::format("{:3}.{:03}  {}", elapsed_.count() / 1000, elapsed_.count() % 1000,
                                 fmt::format(format, values...)));
  }

  template <class... Values>
  void violate(std::string_view guarantee, fmt::format_string<const Values&...> format,
               const Values&... values) {
    if (!violation_) violation_ = Violation{guarantee, fmt::format(format, values...)};
  }

  void reach(Situation situation) { reached_.set(static_cast<std::size_t>(situation)); }

  /// Requires: `what` is a literal.
  void count(std::string_view what, std::uint64_t times = 1) { counts_[what] += times; }

  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  [[nodiscard]] const std::vector<std::string>& lines() const { return lines_; }
  [[nodiscard]] const std::bitset<situation_names.size()>& reached() const { return reached_; }
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

 private:
  void mix(std::integral auto value) {
    digest_ = mixed(digest_, static_cast<std::uint64_t>(value));
  }
  void mix(std::string_view text) {
    for (const char character : text)
      mix(character);
  }

  Keep keep_;
  milliseconds elapsed_{0};
  std::uint64_t digest_ = 0;
  std::vector<std::string> lines_;
  std::bitset<situation_names.size()> reached_;
  Counts counts_;
  std::optional<Violation> violation_;
};

}  // namespace postrider::simulation
