#include "runtime/replay/replay_service.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "observe/log.hpp"
#include "runtime/replay/event_record.hpp"
#include "runtime/replay/replay_run.hpp"
#include "runtime/replay/replay_table.hpp"
#include "runtime/routes/backfills.hpp"
#include "runtime/routes/destinations.hpp"
#include "service/runner.hpp"

namespace postrider::runtime {
namespace {

constexpr std::size_t max_concurrent_replays = 4;
constexpr milliseconds max_poll_interval{2000};
constexpr milliseconds max_poll_timeout{2000};  // A relay that stops waits for a running poll.

struct ReplayRoute {
  Route route;
  std::function<std::unique_ptr<Publisher>()> make_publisher;
};

observe::Fields replay_log_fields(const replay::Replay& row) {
  return {{"replay", row.id},          {"route", row.route},
          {"sent", row.progress.sent}, {"failed", row.progress.failed},
          {"total", row.total},        {"detail", row.progress.detail}};
}

replay::RunOptions run_options_of(const config::Settings& settings, observe::Log& log) {
  replay::RunOptions options{
      std::clamp(settings.relay.lease_time, milliseconds(1000), milliseconds(10'000)),
      settings.relay.store_timeout, archive_source_of(settings)};
  options.on_start = [&log](const replay::Replay& row) {
    log.write(Severity::info, "replay_started", replay_log_fields(row));
  };
  options.on_end = [&log](const replay::Replay& row) {
    const bool ended = row.state != replay::state::running;
    log.write(row.state == replay::state::failed ? Severity::error : Severity::info,
              "replay_" + (ended ? row.state : std::string("stopped")), replay_log_fields(row));
  };
  options.on_skip = [&log](const replay::Replay& row, const core::OrderedSender::Decision& end) {
    log.write(Severity::warning, "replay_event_skipped",
              {{"replay", row.id},
               {"route", row.route},
               {"event_id", end.event_id.value().to_string()},
               {"code", end.verdict.code},
               {"detail", end.verdict.detail}});
  };
  options.on_error = [&log](const Error& error) {
    log.write(Severity::warning, "replay_error", {{"detail", error.message}});
  };
  return options;
}

milliseconds poll_interval_of(const config::Settings& settings) {
  return std::clamp(settings.relay.sleep, milliseconds(250), max_poll_interval) *
         (settings.pool.serves_many_stores ? 5 : 1);
}

class ReplayService final : public service::Service {
 public:
  ReplayService(const Session& session, std::vector<ReplayRoute> routes, observe::Log& log)
      : Service("replay"),
        relay_name_(session.settings().relay.name),
        poll_interval_(poll_interval_of(session.settings())),
        options_(run_options_of(session.settings(), log)),
        routes_(std::move(routes)),
        backend_(session.backend()),
        tables_(backend_.database(), poll_timeout()) {}

  Result<service::Next> step(const service::Context& context) override {
    if (!runs_) {
      runs_.emplace(context.clock, service::Reporter{[this](const auto&, const Error& error) {
                      options_.on_error(error);
                    }});
    }
    POSTRIDER_TRY(poll());
    return service::Next::at(context.now() + poll_interval_);
  }

  void finish(const service::Context& /*context*/) override { runs_.reset(); }

  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {milliseconds(1000), milliseconds(5000)};
  }

 private:
  [[nodiscard]] milliseconds poll_timeout() const {
    return std::min(options_.store_timeout, max_poll_timeout);
  }

  Result<void> poll() {
    replay::ReplayFilter filter;
    filter.state = replay::state::running;
    const auto replays = replay::list_replays(tables_, filter);
    if (!replays) return replays.error();
    for (auto each = replays->rbegin(); each != replays->rend(); ++each) {
      if (runs_->size() >= max_concurrent_replays) break;
      if (!each->may_send() || each->is_leased() || runs_->is_running(run_name(*each))) continue;
      POSTRIDER_TRY(start(*each));
    }
    return {};
  }

  Result<void> start(const replay::Replay& seen) {
    const auto target = std::ranges::find_if(
        routes_, [&](const ReplayRoute& each) { return each.route.name == seen.route; });
    if (target == routes_.end()) return {};  // Another relay may have this route.
    auto database = backend_.database();
    const auto taken = POSTRIDER_TRY(take_lease(*database, seen, relay_name_, options_.lease_time,
                                                Deadline::after(poll_timeout())));
    if (!taken.has_value()) return {};
    return runs_->start(replay::make_run(
        *taken, {target->route},
        {backend_.database(), std::move(database), target->make_publisher()}, options_));
  }

  const std::string relay_name_;
  const milliseconds poll_interval_;
  const replay::RunOptions options_;
  const std::vector<ReplayRoute> routes_;
  const registry::Backend backend_;
  Tables tables_;
  std::optional<service::Runner> runs_;
};

Result<void> queue_again(const Session& session, const replay::Replay& seen) {
  using Request = std::optional<BackfillRequest>;
  return begin_backfill(
      session, seen.route, [&](Tables& tables, const RouteRegistry& registry) -> Result<Request> {
        const auto row = POSTRIDER_TRY(replay::read_replay(tables, seen.id));
        const auto runs_it = [&](const Transfer& each) {
          const auto* const backfill = each.as<transfer::Backfill>();
          return backfill != nullptr && backfill->replay == row.id;
        };
        if (row.state != replay::state::running || std::ranges::any_of(registry.transfers, runs_it))
          return Request();
        return Request(backfill_of(row));
      });
}

}  // namespace

BackfillRequest backfill_of(const replay::Replay& row) {
  return {{row.last_seq, transfer::Backfill::Purpose::replay, row.id}, row.progress.done_seq};
}

replay::ArchiveSource archive_source_of(const config::Settings& settings) {
  return {settings.archive_file, parse_event_record};
}

std::string_view replay_obstacle(const Route& route) {
  if (route.job) return {};
  if (route.destination.starts_with("sagas:"))
    return "runs sagas, and a replay would start finished ones again";
  if (route.destination.starts_with("stdout:"))
    return "writes to standard output, which a replay cannot share. Use a file: destination";
  return {};
}

std::shared_ptr<service::Service> replay_service(const Session& session, observe::Log& log) {
  std::vector<ReplayRoute> routes;
  for (const auto& each : session.settings().routes) {
    if (each.route.job || !replay_obstacle(each.route).empty()) continue;
    auto options = options_of(each);
    options.target_store = session.backend().target_store;
    // The relay has refused to start with a destination that cannot be found.
    if (const auto found = registry::find_destination(each.route.destination, options))
      routes.push_back({each.route, found->publisher});
  }
  if (routes.empty()) return nullptr;
  return std::make_shared<ReplayService>(session, std::move(routes), log);
}

std::shared_ptr<service::Service> former_job_replays_service(const Session& session) {
  std::vector<std::string> routes;
  for (const auto& each : session.settings().routes) {
    if (each.route.job) routes.insert(routes.end(), {each.route.name, each.route.renamed_from});
  }
  if (routes.empty()) return nullptr;
  const auto step = [&session, routes](const service::Context&) -> Result<service::Next> {
    auto tables = tables_of(session);
    const auto running =
        POSTRIDER_TRY(replay::list_replays(tables, {.state = replay::state::running}));
    for (const auto& row : running) {
      if (std::ranges::contains(routes, row.route)) POSTRIDER_TRY(queue_again(session, row));
    }
    return service::Next::done();
  };
  return service::make_service("former_job_replays", step);
}

}  // namespace postrider::runtime
