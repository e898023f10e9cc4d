#pragma once
/// \file
/// An event as a CloudEvent. Source: CloudEvents 1.0.2, its JSON format, and the extensions
/// partitioning, sequence and distributed tracing.

#include <string>
#include <string_view>

#include <postrider/event.hpp>

namespace postrider::publisher {

inline constexpr std::string_view cloudevents_media_type = "application/cloudevents+json";

/// The context attributes, by their bare names.
[[nodiscard]] Headers cloudevents_attributes(const Event& event, const std::string& source);

/// The body of structured mode. A payload that is declared as JSON and is valid JSON becomes `data`
/// byte for byte; any other becomes `data_base64`.
[[nodiscard]] std::string cloudevents_document(const Event& event, const std::string& source);

}  // namespace postrider::publisher
