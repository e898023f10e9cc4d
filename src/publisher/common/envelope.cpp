#include "publisher/common/envelope.hpp"

#include <algorithm>

#include "publisher/common/cloudevents.hpp"
#include "publisher/common/percent_encoding.hpp"
#include "publisher/common/transport_headers.hpp"

namespace postrider::publisher {
namespace {

constexpr std::size_t most_source_bytes = 255;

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
    auto header = std::string(binding.attribute_prefix) + name;
    envelope.headers.erase(header);
    envelope.attributes[std::move(header)] =
        binding.percent_encodes ? encoded_attribute(value) : value;
  }
}

void add_identity(const Event& event, const Binding& binding, Envelope& envelope) {
  envelope.headers["postrider-id"] = event.id.value().to_string();
  envelope.headers["postrider-type"] = event.type;
  if (envelope.content_type.empty()) return;
  envelope.headers[std::string(binding.content_type_header)] = envelope.content_type;
}

Envelope debezium_envelope(const Event& event) {
  Envelope envelope{event.headers, {}, event.content_type, std::nullopt};
  // We write none of ours here, and a writer must not be able to forge them.
  std::erase_if(envelope.headers,
                [](const auto& header) { return header.first.starts_with("postrider-"); });
  envelope.headers["id"] = event.id.value().to_string();
  return envelope;
}

}  // namespace

Envelope wrap(const Event& event, const FormatOptions& format, const Binding& binding) {
  if (format.kind == MessageFormat::debezium) return debezium_envelope(event);
  Envelope envelope{transport_headers(event), {}, event.content_type, std::nullopt};
  if (format.kind == MessageFormat::cloudevents) {
    add_attributes(event, format.source, binding, envelope);
  } else if (format.kind == MessageFormat::cloudevents_structured) {
    envelope.content_type = cloudevents_media_type;
    envelope.document = cloudevents_document(event, format.source);
  }
  if (!binding.content_type_header.empty()) add_identity(event, binding, envelope);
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
  if (!event.aggregate) return std::nullopt;
  return format == MessageFormat::debezium ? event.aggregate->id : aggregate_key(*event.aggregate);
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
