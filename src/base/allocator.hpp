#pragma once
/// \file
/// A setting of the whole process: for programs, never for the library.

#include <malloc.h>

namespace postrider {

/// Lets each heap keep a few batches' worth of free memory. By default glibc gives a batch back to
/// the kernel and faults it in again for the next, which is a third of a draining relay's time.
inline void keep_freed_memory() {
#ifdef __GLIBC__
  mallopt(M_TRIM_THRESHOLD, 8 << 20);
  mallopt(M_MMAP_THRESHOLD, 2 << 20);  // It adapts by itself only while the other is not set.
#endif
}

}  // namespace postrider
