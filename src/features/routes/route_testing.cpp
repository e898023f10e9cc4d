// `postrider route test`: whether destinations work, and which routes an event would take.

#include <algorithm>
#include <memory>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/common/fields.hpp"
#include "features/common/route_lookup.hpp"
#include "features/routes/commands.hpp"
#include "features/routes/route_probe.hpp"
#include "runtime/retention/archive.hpp"
#include "runtime/routes/destinations.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view test_event_type = "postrider.test";
constexpr milliseconds min_test_timeout{100};
constexpr milliseconds max_test_timeout = std::chrono::minutes(10);

struct RouteMatch {
  std::string route;
  std::string mismatch;  ///< why the route does not take the event; empty if it does
};

struct RouteTestReport {
  std::vector<RouteProbe> probes;
  std::vector<RouteMatch> matches;

  [[nodiscard]] bool ok() const {
    return std::ranges::none_of(
        probes, [](const RouteProbe& probe) { return probe.status == RouteProbe::Status::failed; });
  }
};

/// Names the first condition that `event` does not meet, without quoting the event.
std::string mismatch_of(const Route& route, const Event& event) {
  if (matches(route, event)) return {};
  if (!matches(route, event.type)) {
    return fmt::format("The type does not match {}.", fmt::join(route.events, ", "));
  }
  auto without_headers = route;
  without_headers.match_headers.clear();
  if (matches(without_headers, event)) {
    return fmt::format("The headers do not match {}.", fmt::join(route.match_headers, ", "));
  }
  return fmt::format("The aggregate type does not match {}.",
                     fmt::join(route.aggregate_types, ", "));
}

Result<std::shared_ptr<const Event>> stored_event(const Session& session,
                                                  const std::string& given) {
  const auto id = POSTRIDER_TRY(id_of(given, "an event"));
  const auto found =
      POSTRIDER_TRY(session.backend().operations()->event(EventId(id), false, session.deadline()));
  if (!found) return bad_input("there is no such event. `postrider events` lists them.");
  const auto event = POSTRIDER_TRY(maintenance::read_stored_event(
      *session.backend().database(), found->summary.seq, session.deadline()));
  if (event == nullptr) {
    return bad_input(
        "the event is malformed, or is an enqueued job, which no route gets. See `events show`.");
  }
  return std::shared_ptr<const Event>(event);
}

/// The event that the flags describe. One that is sent is marked with a header.
Result<std::shared_ptr<const Event>> described_event(const RouteOptions& options) {
  auto described = options.event;
  if (described.type.empty()) described.type = test_event_type;
  if (described.payload.empty()) described.payload = "{}";
  auto given = POSTRIDER_TRY(event_of(described));
  const auto random = system_random();
  auto event = std::make_shared<Event>();
  event->id = EventId(IdGenerator(system_clock(), *random).next());
  event->aggregate = given.aggregate;
  event->type = given.type;
  event->payload = std::move(given.payload);
  event->content_type = given.content_type;
  event->headers = std::move(given.headers);
  event->created_at = system_clock().wall();
  if (options.send) event->headers.emplace("postrider-test", "true");
  return std::shared_ptr<const Event>(std::move(event));
}

class RouteTestRun {
 public:
  RouteTestRun(const RouteOptions& options, const Session& session, milliseconds timeout)
      : options_(options), session_(session), timeout_(timeout) {}

  Result<RouteTestReport> run() {
    const bool has_event = !options_.event.type.empty() || !options_.event_id.empty();
    const auto routes = routes_to_test(has_event);
    if (routes.empty() && options_.name.empty())
      return bad_input("no route is configured. Add one, or use --to.");
    if (has_event || options_.send) {
      event_ = POSTRIDER_TRY(options_.event_id.empty() ? described_event(options_)
                                                       : stored_event(session_, options_.event_id));
    }
    RouteTestReport report;
    for (const auto& each : routes) {
      if (has_event) {
        report.matches.push_back({each.route.name, mismatch_of(each.route, *event_)});
      } else if (options_.name.empty()) {
        report.probes.push_back(probe_of(each, nullptr));
      }
    }
    if (options_.name.empty()) return report;
    auto probe = POSTRIDER_TRY(test_named_route());
    report.probes.push_back(std::move(probe));
    return report;
  }

 private:
  // Destinations can be tested while the database is down, so stored routes are optional.
  [[nodiscard]] std::vector<FoundRoute> routes_to_test(bool has_event) const {
    const auto& settings = session_.settings();
    if (!has_event) return known_routes(settings, {});
    auto tables = tables_of(session_);
    auto stored = runtime::read_stored_routes(tables);
    if (!stored) return known_routes(settings, {});
    if (!settings.routes.empty()) stored->erase(program_relays);  // The configuration is newer.
    return known_routes(settings, *stored);
  }

  /// Requires: the route is configured, or has no destination.
  [[nodiscard]] RouteProbe probe_of(const FoundRoute& found, const Event* event) const {
    config::RouteSettings stored;
    stored.route = found.route;
    return probe_route(session_, found.configured != nullptr ? *found.configured : stored, event,
                       timeout_);
  }

  [[nodiscard]] Result<RouteProbe> test_named_route() const {
    const auto route = POSTRIDER_TRY(find_route(session_, options_.name));
    if (route.configured == nullptr && (!route.route.job || !route.route.destination.empty())) {
      return bad_input(
          "the destination of this route is not stored. Use the configuration that has it.");
    }
    if (!options_.send) return probe_of(route, event_.get());
    if (route.route.job) {
      return bad_input("this route creates jobs. Test it with `postrider job enqueue`.");
    }
    // The record comes first, so nothing is sent unrecorded.
    POSTRIDER_TRY(session_.backend().operations()->record_in_audit(
        "route_test", options_.name, {operator_name(options_.operator_name), options_.reason},
        std::nullopt, session_.deadline()));
    return send_test_event(session_, *route.configured, event_, timeout_);
  }

  const RouteOptions& options_;
  const Session& session_;
  const milliseconds timeout_;
  std::shared_ptr<const Event> event_;
};

Fields route_match_fields(const RouteMatch& match) {
  const bool takes = match.mismatch.empty();
  Fields fields;
  fields.add("route", match.route);
  fields.add("matches", takes).styled(takes ? Style::green : Style::plain);
  fields.add("reason", match.mismatch).shown_as(takes ? "-" : match.mismatch);
  return fields;
}

std::string route_test_json(const RouteTestReport& report) {
  auto tests = nlohmann::ordered_json::array();
  for (const auto& probe : report.probes) {
    tests.push_back({{"route", probe.route},
                     {"to", probe.destination},
                     {"status", std::string(to_string(probe.status))},
                     {"code", probe.code},
                     {"detail", probe.detail},
                     {"duration_ms", probe.duration.count()}});
  }
  const auto taken = rows_json(report.matches, route_match_fields);
  return printed({{"ok", report.ok()}, {"tests", tests}, {"matches", taken}});
}

std::string route_test_text(const RouteTestReport& report, bool has_sent, const Console& console) {
  std::string text;
  if (!report.matches.empty()) {
    text = rows_table(report.matches, route_match_fields,
                      {"route", "matches AS takes the event", "reason"}, console);
    if (!report.probes.empty()) text += "\n";
  }
  const auto passed = has_sent ? console.styled(Style::green, "ok") : "ok (no event was sent)";
  for (const auto& probe : report.probes) {
    const auto status = probe.status == RouteProbe::Status::ok ? passed
                        : probe.status == RouteProbe::Status::failed
                            ? console.styled(Style::red, "failed")
                            : console.styled(Style::yellow, "not tested");
    text += fmt::format("{}: {}  {}\n  {}\n", probe.route, status, harmless(probe.destination),
                        harmless(probe.detail));
  }
  return text;
}

}  // namespace

CommandResult run_route_test(const Call<RouteOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto timeout = duration_of(chosen.timeout, "--timeout");
  if (!timeout || *timeout < min_test_timeout || *timeout > max_test_timeout)
    return Failure(ExitCode::usage, "--timeout must be a duration from 100ms to 10m.");
  // The session of the admin API has not looked up the secrets of routes. One that has is opened
  // for this call alone, and only if a destination is tested.
  const bool connects =
      !chosen.name.empty() || (chosen.event.type.empty() && chosen.event_id.empty());
  const auto* const daemon = options.database.inherited;
  Session session(connects && daemon != nullptr ? daemon->options() : options.database);
  std::vector<config::Override> store;
  if (daemon != nullptr && !daemon->settings().store_name.empty())
    store.push_back({"store_name", daemon->settings().store_name, "[stores]"});
  POSTRIDER_TRY(session.open(connects ? Needs::store_and_routes : Needs::store, console, store));
  const auto report = POSTRIDER_TRY(RouteTestRun(chosen, session, *timeout).run());
  console.print(chosen.json ? route_test_json(report)
                            : route_test_text(report, chosen.send, console));
  return report.ok() ? ExitCode::ok : ExitCode::exceeded;
}

CommandResult run_route_send_test(const Call<RouteOptions>& options, Console& console) {
  auto sending = options;
  sending.flags.send = true;
  return run_route_test(sending, console);
}

CommandResult run_route_match(const Call<RouteOptions>& options, Console& console) {
  if (options.flags.event.type.empty() && options.flags.event_id.empty())
    return Failure(ExitCode::usage, "no event is specified. Pass type or event.");
  return run_route_test(options, console);
}

}  // namespace postrider::cli
