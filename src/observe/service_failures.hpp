#pragma once
/// \file
/// The background work of this process that is failing now. A relay stores this list, so that
/// `check` sees it from any host.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "base/mutex.hpp"

namespace postrider::observe {

/// Thread safety: any thread.
class ServiceFailures {
 public:
  struct Failure {
    std::string service;
    std::string detail;
    bool needs_operator = false;
    Instant since;

    bool operator==(const Failure&) const = default;
  };

  explicit ServiceFailures(const Clock& clock) : clock_(clock) {}

  /// `service` is a feature's name, or "FEATURE:NAME" for one of its backlogs. With `valid_for`,
  /// the failure is forgotten unless it is reported again within that time.
  void report(const std::string& service, const Error& error,
              std::optional<milliseconds> valid_for = std::nullopt);
  void clear(const std::string& service);
  [[nodiscard]] std::vector<Failure> current() const;

 private:
  struct Entry {
    Failure failure;
    Instant expires;
  };

  const Clock& clock_;
  mutable Mutex mutex_;
  std::map<std::string, Entry> entries_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::observe
