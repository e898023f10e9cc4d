#include "runtime/monitoring/backlog_watch.hpp"

#include <optional>
#include <utility>

namespace postrider::runtime {
namespace {

// A level is left only below this share of its limit, so that a backlog at the limit does not flap.
constexpr std::size_t recovery_percent = 80;

Severity backlog_level(std::int64_t backlog, Severity before, const config::AlertSettings& limits) {
  const auto exceeds = [&](std::optional<std::size_t> limit, Severity level) {
    if (!limit) return false;
    return std::cmp_greater(backlog, before >= level ? *limit * recovery_percent / 100 : *limit);
  };
  if (exceeds(limits.backlog_critical, Severity::error)) return Severity::error;
  return exceeds(limits.backlog_warning, Severity::warning) ? Severity::warning : Severity::info;
}

std::string_view backlog_alert(Severity level) {
  if (level == Severity::error) return "backlog_critical";
  return level == Severity::warning ? "backlog_warning" : "backlog_recovered";
}

}  // namespace

std::int64_t backlog_of(const Status& status) {
  auto backlog = status.events.unrouted;
  for (const auto& route : status.routes)
    backlog += route.due;
  return backlog;
}

std::shared_ptr<service::Service> backlog_watch_service(const config::Settings& settings,
                                                        observe::Sampler& sampler,
                                                        Telemetry& telemetry) {
  if (!settings.alerts.backlog_warning && !settings.alerts.backlog_critical) return nullptr;
  auto step = [&settings, &sampler, &telemetry, level = Severity::info,
               is_first = true](const service::Context& context) mutable {
    // The first count does not compete with the start of the process.
    const auto sample = std::exchange(is_first, false) ? std::nullopt : sampler.latest().sample;
    if (sample) {
      const auto backlog = backlog_of(sample->status);
      const auto before = std::exchange(level, backlog_level(backlog, level, settings.alerts));
      if (level != before) telemetry.alert(level, backlog_alert(level), {{"backlog", backlog}});
    }
    return service::Next::at(context.now() + settings.metrics.sample_interval);
  };
  return service::make_service("backlog_watch", step);
}

}  // namespace postrider::runtime
