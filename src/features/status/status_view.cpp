#include "features/status/status_view.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "features/common/fields.hpp"
#include "features/events/incident_view.hpp"
#include "features/jobs/job_view.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/backlogs.hpp"
#include "features/status/problem_view.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

// The columns of a route, in the order of a delivery's life.
struct Count {
  const char* name;
  std::int64_t DeliveryCounts::*member;
  Style alarm;  // when it is not zero
};
constexpr std::array counts{
    Count{"held", &DeliveryCounts::held, Style::yellow},
    Count{"due", &DeliveryCounts::due, Style::plain},
    Count{"delayed", &DeliveryCounts::delayed, Style::plain},
    Count{"dispatched", &DeliveryCounts::dispatched, Style::plain},
    Count{"overdue", &DeliveryCounts::overdue, Style::yellow},
    Count{"completed", &DeliveryCounts::completed, Style::plain},
    Count{"failed", &DeliveryCounts::failed, Style::red},
    Count{"discarded", &DeliveryCounts::discarded, Style::plain},
    Count{"cancelled", &DeliveryCounts::cancelled, Style::plain},
    Count{"retries", &DeliveryCounts::retries, Style::plain},
};

std::optional<milliseconds> older(std::optional<milliseconds> a, std::optional<milliseconds> b) {
  if (!a || !b) return a ? a : b;
  return std::max(*a, *b);
}

// Rows of the database and of the configuration, by name.
std::vector<DeliveryCounts> rows_of(const Status& status, const std::vector<std::string>& routes) {
  std::map<std::string, DeliveryCounts> rows;
  for (const auto& route : routes)
    rows[route].route = route;
  for (const auto& counted : status.routes)
    rows[counted.route] = counted;
  std::vector<DeliveryCounts> sorted;
  for (auto& [name, row] : rows)
    sorted.push_back(std::move(row));
  return sorted;
}

Fields route_fields(const DeliveryCounts& row) {
  Fields fields;
  fields.add("route", row.route).shown_as(row.route.empty() ? "(no route)" : row.route);
  for (const auto& [name, member, alarm] : counts)
    fields.add(name, row.*member).styled(row.*member == 0 ? Style::plain : alarm);
  fields.add("oldest_due_age_ms", row.oldest_due_age).shown_as(age_text(row.oldest_due_age));
  fields.add("oldest_dispatched_age_ms", row.oldest_dispatched_age)
      .shown_as(age_text(row.oldest_dispatched_age));
  return fields;
}

std::string events_text(const EventCounts& events, const Console& console) {
  Table table({{"events", true}, {"unrouted", true}, {"oldest unrouted", true}});
  table.add({{std::to_string(events.total)},
             {std::to_string(events.unrouted)},
             {age_text(events.oldest_unrouted_age)}});
  return table.text(console);
}

// Jobs that were enqueued directly have no route, and are shown with their queues.
std::string routes_text(Status status, const std::vector<std::string>& routes,
                        const std::vector<std::string>& recording, const Console& console) {
  std::erase_if(status.routes, [](const auto& row) { return row.route == enqueue_route; });
  auto rows = rows_of(status, routes);
  if (rows.empty()) return {};
  const auto is_counted = [&](const DeliveryCounts& row) {
    return row.route.empty() || row.route.starts_with(subscriber_prefix) ||
           std::ranges::count(recording, row.route) > 0;
  };
  std::vector<Fields> lines;
  const auto add = [&](const DeliveryCounts& row, bool has_count) {
    lines.emplace_back(route_fields(row))
        .add("all_completed", row.completed)
        .shown_as(has_count ? std::to_string(row.completed) : "-");
  };
  for (const auto& row : rows)
    add(row, is_counted(row));
  const bool has_total = std::ranges::all_of(rows, is_counted);
  add(total_of(status), has_total);
  const auto table = Fields::table(
      lines,
      {"route", "held", "due", "delayed", "dispatched", "overdue", "all_completed AS completed",
       "failed", "discarded", "cancelled", "retries", "oldest_due_age_ms AS oldest due",
       "oldest_dispatched_age_ms AS oldest dispatched"},
      console);
  const auto* note =
      "Successful deliveries are counted only with record = \"all\". `postrider events` shows "
      "them.\n";
  return "\n" + table + (has_total ? "" : note);
}

// One line per relay: a table of 64 partitions would say the same 64 times.
std::string relays_text(const Status& status) {
  struct Owned {
    std::int64_t partitions = 0;
    milliseconds remaining{0};
  };
  std::map<std::string, Owned> owners;
  std::int64_t free = 0;
  for (const auto& partition : status.partitions) {
    if (partition.owner.empty() || !partition.remaining) {
      ++free;
      continue;
    }
    auto& owned = owners[partition.owner];
    ++owned.partitions;
    owned.remaining = std::max(owned.remaining, *partition.remaining);
  }
  std::string text;
  for (const auto& [owner, owned] : owners) {
    text +=
        fmt::format("{} owned by {}, lease ends in {}\n", counted(owned.partitions, "partition"),
                    harmless(owner), age_text(owned.remaining));
  }
  if (owners.empty())
    text += fmt::format("{} free: no relay is running\n", counted(free, "partition"));
  return text;
}

// One line, whatever the number of partitions: a relay that dies leaves all it had.
std::string suspicion_text(const Status& status) {
  Suspicion worst;
  for (const auto& partition : status.partitions) {
    const auto& suspicion = partition.suspicion;
    worst.crashes = std::max(worst.crashes, suspicion.crashes);
    if (suspicion.probe_seq) worst.probe_seq = suspicion.probe_seq;
  }
  if (worst.crashes == 0) return "";
  auto text = fmt::format("relay crashes in a row: {}", worst.crashes);
  if (worst.probe_seq) {
    text += fmt::format("; events are sent one at a time, currently event {}",
                        worst.probe_seq->value());
  }
  return text + "\n";
}

bool has_relay(const Status& status) {
  return std::ranges::any_of(status.partitions, [](const PartitionState& partition) {
    return !partition.owner.empty() && partition.remaining;
  });
}

Json age_json(std::optional<milliseconds> age) {
  return age ? Json(age->count()) : Json(nullptr);
}

}  // namespace

std::vector<std::string> route_names(const config::Settings& settings,
                                     const observe::JobFlow& flow) {
  std::vector<std::string> names;
  for (const auto& each : settings.routes)
    names.push_back(each.route.name);
  for (const auto& each : flow.unconfigured_routes)
    names.push_back(each.name);
  return names;
}

std::vector<std::string> recording_routes(const config::Settings& settings) {
  std::vector<std::string> names;
  for (const auto& each : settings.routes) {
    if (each.route.job || each.route.record == Record::all) names.push_back(each.route.name);
  }
  return names;
}

bool needs_relay(const Status& status, const std::vector<std::string>& routes) {
  return !routes.empty() || observe::has_relay_work(status);
}

DeliveryCounts total_of(const Status& status) {
  DeliveryCounts total;
  total.route = "total";
  for (const auto& row : status.routes) {
    for (const auto& count : counts)
      total.*count.member += row.*count.member;
    total.oldest_due_age = older(total.oldest_due_age, row.oldest_due_age);
    total.oldest_dispatched_age = older(total.oldest_dispatched_age, row.oldest_dispatched_age);
  }
  return total;
}

std::string status_text(const Status& status, const JobStatus& jobs,
                        const std::vector<std::string>& routes,
                        const std::vector<ShownSchedule>& schedules, const Console& console,
                        const std::vector<std::string>& recording) {
  auto text = events_text(status.events, console) + routes_text(status, routes, recording, console);
  if (const auto shown = job_status_text(jobs, console); !shown.empty()) text += "\n" + shown;
  if (status.estimated)
    text += "Older finished work is estimated. `postrider status --exact` counts all of it.\n";
  if (has_relay(status) || needs_relay(status, routes))
    text += "\n" + relays_text(status) + suspicion_text(status);
  if (!status.paused_routes.empty()) {
    text += fmt::format("paused: {}. See `postrider route resume`.\n",
                        fmt::join(status.paused_routes, ", "));
  }
  for (const auto& [route, remaining] : status.throttles) {
    text += fmt::format("throttled: {} for {}, at its destination's request.\n", harmless(route),
                        age_text(remaining));
  }
  return text + schedule_status_text(schedules);
}

std::string status_json(const Status& status, const JobStatus& jobs,
                        const std::vector<std::string>& routes,
                        const std::vector<ShownSchedule>& schedules) {
  Json json;
  json["events"]["total"] = status.events.total;
  json["events"]["unrouted"] = status.events.unrouted;
  json["events"]["oldest_unrouted_age_ms"] = age_json(status.events.oldest_unrouted_age);
  json["routes"] = rows_json(rows_of(status, routes), route_fields);
  json["total"] = route_fields(total_of(status)).json();
  json["total"].erase("route");
  json.update(job_status_json(jobs));
  json["partitions"] = Json::array();
  for (const auto& partition : status.partitions) {
    Json each;
    each["partition"] = partition.partition.value();
    each["owner"] = partition.owner.empty() ? Json(nullptr) : Json(partition.owner);
    each["remaining_ms"] = age_json(partition.remaining);
    each["crashes"] = partition.suspicion.crashes;
    const auto& probe_seq = partition.suspicion.probe_seq;
    each["probe_seq"] = probe_seq ? Json(std::to_string(probe_seq->value())) : Json(nullptr);
    json["partitions"].push_back(std::move(each));
  }
  json["paused_routes"] = status.paused_routes;
  json["throttles"] = Json::array();
  for (const auto& [route, remaining] : status.throttles)
    json["throttles"].push_back({{"route", route}, {"remaining_ms", remaining.count()}});
  if (status.estimated || jobs.estimated) json["estimated"] = true;
  json["schedules"] = schedules_json(schedules);
  return printed(json);
}

void add_sample_json(const observe::Sample& sample, const config::Settings& settings, Json& json) {
  const auto& status = sample.status;
  const auto& flow = sample.flow;
  json["route_health"] = route_health_json(sample.route_health);
  for (auto& row : json["routes"]) {
    row["behind"] = std::ranges::contains(sample.routes_behind, row["route"].get<std::string>(),
                                          &observe::RouteHealth::route);
  }
  std::int64_t stuck_sagas = 0;
  for (const auto& count : sample.sagas)
    stuck_sagas += count.stuck_reason.empty() ? 0 : count.instances;
  json["stuck_sagas"] = stuck_sagas;
  json["backlogs"] = backlogs_json(sample, settings.alerts.max_due_age);
  json["needs_relay"] = sample.needs_relay;
  json["problems"] = problems_json(sample.problems);
  for (const auto& subscriber : flow.subscribers)
    json["subscribers"].push_back(subscriber_json(subscriber));
  if (flow.blocked.blockages.empty()) return;
  json["blocked_keys"] = blocked_json(flow.blocked);
  for (auto& row : json["routes"]) {
    const auto counts =
        std::ranges::find(status.routes, row["route"].get<std::string>(), &DeliveryCounts::route);
    const auto all = counts == status.routes.end() ? DeliveryCounts() : *counts;
    const auto ready = flow.blocked.ready_of(all);
    row["blocked"] = all.due - ready.due;
    row["oldest_ready_age_ms"] = age_json(ready.oldest_due_age);
  }
}

}  // namespace postrider::cli
