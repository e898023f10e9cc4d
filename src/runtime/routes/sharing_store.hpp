#pragma once
/// \file
/// Makes a relay follow the stored routes, and stores its own for the others.

#include <functional>
#include <memory>
#include <postrider/store.hpp>
#include <string>

#include "observe/log.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

struct RouteSharing {
  std::string owner;  ///< under which the session's routes are stored
  bool loops = true;  ///< A single pass only adds routes, because it may have just a few of them.
  observe::Log* log = nullptr;
  /// Called with the owner of the leases and each grant, before the relay gets it.
  std::function<void(const std::string&, const LeaseGrant&)> on_grant;
};

/// Returns `store` with leases that carry `LeaseGrant::shared_routes`, in place of its
/// `stored_routes`. Before the first lease, it completes the store's upgrade.
///
/// Cost: two queries when the leases or their owners change, and every few minutes. A process
/// without partitions repeats them after two lease times, and any process more often during a
/// deployment that changes a route.
/// Ownership: borrows `session` and the log.
[[nodiscard]] std::unique_ptr<Store> sharing_routes(std::unique_ptr<Store> store,
                                                    const Session& session, RouteSharing sharing);

}  // namespace postrider::runtime
