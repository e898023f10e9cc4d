#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

namespace postrider {

/// Divides the items into parts of at most `size`, as `std::views::chunk` would, which libc++
/// lacks. The parts refer to the items. Requires: `size` is not 0.
template <typename T>
[[nodiscard]] std::vector<std::span<const T>> chunks_of(const std::vector<T>& items,
                                                        std::size_t size) {
  std::vector<std::span<const T>> chunks;
  for (std::size_t first = 0; first < items.size(); first += size)
    chunks.push_back(std::span(items).subspan(first, std::min(size, items.size() - first)));
  return chunks;
}

}  // namespace postrider
