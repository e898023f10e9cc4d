#pragma once
/// \file
/// A relay as its configuration describes it, for single passes and for a loop.

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <postrider/relay.hpp>
#include <string>
#include <utility>
#include <vector>
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/routes/route_recorder.hpp"
#include "runtime/routes/sharing_store.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// The routes with their publishers, in the order of the configuration.
struct Destinations {
  std::vector<RouteBinding> bindings;
  /// The name and the URL, without secrets, of each route that creates no jobs.
  std::vector<std::pair<std::string, std::string>> shown;
  inspect::RecordedRoutes recorded;
  std::string owner = program_relays;     ///< under which other relays find these routes
  bool standard_output = false;           ///< A route writes there, so nothing else should.
  bool is_reloaded = false;               ///< See `RouteSharing`.
  std::vector<config::Problem> problems;  ///< With any of these, the rest cannot be used.
  /// A relay that does not always read is a worker's, and leaves the housekeeping to that worker.
  engine::Reads reads = engine::Reads::always;
  std::function<void(const RouteRegistry&)> on_look = {};
  std::vector<std::string> from_beginning = {};  ///< See `RouteSharing`.
};

/// The publishers that an application has made itself, by the names of their routes.
using OwnPublishers = std::map<std::string, std::unique_ptr<Publisher>>;

/// These two connect nothing.
[[nodiscard]] Destinations open_destinations(const Session& session, bool stdout_is_taken,
                                             OwnPublishers own = {});
[[nodiscard]] RelayStore open_relay_store(const Session& session);

/// Ownership: a relay borrows all of these.
struct RelayContext {
  const Session& session;
  observe::Log& log;
  Telemetry& telemetry;
  Observer& observer;
  bool loops = true;
  const std::atomic<milliseconds>* dead_after = nullptr;  ///< see `patient_job_store`
  std::function<void()> on_ready = {};                    ///< see `RouteSharing`
};

class AssembledRelay {
 public:
  /// Appends to `services` what records the relay's work. Stop them after the relay.
  AssembledRelay(const RelayContext& context, RelayStore store, Destinations destinations,
                 service::Services& services);

  [[nodiscard]] Relay& relay() { return *relay_; }
  /// Closes the relay, and records that this process no longer has its routes.
  Result<void> close();

 private:
  const std::unique_ptr<Random> random_ = system_random();
  const std::shared_ptr<inspect::RouteRecorder> recorder_;
  std::optional<Relay> relay_;
  SharingStore* store_ = nullptr;  ///< The relay owns it.
};

}  // namespace postrider::runtime
