#include "base/bell.hpp"

#include <unistd.h>

#include <array>
#include <cstdint>

namespace postrider {

void Bell::ring() noexcept {
  const std::uint64_t one = 1;
  const auto& end = channel_.writer ? channel_.writer : channel_.reader;
  // It can fail only when the channel is full, and then the bell rings already.
  [[maybe_unused]] const auto written = ::write(end.get(), &one, sizeof one);
}

bool Bell::silence() noexcept {
  std::array<char, 256> rings{};
  auto size = ::read(descriptor(), rings.data(), rings.size());
  const bool has_rung = size > 0;
  while (size == std::ssize(rings))
    size = ::read(descriptor(), rings.data(), rings.size());
  return has_rung;
}

}  // namespace postrider
