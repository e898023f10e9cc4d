#include "connectors/common/cloudevents.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/http_fields.hpp"
#include "base/timestamp_text.hpp"
#include "values/json_check.hpp"

namespace postrider::publisher {

Headers cloudevents_attributes(const Event& event, const std::string& source) {
  Headers attributes{
      {"specversion", "1.0"},
      {"id", event.id.value().to_string()},
      {"source", source},
      {"type", event.type},
      {"time", timestamp_text(event.created_at)},
      // Sequences are compared as text, so all have the length of the largest.
      {"sequence", fmt::format("{:019}", event.seq.value())},
  };
  if (!event.content_type.empty()) attributes["datacontenttype"] = event.content_type;
  if (event.aggregate) {
    attributes["subject"] = attributes["partitionkey"] = aggregate_key(*event.aggregate);
  }
  for (const std::string_view name : {"traceparent", "tracestate"}) {
    const auto header = event.headers.find(name);
    if (header != event.headers.end()) attributes.insert(*header);
  }
  return attributes;
}

std::string cloudevents_document(const Event& event, const std::string& source) {
  auto document = nlohmann::json(cloudevents_attributes(event, source))
                      .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  if (event.payload.empty()) return document;
  // Spliced in as text: parsing and printing it would reorder members and round large numbers.
  document.pop_back();
  if (declares_json(event.content_type) && is_json_text(event.payload)) {
    return fmt::format(R"({},"data":{}}})", document, event.payload);
  }
  return fmt::format(R"({},"data_base64":"{}"}})", document, encode_base64(event.payload));
}

}  // namespace postrider::publisher
