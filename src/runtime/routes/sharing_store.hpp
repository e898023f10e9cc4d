#pragma once
/// \file
/// Connects a relay's store with the registry of routes.

#include <functional>
#include <memory>
#include <postrider/roster.hpp>
#include <postrider/store.hpp>
#include <string>

#include "engine/route_member.hpp"
#include "observe/log.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

struct RouteSharing {
  std::string owner;  ///< under which the session's routes are stored
  bool loops = true;
  bool is_reloaded = false;  ///< The routes have been accepted while the relay ran with others.
  observe::Log& log;
  /// Called with the owner of the leases and each grant, before the relay gets it.
  std::function<void(const std::string&, const LeaseGrant&)> on_grant;
  engine::Reads reads = engine::Reads::always;
  std::function<void(const RouteRegistry&)> on_look = {};
  /// Called when a whole lease call has succeeded, even if the relay only stands by.
  std::function<void()> on_ready = {};
  std::vector<std::string> from_beginning = {};  ///< See `RoutePolicy`.
};

/// Its leases carry the routes in force, in place of `stored_routes`.
class SharingStore : public Store {
 public:
  /// Calls `close_relay`, and ends the process's entry in the registry before its leases.
  virtual Result<void> close(const std::function<Result<void>()>& close_relay) = 0;
  /// Returns a roster that gives the relay all partitions or none, as `RouteSharing::reads` says.
  /// Ownership: it borrows this store.
  [[nodiscard]] virtual std::unique_ptr<Roster> yielding_roster() const = 0;
};

/// Ownership: borrows `session` and the log.
[[nodiscard]] std::unique_ptr<SharingStore> sharing_routes(std::unique_ptr<Store> store,
                                                           const Session& session,
                                                           RouteSharing sharing);

}  // namespace postrider::runtime
