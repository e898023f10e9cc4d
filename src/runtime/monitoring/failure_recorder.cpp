#include "runtime/monitoring/failure_recorder.hpp"

#include <chrono>
#include <functional>
#include <set>
#include <utility>
#include <vector>

namespace postrider::runtime {

namespace {

using Failures = std::vector<observe::ServiceFailures::Failure>;

constexpr milliseconds failure_poll_interval{500};
constexpr milliseconds failure_write_timeout{2000};  // A stop waits for a write.
constexpr milliseconds failure_refresh_interval{20'000};

class FailureRecorder final : public service::Service {
 public:
  FailureRecorder(const Session& session, std::string process)
      : Service("failure_recorder"),
        process_(std::move(process)),
        failures_(session.failures()),
        connect_(session.backend().database) {}

  /// Its own failures are not reported, because the daemon logs those of the database.
  Result<service::Next> step(const service::Context& context) override {
    const auto now = context.now();
    auto failures = failures_.current();
    if (failures != written_ || (!failures.empty() && now >= refresh_at_)) {
      if (!write(failures, now)) return service::Next::at(now + failure_write_timeout);
      written_ = std::move(failures);
      refresh_at_ = now + failure_refresh_interval;
    }
    return service::Next::at(now + failure_poll_interval);
  }

  void finish(const service::Context& context) override {
    if (!written_.empty()) (void)write({}, context.now());
  }

 private:
  Result<void> write(const Failures& failures, Instant now) const {
    const auto replace = [&](Tables& tables) -> Result<void> {
      const auto time = POSTRIDER_TRY(tables.now());
      // A replica of the same name may have stored the failures of other services.
      std::set<std::string> services;
      for (const auto* const list : {&written_, &failures}) {
        for (const auto& failure : *list)
          services.insert(failure.service);
      }
      for (const auto& each : services) {
        POSTRIDER_TRY(tables.execute("service_failures_delete",
                                     {{":service", each},
                                      {":relay", process_},
                                      {":expired", Timestamp(time - failure_lifetime)}}));
      }
      for (const auto& failure : failures) {
        const auto age = std::chrono::floor<milliseconds>(now - failure.since);
        POSTRIDER_TRY(
            tables.execute("service_failures_insert",
                           {{":service", failure.service},
                            {":relay", process_},
                            {":detail", failure.detail},
                            {":needs_operator", std::int64_t{failure.needs_operator ? 1 : 0}},
                            {":since", Timestamp(time - age)},
                            {":reported_at", time}}));
      }
      return {};
    };
    return transact(*connect_(), Deadline::after(failure_write_timeout), replace);
  }

  const std::string process_;
  const observe::ServiceFailures& failures_;
  const std::function<std::unique_ptr<Database>()> connect_;
  Failures written_;
  Instant refresh_at_;
};

}  // namespace

std::shared_ptr<service::Service> failure_recorder(const Session& session, std::string process) {
  return std::make_shared<FailureRecorder>(session, std::move(process));
}

}  // namespace postrider::runtime
