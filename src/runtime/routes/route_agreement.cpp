#include "runtime/routes/route_agreement.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <string>
#include <utility>

namespace postrider::runtime {
namespace {

using inspect::RecordedRoutes;

/// A relay records its routes just after it gains a lease, so a difference must last this long.
constexpr milliseconds recording_time{3000};
constexpr milliseconds comparing_interval{60'000};

/// Returns the first part of `wanted` that `given` lacks, or an empty string.
std::string first_missing_route(const RecordedRoutes& wanted, const RecordedRoutes& given) {
  for (const auto& each : wanted) {
    for (const auto& type : each.route.events) {
      const auto covers = [&](const auto& other) {
        return other.route.name == each.route.name && matches(other.route, type);
      };
      if (std::ranges::none_of(given, covers))
        return fmt::format("no route '{}' for the events '{}'", each.route.name, type);
    }
  }
  return "";
}

Result<RecordedRoutes> active_routes(Tables tables) {
  const auto now = POSTRIDER_TRY(tables.now());
  const auto leased =
      POSTRIDER_TRY(tables.first<std::int64_t>("partitions_leased", {{":now", now}}));
  if (leased == 0) return RecordedRoutes();
  return POSTRIDER_TRY(inspect::routes_at(tables, now)).value_or(RecordedRoutes());
}

class RouteAgreement final : public service::Service {
 public:
  RouteAgreement(const Session& session, observe::Log& log, RouteNeeds needs)
      : Service("route_agreement"), session_(session), log_(log), needs_(std::move(needs)) {}

  Result<service::Next> step(const service::Context& context) override {
    const auto after = [&](milliseconds pause) { return service::Next::at(context.now() + pause); };
    const auto& app = needs_.routes.front().app;
    has_agreed_ |= needs_.has_led && needs_.has_led();
    // The program looks only if it stands by. After that, the app is the one that watches.
    if (app.empty() && has_agreed_) return service::Next::done();
    if (app.empty() && !std::exchange(has_waited_, true)) return after(recording_time);

    const auto active = active_routes(tables_of(session_));
    // The engines report an outage, and the role of a worker may not read the history.
    if (!active || active->empty())
      return after(std::exchange(has_waited_, true) ? comparing_interval : recording_time);
    const auto& other_app = active->front().app;
    const auto problem = app.empty() && other_app.empty() ? "" : difference_to(*active);
    const bool has_lasted = std::exchange(problem_, problem) == problem;
    has_agreed_ |= problem.empty();
    if (problem.empty()) return app.empty() ? service::Next::done() : after(comparing_interval);
    if (!has_lasted) return after(recording_time);

    const auto message = problem +
                         ", so that route can miss events. Give all relays the same routes, or set "
                         "AppOptions::relay to false and give one relay those of App::routes(). "
                         "Then replay what was missed.";
    if (has_agreed_ || app == other_app) {
      log_.write(Severity::warning, "routes_differ", {{"detail", message}});
      return after(comparing_interval);
    }
    needs_.refuse(config_error(message));
    return service::Next::done();
  }

 private:
  [[nodiscard]] std::string difference_to(const RecordedRoutes& active) const {
    if (const auto missing = first_missing_route(needs_.routes, active); !missing.empty())
      return "the active relay has " + missing;
    const auto missing = needs_.has_led ? first_missing_route(active, needs_.routes) : "";
    return missing.empty() ? "" : "unlike the active relay, this one has " + missing;
  }

  const Session& session_;
  observe::Log& log_;
  const RouteNeeds needs_;
  bool has_waited_ = false;
  bool has_agreed_ = false;
  std::string problem_;
};

}  // namespace

std::shared_ptr<service::Service> route_agreement_service(const Session& session, observe::Log& log,
                                                          RouteNeeds needs) {
  return std::make_shared<RouteAgreement>(session, log, std::move(needs));
}

}  // namespace postrider::runtime
