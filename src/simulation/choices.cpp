#include "simulation/choices.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

namespace postrider::simulation {
namespace {

using Predicate = std::function<bool(const Tape&)>;

void remove_steps(Tape& tape, const Predicate& fails) {
  for (auto block = std::ssize(tape) / 2; block > 0; block /= 2) {
    for (auto end = std::ssize(tape); end > block; end -= block) {
      auto shorter = tape;
      shorter.erase(shorter.begin() + end - block, shorter.begin() + end);
      if (fails(shorter)) tape = std::move(shorter);
    }
  }
}

void zero_choices(Tape& tape, const Predicate& fails) {
  for (auto& row : tape) {
    for (auto& choice : row) {
      const auto before = std::exchange(choice, 0);
      if (before != 0 && !fails(tape)) choice = before;
    }
  }
}

}  // namespace

std::uint64_t SplitMix::next() {
  auto bits = state_ += 0x9e3779b97f4a7c15U;
  bits = (bits ^ (bits >> 30U)) * 0xbf58476d1ce4e5b9U;
  bits = (bits ^ (bits >> 27U)) * 0x94d049bb133111ebU;
  return bits ^ (bits >> 31U);
}

Choices::Choices(std::uint64_t seed, std::size_t steps)
    : random_(seed), replaying_(false), tape_(steps + 1) {}

Choices::Choices(Tape tape) : random_(0), replaying_(true), tape_(std::move(tape)) {}

bool Choices::next_step() {
  column_ = 0;
  return ++row_ < tape_.size();
}

std::size_t Choices::below(std::size_t bound) {
  return choose(random_.next() % bound, bound);
}

std::size_t Choices::weighted(std::span<const unsigned> weights) {
  auto rest = random_.next() % std::accumulate(weights.begin(), weights.end(), 0U);
  std::size_t index = 0;
  while (rest >= weights[index])
    rest -= weights[index++];
  return choose(index, weights.size());
}

bool Choices::chance(unsigned percent) {
  return weighted(std::array{100 - percent, percent}) == 1;
}

std::size_t Choices::choose(std::size_t drawn, std::size_t bound) {
  if (row_ >= tape_.size()) return 0;
  auto& row = tape_[row_];
  if (!replaying_) return row.emplace_back(drawn);
  const auto recorded = column_ < row.size() ? row[column_++] : 0;
  return recorded < bound ? recorded : 0;
}

Tape Choices::played() && {
  tape_.resize(std::min(tape_.size(), row_ + 1));
  return std::move(tape_);
}

Tape shrink(Tape tape, const Predicate& fails) {
  for (Tape before; before != tape;) {
    before = tape;
    remove_steps(tape, fails);
    zero_choices(tape, fails);
  }
  return tape;
}

}  // namespace postrider::simulation
