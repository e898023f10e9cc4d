#include "features/events/event_view.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.hpp"
#include "base/utf8.hpp"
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
  fields.add("state", event.state).styled(style_of(event.state));
  fields.add("content_type", event.content_type);
  fields.add("payload_bytes", event.payload_bytes);
  fields.add("created_at", event.created_at);
  fields.add("available_at", event.available_at);
  fields.add("routed_at", event.routed_at);
  fields.add("delivery", delivery.text).styled(delivery.style);
  fields.add_column("aggregate", event.aggregate ? aggregate_key(aggregate) : "");
  return fields;
}

// A table's cells are harmless on a terminal, whatever they hold; what is no text stays whole as
// base64.
void add_payload(Table& table, const std::string& payload) {
  if (first_invalid_utf8(payload)) {
    table.add({{"payload_base64"}, {encode_base64(payload)}});
  } else {
    table.add({{"payload"}, {payload}});
  }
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
  const auto& event = shown.event;
  const auto& summary = event.summary;
  Table table({{"field"}, {"value"}});
  table.add({{"seq"}, {std::to_string(summary.seq.value())}});
  table.add({{"id"}, {summary.id.value().to_string()}});
  table.add({{"type"}, {summary.type}});
  table.add({{"aggregate"}, {summary.aggregate ? aggregate_key(*summary.aggregate) : ""}});
  if (summary.aggregate_version) {
    table.add({{"aggregate_version"}, {std::to_string(*summary.aggregate_version)}});
  }
  table.add({{"state"}, {std::string(to_string(summary.state)), style_of(summary.state)}});
  table.add({{"delivery"}, delivery_summary_cell(shown.delivery)});
  table.add({{"created_at"}, {observe::time_text(summary.created_at)}});
  table.add({{"available_at"}, {text_if(summary.available_at)}});
  table.add({{"routed_at"}, {text_if(summary.routed_at)}});
  table.add({{"content_type"}, {summary.content_type}});
  table.add({{"header names"}, {fmt::format("{}", fmt::join(event.header_names, ", "))}});
  if (!event.malformed.empty()) table.add({{"malformed"}, {event.malformed, Style::red}});
  table.add({{"payload_bytes"}, {std::to_string(summary.payload_bytes)}});
  if (event.payload) add_payload(table, *event.payload);
  auto text = table.text(console) + "\n" + timeline_text(shown.timeline, console);
  if (!shown.deliveries.empty()) text += "\n" + deliveries_text(shown.deliveries, console);
  return text;
}

std::string event_json(const ShownEvent& shown) {
  const auto& event = shown.event;
  auto json = event_fields({event.summary, shown.delivery}).json();
  json["header_names"] = event.header_names;
  json["malformed"] = event.malformed.empty() ? Json(nullptr) : Json(event.malformed);
  if (event.payload && first_invalid_utf8(*event.payload)) {
    json["payload_base64"] = encode_base64(*event.payload);
  } else if (event.payload) {
    json["payload"] = *event.payload;
  }
  json["deliveries"] = rows_json(shown.deliveries, delivery_fields);
  json["routes_recorded"] = shown.timeline.routes_recorded;
  json["timeline"] = timeline_json(shown.timeline);
  return printed(json);
}

}  // namespace postrider::cli
