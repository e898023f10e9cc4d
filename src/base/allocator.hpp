#pragma once
/// \file
/// A setting of the whole process: for programs, never for the library.

#include <malloc.h>

#include <algorithm>
#include <cstddef>

namespace postrider {

/// Lets each heap keep a few batches' worth of free memory. By default glibc gives a batch back to
/// the kernel and faults it in again for the next, which is a third of a draining relay's time.
///
/// Each thread has a heap, so a process with a small `budget_bytes` keeps less in each.
inline void keep_freed_memory([[maybe_unused]] std::size_t budget_bytes = 64U << 20U) {
#ifdef __GLIBC__
  const auto kept =
      static_cast<int>(std::clamp<std::size_t>(budget_bytes / 8, 1U << 19U, 8U << 20U));
  mallopt(M_TRIM_THRESHOLD, kept);
  mallopt(M_MMAP_THRESHOLD, kept / 4);  // It adapts by itself only while the other is not set.
#endif
}

}  // namespace postrider
