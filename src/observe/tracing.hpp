#pragma once
/// \file
/// One OpenTelemetry span per publish attempt, linked to the trace in which the event was written.
/// The message keeps the row's own context. Source of the format: OTLP/HTTP with JSON.

#include <memory>
#include <string>

#include <postrider/publisher.hpp>

#include "observe/exporter.hpp"

namespace postrider::observe {

/// For an exporter whose items are spans.
[[nodiscard]] ExporterOptions otlp_options(const std::string& service_name);

/// Traces the events whose `traceparent` is valid and sampled, or with `all_events` every one.
///
/// Ownership: borrows `spans`. Thread safety: as a `Publisher`.
[[nodiscard]] std::unique_ptr<Publisher> traced(std::unique_ptr<Publisher> publisher,
                                                std::string route, bool all_events,
                                                Exporter& spans);

}  // namespace postrider::observe
