#include "features/status/backlog_watch.hpp"

#include <condition_variable>
#include <mutex>
#include <utility>

#include "features/status/status_view.hpp"

namespace postrider::cli {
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

bool stops_within(const std::stop_token& stop, milliseconds time) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, time, [] { return false; });
  return stop.stop_requested();
}

}  // namespace

std::int64_t backlog_of(const Status& status) {
  return status.events.unrouted + total_of(status).due;
}

std::jthread watch_backlog(const config::Settings& settings, observe::Sampler& sampler,
                           Telemetry& telemetry) {
  if (!settings.alerts.backlog_warning && !settings.alerts.backlog_critical) return {};
  return std::jthread([&](const std::stop_token& stop) {
    auto level = Severity::info;
    while (!stops_within(stop, settings.metrics.sample_interval)) {
      const auto sample = sampler.snapshot().sample;
      if (!sample) continue;
      const auto backlog = backlog_of(sample->status);
      const auto before = std::exchange(level, backlog_level(backlog, level, settings.alerts));
      if (level != before) telemetry.alert(level, backlog_alert(level), {{"backlog", backlog}});
    }
  });
}

}  // namespace postrider::cli
