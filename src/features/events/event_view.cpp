#include "features/events/event_view.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "features/common/fields.hpp"
#include "features/events/delivery_view.hpp"
#include "features/events/incident_view.hpp"
#include "observe/log.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

Style style_of(EventState state) {
  return state == EventState::held ? Style::yellow : Style::plain;
}

Table::Cell delivery_summary_cell(inspect::DeliverySummary delivery) {
  using enum inspect::DeliverySummary;
  const auto style = delivery == held || delivery == waiting ? Style::yellow : Style::plain;
  return {std::string(inspect::name_of(delivery)), delivery == failed ? Style::red : style};
}

Fields event_fields(const inspect::FoundEvent& found) {
  const auto& event = found.summary;
  const auto aggregate = event.aggregate.value_or(Aggregate());
  const auto delivery = delivery_summary_cell(found.delivery);
  Fields fields;
  fields.add("seq", event.seq);
  fields.add("id", event.id);
  fields.add("type", event.type);
  fields.add("aggregate_type", aggregate.type).null_if(!event.aggregate);
  fields.add("aggregate_id", aggregate.id).null_if(!event.aggregate);
  fields.add_or_null("aggregate_version",
                     event.aggregate_version ? std::to_string(*event.aggregate_version) : "");
  if (!event.aggregate_version) fields.not_in_details();
  fields.add("state", event.state).styled(style_of(event.state));
  fields.add("content_type", event.content_type);
  fields.add("payload_bytes", event.payload_bytes);
  fields.add("created_at", event.created_at);
  fields.add("available_at", event.available_at);
  fields.add("routed_at", event.routed_at);
  fields.add("delivery", delivery.text).styled(delivery.style);
  fields.add_column("aggregate", event.aggregate ? aggregate_key(aggregate) : "")
      .labelled("aggregate");
  return fields;
}

Fields shown_event_fields(const ShownEvent& shown) {
  const auto& event = shown.event;
  auto fields = event_fields({event.summary, shown.delivery});
  fields.add("header_names", event.header_names).labelled("header names");
  fields.shown_as(fmt::format("{}", fmt::join(event.header_names, ", ")));
  fields.add_or_null("malformed", event.malformed).styled(Style::red);
  if (event.malformed.empty()) fields.not_in_details();
  if (event.payload) fields.add_payload(*event.payload);
  return fields;
}

}  // namespace

std::string events_text(const std::vector<inspect::FoundEvent>& events, const Console& console) {
  return rows_table(events, event_fields,
                    {"seq", "id", "type", "aggregate", "state", "delivery",
                     "payload_bytes AS bytes", "created_at AS created at"},
                    console);
}

std::string events_json(const inspect::SearchResult& result) {
  Json json;
  json["events"] = rows_json(result.events, event_fields);
  json["next"] = result.next ? Json(std::to_string(result.next->value())) : Json(nullptr);
  const auto* cut = result.timed_out ? "timeout" : "limit";
  json["search"]["cut"] = result.next ? Json(cut) : Json(nullptr);
  if (result.headers_hidden) json["search"]["headers_hidden"] = true;
  json["search"]["percent"] = result.percent;
  return printed(json);
}

std::string followed_event_line(const inspect::FoundEvent& event, bool json) {
  const auto& summary = event.summary;
  if (json) {
    return event_fields(event).json().dump(-1, ' ', true, Json::error_handler_t::replace) + "\n";
  }
  return harmless(fmt::format("{}  {}  {}  {}  {}", observe::time_text(summary.created_at),
                              summary.seq.value(), summary.id.value().to_string(), summary.type,
                              summary.aggregate ? aggregate_key(*summary.aggregate) : "-")) +
         "\n";
}

std::string event_text(const ShownEvent& shown, const Console& console) {
  const Fields::Columns names{
      "seq",           "id",           "type",       "aggregate",     "aggregate_version",
      "state",         "delivery",     "created_at", "available_at",  "routed_at",
      "content_type",  "header_names", "malformed",  "payload_bytes", "payload",
      "payload_base64"};
  auto text = shown_event_fields(shown).details(names, console) + "\n" +
              timeline_text(shown.timeline, console);
  if (!shown.deliveries.empty()) text += "\n" + deliveries_text(shown.deliveries, console);
  return text;
}

std::string event_json(const ShownEvent& shown) {
  auto json = shown_event_fields(shown).json();
  json["deliveries"] = rows_json(shown.deliveries, delivery_fields);
  json["routes_recorded"] = shown.timeline.routes_recorded;
  json["timeline"] = timeline_json(shown.timeline);
  return printed(json);
}

}  // namespace postrider::cli
