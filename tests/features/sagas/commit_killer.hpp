#pragma once
/// \file
/// What a test shares with commit_killer.cpp, which it preloads into a service.

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>

namespace postrider::testing {

/// Names the file of the countdown.
inline constexpr const char* countdown_variable = "POSTRIDER_TEST_COUNTDOWN";

/// The crash points that a process still passes, shared through a file and mapped until the end of
/// the process. It is killed at the one that makes this 0. Negative: never.
inline std::atomic<int>& map_countdown(const char* path) {
  const int file = ::open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (::ftruncate(file, sizeof(int)) != 0) std::abort();
  void* const shared = ::mmap(nullptr, sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (shared == MAP_FAILED) std::abort();
  ::close(file);
  return *static_cast<std::atomic<int>*>(shared);
}

}  // namespace postrider::testing
