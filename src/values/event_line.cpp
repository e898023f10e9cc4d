#include "values/event_line.hpp"

#include <string_view>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "base/timestamp_text.hpp"
#include "base/utf8.hpp"
#include "values/message_origin.hpp"

namespace postrider {
namespace {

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

/// Writes one JSON object. Building a document first would cost a short job more than running it.
class RecordWriter {
 public:
  explicit RecordWriter(std::string& out) : out_(out) { out_.push_back('{'); }

  /// Starts a field whose value the caller appends.
  std::string& field(std::string_view name) {
    if (out_.back() != '{') out_.push_back(',');
    append_json_string(out_, name);
    return out_.append(":");
  }
  void text(std::string_view name, std::string_view value) {
    append_json_string(field(name), value);
  }
  void null(std::string_view name) { field(name).append("null"); }
  void end() { out_.push_back('}'); }

 private:
  std::string& out_;
};

void write_aggregate(RecordWriter& record, const std::optional<Aggregate>& aggregate) {
  if (aggregate) {
    record.text("aggregate_type", aggregate->type);
    record.text("aggregate_id", aggregate->id);
  } else {
    record.null("aggregate_type");
    record.null("aggregate_id");
  }
}

void write_headers(std::string& out, const Headers& headers, bool received) {
  RecordWriter object(out);
  for (const auto& [name, value] : headers) {
    const bool is_pseudo = received ? is_pseudo_header(name) : name == erased_at_pseudo_header;
    if (!is_pseudo) object.text(name, value);
  }
  object.end();
}

void write_origin(RecordWriter& record, const Headers& headers) {
  const auto topic = headers.find(topic_pseudo_header);
  record.text("topic", topic == headers.end() ? std::string_view() : topic->second);
  RecordWriter properties(record.field("properties"));
  for (const auto& [name, value] : headers) {
    if (name.starts_with(property_pseudo_header))
      properties.text(std::string_view(name).substr(property_pseudo_header.size()), value);
  }
  properties.end();
}

void write_erasure(RecordWriter& record, const Headers& headers) {
  const auto erased_at = headers.find(erased_at_pseudo_header);
  if (erased_at == headers.end()) return;
  if (erased_at->second.empty()) {
    record.null("erased_at");
  } else {
    record.text("erased_at", erased_at->second);
  }
}

/// A received message has no creation time, and may have no `seq`.
Result<std::string> line_with_id(const Event& event, std::string_view id, bool received) {
  if (const auto member = member_without_utf8(event); !member.empty()) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 std::string(member) +
                     " is not valid UTF-8, which JSON requires. Write such bytes into the payload.",
                 "file", ""};
  }
  constexpr std::size_t usual_overhead = 512;
  std::string line;
  line.reserve(event.payload.size() + usual_overhead);
  RecordWriter record(line);
  record.text("id", id);
  if (received && event.seq == Seq()) {
    record.null("seq");
  } else {
    record.text("seq", std::to_string(event.seq.value()));
  }
  write_aggregate(record, event.aggregate);
  record.text("type", event.type);
  record.text("content_type", event.content_type);
  write_headers(record.field("headers"), event.headers, received);
  if (received) {
    write_origin(record, event.headers);
    record.null("created_at");
  } else {
    record.text("created_at", timestamp_text(event.created_at));
    write_erasure(record, event.headers);
  }
  if (first_invalid_utf8(event.payload)) {
    record.text("payload_base64", encode_base64(event.payload));
  } else {
    record.text("payload", event.payload);
  }
  record.end();
  line.push_back('\n');
  return line;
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
