#include "simulator/choices.hpp"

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
    : random_(seed), replaying_(false), row_ends_(steps + 1) {}

Choices::Choices(const Tape& tape) : random_(0), replaying_(true) {
  for (const auto& row : tape) {
    values_.insert(values_.end(), row.begin(), row.end());
    row_ends_.push_back(values_.size());
  }
}

bool Choices::next_step() {
  if (row_ < row_ends_.size()) next_ = row_ends_[row_++];
  if (draws()) row_ends_[row_] = next_;
  return row_ < row_ends_.size();
}

std::size_t Choices::below(std::size_t bound) {
  return draws() ? record(random_.next() % bound) : read(bound);
}

std::size_t Choices::weighted(std::span<const unsigned> weights) {
  if (!draws()) return read(weights.size());
  auto rest = random_.next() % std::accumulate(weights.begin(), weights.end(), 0U);
  std::size_t index = 0;
  while (rest >= weights[index])
    rest -= weights[index++];
  return record(index);
}

bool Choices::chance(unsigned percent) {
  return weighted(std::array{100 - percent, percent}) == 1;
}

std::size_t Choices::record(std::size_t drawn) {
  ++row_ends_[row_];
  return values_.emplace_back(drawn);
}

std::size_t Choices::read(std::size_t bound) {
  if (row_ >= row_ends_.size() || next_ >= row_ends_[row_]) return 0;
  const auto recorded = values_[next_++];
  return recorded < bound ? recorded : 0;
}

Tape Choices::played() const {
  Tape tape(std::min(row_ends_.size(), row_ + 1));
  for (std::size_t row = 0, value = 0; row < tape.size(); ++row) {
    while (value < row_ends_[row])
      tape[row].push_back(values_[value++]);
  }
  return tape;
}

void Choices::rewind() {
  row_ends_.resize(std::min(row_ends_.size(), row_ + 1));
  replaying_ = true;
  row_ = next_ = 0;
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
