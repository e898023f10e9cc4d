#include <fmt/format.h>

#include "cli/session.hpp"
#include "cli/table.hpp"
#include "daemon/stop_signals.hpp"
#include "features/routes/blocked_keys.hpp"
#include "features/routes/subscribers.hpp"
#include "features/status/commands.hpp"
#include "features/status/problem_view.hpp"
#include "features/status/sampling.hpp"
#include "features/status/status_view.hpp"
#include "observe/log.hpp"
#include "observe/sampler.hpp"
#include "service/runner.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view clear_screen = "\x1b[H\x1b[2J";

std::string screen_of(const observe::Sampler::Snapshot& snapshot, const config::Settings& settings,
                      const Console& console) {
  if (!snapshot.error.empty()) return console.styled(Style::red, harmless(snapshot.error)) + "\n";
  if (!snapshot.sample) return "Counting...\n";
  const auto& sample = *snapshot.sample;
  auto headline = fmt::format("{}   lag {}", observe::time_text(sample.at),
                              age_text(observe::lag_of(sample.status)));
  if (!snapshot.history.empty()) {
    const auto& trend = snapshot.history.back();
    headline += fmt::format("   written {:.1f}/s   routed {:.1f}/s", trend.written_per_second,
                            trend.routed_per_second);
  }
  return console.styled(Style::bold, headline) + "\n\n" +
         status_text(sample.status, sample.jobs, route_names(settings, sample.flow), {}, console,
                     recording_routes(settings)) +
         subscribers_text(sample.flow.subscribers, console) +
         problems_text(sample.problems, console) +
         blocked_text(sample.flow.blocked, {.jobs = 1}, console);
}

}  // namespace

CommandResult run_top(const Call<TopOptions>& options, Console& console) {
  StopSignals signals;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto& settings = session.settings();
  const auto interval = settings.metrics.sample_interval;
  const auto add_problems = [&](const std::shared_ptr<Database>& reader, Deadline deadline,
                                observe::Sample& sample) {
    sample_problems({settings, session.backend(), reader, deadline}, sample);
  };
  const auto sampler = std::make_shared<observe::Sampler>(
      session.backend().operations(), session.backend().job_operations(),
      observe::SamplerOptions{interval, settings.relay.store_timeout, nullptr,
                              session.backend().database(), nullptr, add_problems},
      system_clock());
  service::Runner runner(system_clock());
  POSTRIDER_TRY(runner.start(sampler));
  for (std::int64_t shown = 1;; ++shown) {
    const auto snapshot = sampler->snapshot();
    console.print(fmt::format("{}{}\n", console.width() ? clear_screen : "",
                              screen_of(snapshot, settings, console.fitting_tables())));
    if (shown == options.flags.iterations || signals.wait_for(interval)) {
      return snapshot.error.empty() ? ExitCode::ok : ExitCode::unavailable;
    }
  }
}

}  // namespace postrider::cli
