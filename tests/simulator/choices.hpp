#pragma once
/// \file
/// Every decision of a simulated run, drawn from a seed or read from a tape.
///
/// 0 is always the benign choice: no fault, the first actor, the shortest time. So a tape stays
/// playable whatever is removed from it or set to 0, which is all that shrinking does.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <span>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>

namespace postrider::simulation {

/// The choices of a run, a row per step: removing a step does not shift the meaning of the others.
/// The first row is the setup.
using Tape = std::vector<std::vector<std::size_t>>;

/// SplitMix64 (Steele, Lea, Flood, 2014). Unlike `seeded_random` it costs nothing to seed.
class SplitMix final : public Random {
 public:
  explicit SplitMix(std::uint64_t seed) : state_(seed) {}
  [[nodiscard]] std::uint64_t next() override;

 private:
  std::uint64_t state_;
};

class Choices {
 public:
  /// Draws a setup and `steps` steps.
  Choices(std::uint64_t seed, std::size_t steps);
  /// Replays. What the tape lacks, or has out of range, is 0. Requires: it has its first row.
  explicit Choices(const Tape& tape);

  /// Goes on to the next row. After the last it returns false, and every choice is 0.
  bool next_step();

  /// One of 0 to `bound` - 1. Requires: `bound` > 0.
  [[nodiscard]] std::size_t below(std::size_t bound);
  /// An index, drawn in proportion to the weights. Requires: one of them is positive.
  [[nodiscard]] std::size_t weighted(std::span<const unsigned> weights);
  [[nodiscard]] bool chance(unsigned percent);
  template <class Value>
  [[nodiscard]] Value one_of(std::initializer_list<Value> values) {
    return values.begin()[below(values.size())];
  }
  /// Removes one of `values` and returns it. Requires: there is one.
  template <class Value>
  [[nodiscard]] Value take_from(std::vector<Value>& values) {
    const auto chosen = values.begin() + static_cast<std::ptrdiff_t>(below(values.size()));
    auto value = std::move(*chosen);
    values.erase(chosen);
    return value;
  }

  /// The rows that have been played.
  [[nodiscard]] Tape played() const;
  /// Starts again, to replay what has been drawn.
  void rewind();

 private:
  [[nodiscard]] bool draws() const { return !replaying_ && row_ < row_ends_.size(); }
  [[nodiscard]] std::size_t record(std::size_t drawn);
  [[nodiscard]] std::size_t read(std::size_t bound);

  SplitMix random_;
  bool replaying_;
  std::vector<std::size_t> values_;    // of all rows, which saves an allocation per step
  std::vector<std::size_t> row_ends_;  // in `values_`
  std::size_t row_ = 0;
  std::size_t next_ = 0;
};

/// A tape that still `fails`, and from which no step can be removed and no choice set to 0.
[[nodiscard]] Tape shrink(Tape tape, const std::function<bool(const Tape&)>& fails);

}  // namespace postrider::simulation
