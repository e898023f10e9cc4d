#include "values/event_line.hpp"

#include <string_view>

#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/timestamp_text.hpp"
#include "base/utf8.hpp"

namespace postrider {
namespace {

using Json = nlohmann::ordered_json;

// The name of the first member that a JSON string could not hold unchanged; empty when all can.
std::string_view member_without_utf8(const Event& event) {
  const auto broken = [](std::string_view text) { return first_invalid_utf8(text).has_value(); };
  if (broken(event.type)) return "type";
  if (event.aggregate && broken(event.aggregate->type)) return "aggregate_type";
  if (event.aggregate && broken(event.aggregate->id)) return "aggregate_id";
  if (broken(event.content_type)) return "content_type";
  for (const auto& [name, value] : event.headers) {
    if (broken(name) || broken(value)) return "headers";
  }
  return {};
}

Json headers_json(const Headers& headers) {
  auto json = Json::object();
  for (const auto& [name, value] : headers)
    json[name] = value;
  return json;
}

void add_payload(Json& line, const std::string& payload) {
  if (first_invalid_utf8(payload)) {
    line["payload_base64"] = encode_base64(payload);
  } else {
    line["payload"] = payload;
  }
}

/// A received message has no creation time, and may have no `seq`.
Result<std::string> line_with_id(const Event& event, std::string id, bool received) {
  if (const auto member = member_without_utf8(event); !member.empty()) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 std::string(member) +
                     " is not valid UTF-8, which JSON requires. Write such bytes into the payload.",
                 "file", ""};
  }
  Json line;
  line["id"] = std::move(id);
  line["seq"] =
      received && event.seq == Seq() ? Json(nullptr) : Json(std::to_string(event.seq.value()));
  line["aggregate_type"] = event.aggregate ? Json(event.aggregate->type) : Json(nullptr);
  line["aggregate_id"] = event.aggregate ? Json(event.aggregate->id) : Json(nullptr);
  line["type"] = event.type;
  line["content_type"] = event.content_type;
  line["headers"] = headers_json(event.headers);
  line["created_at"] = received ? Json(nullptr) : Json(timestamp_text(event.created_at));
  add_payload(line, event.payload);
  return line.dump() + '\n';
}

}  // namespace

Result<std::string> event_line(const Event& event) {
  return line_with_id(event, event.id.value().to_string(), false);
}

Result<std::string> task_line(const Task& task) {
  if (!task.receipt) return event_line(*task.event);
  return line_with_id(*task.event, task.receipt->message_id, true);
}

std::string event_id_text(const Task& task) {
  return task.receipt ? task.receipt->message_id : task.job.event_id.value().to_string();
}

}  // namespace postrider
