#include "observe/tracing.hpp"

#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace postrider::observe {
namespace {

constexpr int span_kind_producer = 4;
constexpr int span_status_error = 2;
constexpr std::size_t most_tracestate_bytes = 512;

struct TraceContext {
  std::string trace_id;
  std::string span_id;
  bool sampled = false;
};

std::string_view header_value(const Event& event, std::string_view name) {
  const auto found = event.headers.find(name);
  return found == event.headers.end() ? std::string_view() : found->second;
}

/// Source: W3C Trace Context, 3.2. Versions after 00 may have further fields.
std::optional<TraceContext> parse_traceparent(std::string_view text) {
  constexpr std::string_view shape = "xx-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
  constexpr std::string_view digits = "0123456789abcdef";
  if (text.size() < shape.size() || text.starts_with("ff")) return std::nullopt;
  if (text.size() > shape.size() && (text.starts_with("00") || text[shape.size()] != '-'))
    return std::nullopt;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    const bool fits = shape[i] == '-' ? text[i] == '-' : digits.find(text[i]) != digits.npos;
    if (!fits) return std::nullopt;
  }
  TraceContext context{std::string(text.substr(3, 32)), std::string(text.substr(36, 16)),
                       digits.find(text[shape.size() - 1]) % 2 == 1};
  const auto is_zero = [](std::string_view id) { return id.find_first_not_of('0') == id.npos; };
  if (is_zero(context.trace_id) || is_zero(context.span_id)) return std::nullopt;
  return context;
}

nlohmann::json otlp_attribute(std::string_view key, std::string_view value) {
  return {{"key", key}, {"value", {{"stringValue", value}}}};
}

nlohmann::json otlp_attribute(std::string_view key, std::size_t value) {
  return {{"key", key}, {"value", {{"intValue", std::to_string(value)}}}};
}

nlohmann::json otlp_link(const TraceContext& context, std::string_view state) {
  nlohmann::json link{{"traceId", context.trace_id}, {"spanId", context.span_id}};
  if (!state.empty() && state.size() <= most_tracestate_bytes) link["traceState"] = state;
  return link;
}

std::string otlp_now() {
  return std::to_string(std::chrono::nanoseconds(system_clock().wall().time_since_epoch()).count());
}

std::string otlp_text(const nlohmann::json& json) {
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

class TracedPublisher final : public Publisher {
 public:
  TracedPublisher(std::unique_ptr<Publisher> inner, std::string route, bool all_events,
                  Exporter& spans)
      : inner_(std::move(inner)),
        route_(std::move(route)),
        all_events_(all_events),
        spans_(spans) {}

  PublisherTraits traits() const override { return inner_->traits(); }
  void wake() noexcept override { inner_->wake(); }

  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    for (const auto& message : messages) {
      begin_span({message.attempt, 0}, *message.event);
      for (std::size_t place = 1; place <= message.followers.size(); ++place)
        begin_span({message.attempt, place}, *message.followers[place - 1]);
    }
    auto result = inner_->submit(messages, deadline);
    if (result) return result;
    for (const auto& message : messages)
      end_span(message.attempt, outcome_of(result.error()));
    return result;
  }

  std::vector<MessageOutcome> poll(Deadline deadline) override {
    return end_spans(inner_->poll(deadline));
  }
  std::vector<MessageOutcome> close(Deadline deadline) override {
    return end_spans(inner_->close(deadline));
  }

 private:
  /// An attempt, and a place in its run.
  using SpanKey = std::pair<AttemptId, std::size_t>;

  void begin_span(const SpanKey& key, const Event& event) {
    const auto context = parse_traceparent(header_value(event, "traceparent"));
    if (!all_events_ && !(context && context->sampled)) return;
    auto& span = open_[key];
    span = {{"traceId", random_hex() + random_hex()},
            {"spanId", random_hex()},
            {"name", "send " + route_},
            {"kind", span_kind_producer},
            {"startTimeUnixNano", otlp_now()},
            {"attributes", attributes_of(event)}};
    if (context) span["links"].push_back(otlp_link(*context, header_value(event, "tracestate")));
  }

  [[nodiscard]] nlohmann::json attributes_of(const Event& event) const {
    const auto system = inner_->traits().name;
    return {otlp_attribute("messaging.system", system == "amqp" ? "rabbitmq" : system),
            otlp_attribute("messaging.operation.name", "send"),
            otlp_attribute("messaging.operation.type", "send"),
            otlp_attribute("messaging.destination.name", route_),
            otlp_attribute("messaging.message.id", event.id.value().to_string()),
            otlp_attribute("messaging.message.body.size", event.payload.size()),
            otlp_attribute("postrider.event.type", event.type)};
  }

  void end_span(AttemptId attempt, const Outcome& outcome) {
    // A follower that is not confirmed was no attempt. It gets its span when it is sent again.
    auto open = open_.lower_bound({attempt, 0});
    for (; open != open_.end() && open->first.first == attempt; open = open_.erase(open)) {
      if (open->first.second <= outcome.followers) export_span(open->second, outcome);
    }
  }

  void export_span(nlohmann::json& span, const Outcome& outcome) {
    span["endTimeUnixNano"] = otlp_now();
    span["attributes"].push_back(otlp_attribute("postrider.outcome", to_string(outcome.kind)));
    if (outcome.kind != OutcomeKind::confirmed) {
      span["attributes"].push_back(otlp_attribute("error.type", outcome.code));
      span["status"]["code"] = span_status_error;
    }
    spans_.add(otlp_text(span));
  }

  std::vector<MessageOutcome> end_spans(std::vector<MessageOutcome> outcomes) {
    for (const auto& [attempt, outcome] : outcomes)
      end_span(attempt, outcome);
    return outcomes;
  }

  std::string random_hex() { return fmt::format("{:016x}", random_->next()); }

  const std::unique_ptr<Publisher> inner_;
  const std::string route_;
  const bool all_events_;
  Exporter& spans_;
  const std::unique_ptr<Random> random_ = system_random();
  std::map<SpanKey, nlohmann::json> open_;  // bounded by the window
};

}  // namespace

ExporterOptions otlp_options(const std::string& service_name) {
  return {.name = "tracing",
          .opening = R"({"resourceSpans":[{"resource":{"attributes":[)" +
                     otlp_text(otlp_attribute("service.name", service_name)) +
                     R"(]},"scopeSpans":[{"scope":{"name":"postrider"},"spans":[)",
          .closing = "]}]}]}",
          .batch = 512,
          .linger = std::chrono::seconds(1)};
}

std::unique_ptr<Publisher> traced(std::unique_ptr<Publisher> publisher, std::string route,
                                  bool all_events, Exporter& spans) {
  return std::make_unique<TracedPublisher>(std::move(publisher), std::move(route), all_events,
                                           spans);
}

}  // namespace postrider::observe
