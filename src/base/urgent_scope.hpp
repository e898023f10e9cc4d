#pragma once
/// \file
/// Marks the database calls that must not wait behind slow ones: leases, heartbeats and results.

#include <utility>

namespace postrider {

/// While it lives, the calls of this thread are first in line for a pooled connection, and may use
/// those that the pool reserves.
class UrgentScope {
 public:
  explicit UrgentScope(bool urgent = true) noexcept
      : outer_(std::exchange(flag(), flag() || urgent)) {}
  ~UrgentScope() { flag() = outer_; }
  UrgentScope(const UrgentScope&) = delete;
  UrgentScope& operator=(const UrgentScope&) = delete;

  [[nodiscard]] static bool is_active() noexcept { return flag(); }

 private:
  static bool& flag() noexcept {
    thread_local bool active = false;
    return active;
  }

  bool outer_;
};

}  // namespace postrider
