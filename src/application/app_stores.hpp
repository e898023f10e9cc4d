#pragma once
/// \file
/// The stores of an app whose configuration has [stores]. Each has a `State` of its own, with a
/// copy of what has been registered.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include "application/state.hpp"
#include "runtime/stores/store_list.hpp"

namespace postrider::app_parts {

/// Ownership: borrows `all`. Thread safety: any thread.
class AppStores {
 public:
  explicit AppStores(const State& all) : all_(all) {}

  /// Connects nothing. Throws if there is no such store, or its configuration cannot be used.
  [[nodiscard]] std::shared_ptr<State> open(const std::string& name);
  /// Drops the copies of the registrations, because these are about to change.
  void close_all();
  /// Throws if the query fails.
  [[nodiscard]] std::set<std::string> names();
  [[nodiscard]] runtime::PoolSource pools();
  [[nodiscard]] observe::SampledStores& sampling() { return sampling_; }

  /// `run` says with these which stores it has, and why it does not serve one.
  std::string set_failure(const std::string& name, const std::string& why);
  void remove(const std::string& name);
  void set_discovery_error(const std::string& error);

  /// One store that works is enough, because a restart would interrupt it.
  [[nodiscard]] AppHealth health() const;
  [[nodiscard]] std::string metrics() const;

 private:
  /// Returns the stores of `run`. Those that are not being served have no state.
  [[nodiscard]] std::map<std::string, std::shared_ptr<State>> served() const;
  [[nodiscard]] std::optional<std::string> discovery_error() const;

  const State& all_;
  observe::SampledStores sampling_;
  mutable Mutex mutex_;
  std::map<std::string, std::weak_ptr<ConnectionPool>> pools_ POSTRIDER_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<State>> open_ POSTRIDER_GUARDED_BY(mutex_);
  std::map<std::string, std::string> failures_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<std::string> discovery_error_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::app_parts
