#include "connectors/common/envelope.hpp"

#include <algorithm>

#include "base/percent_encoding.hpp"
#include "base/uuid_text.hpp"
#include "connectors/common/cloudevents.hpp"
#include "connectors/common/transport_headers.hpp"
#include "values/row_id_header.hpp"

namespace postrider::publisher {
namespace {

constexpr std::size_t most_source_bytes = 255;
constexpr std::string_view id_header = "postrider-id";
constexpr std::string_view type_header = "postrider-type";
constexpr std::string_view usual_content_type = "application/json";

bool is_visible_ascii(char c) {
  return c > ' ' && c < '\x7f';
}

std::string encoded_attribute(std::string_view value) {
  return percent_encoded(
      value, [](char c, std::size_t) { return is_visible_ascii(c) && c != '%' && c != '"'; });
}

void add_attributes(const Event& event, const std::string& source, const Binding& binding,
                    Envelope& envelope) {
  auto attributes = cloudevents_attributes(event, source);
  if (!binding.content_type_attribute) attributes.erase("datacontenttype");
  for (const auto& [name, value] : attributes) {
    envelope.attributes[std::string(binding.attribute_prefix) + name] =
        binding.percent_encodes ? encoded_attribute(value) : value;
  }
}

/// A receiver that orders by seq, or deduplicates by id, must not be misled by a writer's header.
bool is_set_by_us(std::string_view name, const Envelope& envelope, const Binding& binding) {
  if (is_transport_header(name) || name == row_id_header || envelope.attributes.contains(name))
    return true;
  if (binding.content_type_header.empty()) return false;
  return name == id_header || name == type_header ||
         (name == binding.content_type_header && !envelope.content_type.empty());
}

void give_position(const Event& event, const HeaderSink& sink) {
  sink(seq_header, std::to_string(event.seq.value()));
  if (event.aggregate) {
    sink(aggregate_type_header, event.aggregate->type);
    sink(aggregate_id_header, event.aggregate->id);
  }
  if (event.aggregate_version) {
    sink(aggregate_version_header, std::to_string(*event.aggregate_version));
  }
}

void give_id(std::string_view name, const Event& event, const HeaderSink& sink) {
  const auto id = uuid_text(event.id.value());
  sink(name, {id.data(), id.size()});
}

void give_identity(const Event& event, const Envelope& envelope, const Binding& binding, bool lean,
                   const HeaderSink& sink) {
  give_id(id_header, event, sink);
  sink(type_header, event.type);
  if (envelope.content_type.empty() || (lean && envelope.content_type == usual_content_type))
    return;
  sink(binding.content_type_header, envelope.content_type);
}

void give_debezium_headers(const Event& event, const HeaderSink& sink) {
  if (const auto own = event.headers.find(row_id_header);
      own != event.headers.end() && !own->second.empty()) {
    sink("id", own->second);
  } else {
    give_id("id", event, sink);
  }
  // We write none of ours here, and a writer must not be able to forge them.
  for (const auto& [name, value] : event.headers)
    if (name != "id" && !name.starts_with("postrider-")) sink(name, value);
}

}  // namespace

Envelope wrap_body(const Event& event, const FormatOptions& format, const Binding& binding) {
  Envelope envelope;
  wrap_body_into(event, format, binding, envelope);
  return envelope;
}

void wrap_body_into(const Event& event, const FormatOptions& format, const Binding& binding,
                    Envelope& envelope) {
  envelope.attributes.clear();
  envelope.content_type = event.content_type;
  envelope.document.reset();
  if (format.kind == MessageFormat::cloudevents) {
    add_attributes(event, format.source, binding, envelope);
  } else if (format.kind == MessageFormat::cloudevents_structured) {
    envelope.content_type = cloudevents_media_type;
    envelope.document = cloudevents_document(event, format.source);
  }
}

void for_each_header(const Event& event, const Envelope& envelope, MessageFormat format,
                     const Binding& binding, const HeaderSink& sink) {
  if (format == MessageFormat::debezium) return give_debezium_headers(event, sink);
  const bool lean = format == MessageFormat::lean;
  if (!binding.content_type_header.empty()) give_identity(event, envelope, binding, lean, sink);
  if (!lean) give_position(event, sink);
  for (const auto& [name, value] : event.headers)
    if (!is_set_by_us(name, envelope, binding)) sink(name, value);
}

Envelope wrap(const Event& event, const FormatOptions& format, const Binding& binding) {
  auto envelope = wrap_body(event, format, binding);
  for_each_header(event, envelope, format.kind, binding,
                  [&](auto name, auto value) { envelope.headers.emplace(name, value); });
  return envelope;
}

std::shared_ptr<const Event> as_sent(std::shared_ptr<const Event> event, const Envelope& envelope) {
  if (!envelope.document) return event;
  auto sent = std::make_shared<Event>(*event);
  sent->payload = *envelope.document;
  sent->content_type = envelope.content_type;
  return sent;
}

std::optional<std::string> partition_key(const Event& event, MessageFormat format) {
  std::string key;
  if (!write_partition_key(event, format, key)) return std::nullopt;
  return key;
}

bool write_partition_key(const Event& event, MessageFormat format, std::string& key) {
  if (!event.aggregate) return false;
  key.clear();
  if (format != MessageFormat::debezium) key.append(event.aggregate->type).push_back('/');
  key.append(event.aggregate->id);
  return true;
}

void check_format(const FormatOptions& format, std::vector<std::string>& faults) {
  const auto& source = format.source;
  if (source.empty() || source.size() > most_source_bytes ||
      !std::all_of(source.begin(), source.end(), is_visible_ascii)) {
    faults.emplace_back(
        "source must be a URI reference of 1 to 255 bytes, such as /shop or urn:example:shop.");
  }
}

}  // namespace postrider::publisher
