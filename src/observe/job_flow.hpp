#pragma once
/// \file
/// Why jobs wait: the state of each subscriber, and the keys that are blocked.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "observe/blocked_work.hpp"

namespace postrider::observe {

/// What an operator sees of a subscriber.
struct SubscriberState {
  std::string name;  ///< as the code has it
  std::string route;
  std::string queue;
  std::vector<std::string> types = {};
  /// The running processes that have it. It is empty if the database cannot tell.
  std::optional<std::vector<std::string>> workers = {};
  bool is_paused = false;
  bool is_unattended = false;  ///< Work may wait for it, and it is absent and not paused.
  bool is_behind = false;      ///< Its lag exceeds `alerts.max_due_age`.
  std::int64_t ready = 0;      ///< It includes the events that it is owed.
  std::int64_t blocked = 0;
  std::int64_t blocked_keys = 0;
  bool is_halted = false;  ///< A dead letter blocks one of those keys.
  std::int64_t delayed = 0;
  std::int64_t running = 0;
  std::int64_t failed = 0;
  std::optional<milliseconds> lag = {};  ///< the wait of its oldest ready job or event

  [[nodiscard]] bool is_absent() const { return workers && workers->empty(); }
};

/// A route that the database knows and the configuration lacks. It is no subscriber.
struct UnconfiguredRoute {
  std::string name;
  bool makes_jobs = false;
};

struct JobFlow {
  BlockedWork blocked;
  std::vector<SubscriberState> subscribers;  ///< by name
  bool has_only_subscribers = false;         ///< Workers read the events, and a relay would not.
  std::vector<UnconfiguredRoute> unconfigured_routes;
};

}  // namespace postrider::observe
