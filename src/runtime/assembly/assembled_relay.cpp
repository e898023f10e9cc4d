#include "runtime/assembly/assembled_relay.hpp"

#include <algorithm>
#include <functional>

#include <postrider/saga/retention.hpp>
#include "runtime/assembly/reader_waker.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "runtime/housekeeping/dead_after.hpp"
#include "runtime/integrity/parts.hpp"
#include "runtime/retention/purger.hpp"
#include "runtime/routes/destinations.hpp"

namespace postrider::runtime {

namespace {

constexpr milliseconds cheap_poll_pause{20};

RelayOptions relay_options(const Session& session) {
  auto options = session.settings().relay;
  options.worker_dead_after = session.settings().worker.dead_after;
  const auto source = session.settings().read.source;
  const auto& backend = session.backend();
  const bool streams_events = source == EventSource::wal && !backend.log_waker;
  options.adaptive_polling = source != EventSource::poll && !streams_events;
  options.cheap_polls = backend.cheap_polls;
  // The polls of many idle stores add up, however cheap each one is.
  if (backend.cheap_polls && !session.settings().pool.serves_many_stores)
    options.max_poll_pause = std::min(options.max_poll_pause, cheap_poll_pause);
  return options;
}

RelaySchedules relay_schedules(const Session& session) {
  RelaySchedules all;
  for (const auto& each : session.settings().schedules)
    all.schedules.push_back(each.schedule);
  if (!all.schedules.empty()) all.store = session.backend().schedule_store();
  return all;
}

inspect::RouteRecorderOptions recorder_options(const RelayContext& context,
                                               const Destinations& destinations) {
  return {context.session.settings().relay.name, destinations.recorded,
          context.session.backend().database};
}

std::shared_ptr<ExcerptRecorder> keep_excerpts(const RelayContext& context,
                                               std::vector<RouteBinding>& bindings) {
  std::shared_ptr<ExcerptRecorder> recorder;
  for (std::size_t i = 0; i < bindings.size(); ++i) {
    if (!context.session.settings().routes.at(i).keep_excerpts) continue;
    if (!recorder) recorder = std::make_shared<ExcerptRecorder>(context.session, context.log);
    auto& [route, publisher] = bindings[i];
    publisher = keeping_excerpts(std::move(publisher), route.name, recorder);
  }
  return recorder;
}

// A listener of many stores costs a standby nothing, and a log's reader belongs to its store.
std::shared_ptr<ReaderWaker> listen_only_as_reader(const Session& session, RelayStore& store) {
  const bool reads_log = session.settings().read.source == EventSource::wal;
  if (!store.waker || reads_log || session.loaded().shares_listener) return nullptr;
  auto waker = std::make_shared<ReaderWaker>(std::move(store.waker));
  store.waker = waker;
  return waker;
}

}  // namespace

Destinations open_destinations(const Session& session, bool stdout_is_taken, OwnPublishers own) {
  Destinations destinations;
  for (const auto& route_settings : session.settings().routes) {
    const auto& route = route_settings.route;
    // A job route without a destination has no publisher, because workers fetch from the database.
    if (own.contains(route.name) || (route.job && route.destination.empty())) {
      destinations.bindings.push_back({route, std::move(own[route.name])});
      destinations.recorded.push_back({route, shown_destination(route)});
      continue;
    }
    auto options = options_of(route_settings);
    options.target_store = session.backend().target_store;
    auto found = find_route_destination(route.destination, options, session.backend());
    if (!found) {
      destinations.problems.push_back({"route " + route.name, found.error().message});
      continue;
    }
    if (found->standard_output && stdout_is_taken) {
      destinations.problems.push_back(
          {"route " + route.name,
           "with --stdio -, standard output carries the handler protocol. Send this "
           "route to a file instead."});
    }
    destinations.standard_output |= found->standard_output;
    if (!route.job) destinations.shown.emplace_back(route.name, found->shown_url);
    destinations.recorded.push_back(
        {route, shown_address(session.loaded(), route_settings, *found)});
    destinations.bindings.push_back({route, found->publisher()});
  }
  return destinations;
}

RelayStore open_relay_store(const Session& session) {
  const auto& backend = session.backend();
  if (session.loaded().shares_listener && backend.shared_event_waker) {
    auto read = session.settings().read;
    read.source = EventSource::poll;
    return {backend.relay_store(read).store, backend.shared_event_waker()};
  }
  if (backend.relay_store) return backend.relay_store(session.settings().read);
  const auto source = session.settings().read.source;
  if (source == EventSource::wal && backend.log_waker)
    return {backend.store(), backend.log_waker(session.settings().read)};
  const bool woken = source == EventSource::notify || source == EventSource::automatic;
  return {backend.store(), woken && backend.waker ? backend.waker() : nullptr};
}

AssembledRelay::AssembledRelay(const RelayContext& context, RelayStore store,
                               Destinations destinations, service::Services& services)
    : recorder_(std::make_shared<inspect::RouteRecorder>(recorder_options(context, destinations),
                                                         context.observer, system_clock())) {
  services.push_back(recorder_);
  services.push_back(keep_excerpts(context, destinations.bindings));
  // Jobs come from elsewhere, too, and every daemon recovers those that are lost.
  bool recovers_jobs = context.loops;
  for (auto& [route, publisher] : destinations.bindings) {
    publisher = context.telemetry.traced(std::move(publisher), route.name);
    recovers_jobs |= route.job.has_value();
  }
  const auto& session = context.session;
  const auto& backend = session.backend();
  const bool is_of_worker = destinations.reads != engine::Reads::always;
  const auto waker = is_of_worker ? listen_only_as_reader(session, store) : nullptr;
  const auto on_grant = [recorder = recorder_, waker](const std::string& owner,
                                                      const LeaseGrant& grant) {
    recorder->note_grant(owner, grant);
    if (waker) waker->follow(!grant.leases.empty());
  };
  auto shared = sharing_routes(
      std::move(store.store), session,
      {destinations.owner, context.loops, destinations.is_reloaded, context.log, on_grant,
       destinations.reads, destinations.on_look, context.on_ready, destinations.from_beginning});
  store_ = shared.get();
  std::unique_ptr<Purger> purger;
  if (context.loops && !is_of_worker) {
    purger = reporting_failures(
        with_saga_retention(purger_of(session, context.log), backend.database), session.failures());
  }
  auto jobs = recovers_jobs && !is_of_worker
                  ? housekeeping::patient_job_store(session, context.dead_after)
                  : nullptr;
  auto options = relay_options(session);
  options.share |= is_of_worker;
  auto roster = is_of_worker ? shared->yielding_roster() : nullptr;
  if (!roster && backend.roster) roster = backend.roster();
  relay_.emplace(integrity::witnessing_backlogs(std::move(shared), session),
                 std::move(destinations.bindings), std::move(options), system_clock(), *random_,
                 *recorder_, std::move(purger), std::move(jobs), relay_schedules(session),
                 RelayScaling{std::move(store.waker), std::move(roster)});
}

Result<void> AssembledRelay::close() {
  return store_->close([this] { return relay().close(); });
}

}  // namespace postrider::runtime
