#include "features/relay/hosted_relay.hpp"

#include <unistd.h>

#include <csignal>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "features/relay/relay_loop.hpp"

namespace postrider::cli {

/// Its only step is the whole loop, which has threads and a stop of its own.
class RelayService final : public service::Service {
 public:
  RelayService(const DatabaseOptions& database, const HandlerOptions& flags, Console& console)
      : Service("relay", service::Threading::dedicated), console_(console) {
    options_.command = "relay";
    options_.database = database;
    options_.flags.loop = true;
    options_.flags.log_level = flags.log_level;
    options_.flags.log_format = flags.log_format;
    options_.flags.is_hosted = true;
    options_.flags.stdout_is_taken = flags.stdio == std::vector<std::string>{"-"};
  }

  CliResult<void> prepare() {
    loop_ = POSTRIDER_TRY(about("relay", prepare_relay_loop(options_, console_)));
    return {};
  }

  Result<service::Next> step(const service::Context& context) override {
    // After an exception the loop cannot run again, and the runner has reported the cause.
    if (const auto loop = std::exchange(loop_, nullptr)) {
      const std::stop_callback forward(context.stop, [this] { signals_.forward_stop(); });
      const std::unique_ptr<StopSignals, void (*)(StopSignals*)> forgetting(
          &signals_, [](StopSignals* signals) { signals->forget(); });
      code_ = ExitCode::software;
      code_ = console_.report(about("relay", loop(console_, signals_)));
    }
    if (!context.stop.stop_requested()) ::kill(::getpid(), SIGTERM);
    return service::Next::done();
  }

  void reload() { signals_.forward_reload(); }
  /// Requires: it has finished, or was never started.
  [[nodiscard]] ExitCode code() const { return code_; }

 private:
  Console& console_;
  Call<RelayCommandOptions> options_;
  StopSignals signals_{StopSignals::Forwarded{}};
  RelayLoop loop_;
  ExitCode code_ = ExitCode::ok;
};

CliResult<void> HostedRelay::open(const DatabaseOptions& database, const HandlerOptions& flags,
                                  Console& console) {
  if (!flags.relay) return {};
  relay_ = std::make_shared<RelayService>(database, flags, console);
  const auto failed = [&console](const std::string& name, const Error& error) {
    console.complain(name, error.message);
  };
  runner_.emplace(system_clock(), service::Reporter{failed});
  return relay_->prepare();
}

Result<void> HostedRelay::start() {
  return runner_ ? runner_->start(relay_) : Result<void>();
}

Result<void> HostedRelay::start_with(runtime::Runtime& host) {
  if (is_wanted()) host.leave_housekeeping();
  POSTRIDER_TRY(host.start());
  return start();
}

void HostedRelay::reload() {
  if (relay_) relay_->reload();
}

ExitCode HostedRelay::stop(ExitCode of_host) {
  runner_.reset();
  if (!relay_ || relay_->code() == ExitCode::ok) return of_host;
  // The temporary code of a host only says that it has released jobs.
  return of_host == ExitCode::ok || of_host == ExitCode::temporary ? relay_->code() : of_host;
}

}  // namespace postrider::cli
