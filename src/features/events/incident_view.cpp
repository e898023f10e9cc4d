#include "features/events/incident_view.hpp"

#include <fmt/format.h>

#include "features/common/fields.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

std::string reason_lines(const inspect::Reasons& reasons, const std::string& label) {
  std::string text;
  for (const auto& reason : reasons) {
    text += harmless(label + reason.text) + "\n";
    for (const auto& line : reason.commands)
      text += fmt::format("    {}\n", harmless(line));
  }
  return text;
}

Style timeline_style(const std::string& state) {
  if (state == "failed") return Style::red;
  if (state == "waiting") return Style::yellow;
  return state == "delivered" || state == "completed" ? Style::green : Style::plain;
}

Fields reason_fields(const inspect::Reason& reason) {
  Fields fields;
  fields.add("code", reason.code);
  fields.add("text", reason.text);
  fields.add("until", reason.until);
  fields.add_or_null("delivery_id", reason.delivery_id);
  fields.add_or_null("event_id", reason.event_id);
  fields.add("commands", reason.commands);
  return fields;
}

Fields timeline_fields(const inspect::TimelineEntry& entry) {
  const auto delivery = entry.delivery.value_or(Delivery());
  Fields fields;
  fields.add("route", entry.route).shown_as(entry.route.empty() ? "(no route)" : entry.route);
  fields.add_or_null("to", entry.address);
  fields.add("kind", std::string(entry.is_job ? "job" : "publish"));
  fields.add("state", entry.state).styled(timeline_style(entry.state));
  fields.add("at", entry.at);
  fields.add("delivery_id", delivery.id).null_if(!entry.delivery);
  fields.add("attempts", delivery.attempts);
  fields.add("failure_code", delivery.failure_code);
  fields.add("failure_detail", delivery.failure_detail);
  fields.add("reasons", reasons_json(entry.reasons));
  return fields;
}

}  // namespace

std::string reasons_text(const inspect::Reasons& reasons) {
  return reasons.empty() ? "" : "\n" + reason_lines(reasons, "");
}

Json reasons_json(const inspect::Reasons& reasons) {
  return rows_json(reasons, reason_fields);
}

std::string timeline_text(const inspect::Timeline& timeline, const Console& console) {
  if (timeline.entries.empty())
    return "No delivery is stored, and the event's routes are unknown.\n";
  std::string explanations;
  for (const auto& entry : timeline.entries)
    explanations += reason_lines(entry.reasons, entry.route.empty() ? "" : entry.route + ": ");
  if (!timeline.routes_recorded) {
    explanations +=
        "The routes at that time were not recorded, so the current routes are assumed.\n";
  }
  return rows_table(timeline.entries, timeline_fields, {"route", "state", "at", "to"}, console) +
         (explanations.empty() ? "" : "\n") + explanations;
}

Json timeline_json(const inspect::Timeline& timeline) {
  return rows_json(timeline.entries, timeline_fields);
}

Json route_health_json(const inspect::RouteHealth& health) {
  Json json;
  json["route"] = health.route;
  json["state"] = health.state;
  json["code"] = health.code;
  json["detail"] = health.detail;
  json["relay"] = health.relay;
  json["address"] = health.address;
  json["since"] = json_if(health.since);
  json["next_probe_at"] = json_if(health.stale ? std::nullopt : health.next_probe_at);
  json["reported_at"] = json_if(health.reported_at);
  json["stale"] = health.stale;
  return json;
}

Json route_health_json(const std::vector<inspect::RouteHealth>& routes) {
  auto list = Json::array();
  for (const auto& health : routes)
    list.push_back(route_health_json(health));
  return list;
}

}  // namespace postrider::cli
