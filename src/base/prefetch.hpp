#pragma once
/// \file
/// A batch is larger than a core's cache, so loops over it load their next objects ahead of time.

#include <cstddef>

namespace postrider {

/// A loop looks this many steps ahead, which is long enough for a load from main memory.
inline constexpr std::size_t prefetch_distance = 4;

/// Starts to load the object into the cache, unless it is null. It has no other effect, so g++
/// would remove a call that is not inlined.
template <class T>
[[gnu::always_inline]] inline void prefetch(const T* object) noexcept {
  constexpr std::size_t cache_line_bytes = 64;
  if (object == nullptr) return;
  const void* const address = object;
  const auto* const bytes = static_cast<const char*>(address);
#pragma GCC unroll 8
  for (std::size_t at = 0; at < sizeof(T); at += cache_line_bytes)
    __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + sizeof(T));  // A pooled event has its reference counts here.
}

}  // namespace postrider
