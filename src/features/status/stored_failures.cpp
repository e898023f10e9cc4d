#include "features/status/stored_failures.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "features/common/statements.hpp"
#include "observe/service_failures.hpp"

namespace postrider::cli {
namespace {

using Failures = std::vector<observe::ServiceFailures::Failure>;

constexpr milliseconds failure_poll_interval{500};
constexpr milliseconds failure_write_timeout{2000};  // A stop waits for a write.
constexpr milliseconds failure_refresh_interval{20'000};
// The rows of a process that has crashed count for so long.
constexpr milliseconds failure_lifetime{60'000};

class FailureRecorder final : public service::Service {
 public:
  FailureRecorder(const Session& session, std::string process)
      : Service("failure_recorder"),
        process_(std::move(process)),
        connect_(session.backend().saga_store) {}

  /// Its own failures are not reported: the daemon logs those of the database, and the table is
  /// optional.
  Result<service::Next> step(const service::Context& context) override {
    const auto now = context.now();
    auto failures = observe::service_failures().current();
    if (failures != written_ || (!failures.empty() && now >= refresh_at_)) {
      const auto done = write(failures, now);
      if (!done) {
        return service::Next::at(now + (inspect::is_table_unavailable(done.error())
                                            ? failure_lifetime
                                            : failure_write_timeout));
      }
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
    const auto replace = [&](const SagaTransaction& open) -> Result<void> {
      const auto time = maintenance::database_time(open.session());
      if (!time) return time.error();
      // A replica of the same name may have stored the failures of other services.
      std::set<std::string> services;
      for (const auto* const list : {&written_, &failures}) {
        for (const auto& failure : *list)
          services.insert(failure.service);
      }
      for (const auto& each : services) {
        const auto deleted = maintenance::run(open.session(), "service_failures_delete",
                                              {{":service", each},
                                               {":relay", process_},
                                               {":expired", Timestamp(*time - failure_lifetime)}});
        if (!deleted) return deleted.error();
      }
      for (const auto& failure : failures) {
        const auto age = std::chrono::floor<milliseconds>(now - failure.since);
        const auto inserted =
            maintenance::run(open.session(), "service_failures_insert",
                             {{":service", failure.service},
                              {":relay", process_},
                              {":detail", failure.detail},
                              {":needs_operator", std::int64_t{failure.needs_operator ? 1 : 0}},
                              {":since", Timestamp(*time - age)},
                              {":reported_at", *time}});
        if (!inserted) return inserted.error();
      }
      return {};
    };
    return connect_()->transact(Deadline::after(failure_write_timeout), replace);
  }

  const std::string process_;
  const std::function<std::unique_ptr<SagaStore>()> connect_;
  Failures written_;
  Instant refresh_at_;
};

}  // namespace

std::shared_ptr<service::Service> failure_recorder(const Session& session, std::string process) {
  return std::make_shared<FailureRecorder>(session, std::move(process));
}

Result<void> add_stored_failures(BacklogSource& source, Backlogs& backlogs) {
  using enum SqlType;
  const auto rows = source.tables.select("service_failures_list",
                                         {{":expired", Timestamp(source.now - failure_lifetime)}},
                                         {text, text, text, integer, time});
  if (!rows) return rows.error();
  for (const auto& row : *rows) {
    const auto service = maintenance::text_of(row[0]);
    const auto relay = maintenance::text_of(row[1]);
    const auto colon = service.find(':');
    const auto feature = service.substr(0, colon);
    const auto name = colon == std::string::npos ? "on " + relay : service.substr(colon + 1);
    auto backlog = std::ranges::find_if(
        backlogs, [&](const auto& each) { return each.feature == feature && each.name == name; });
    if (backlog == backlogs.end()) {
      backlog = backlogs.insert(
          backlog, {.feature = feature, .name = name, .advice = "See the log of " + relay + "."});
    }
    const auto age = source.age_of(maintenance::nullable<Timestamp>(row[4]).value_or(source.now));
    backlog->oldest_age = std::max(backlog->oldest_age, std::optional(age));
    backlog->blocked = backlog->blocked || std::get<std::int64_t>(row[3]) != 0;
    backlog->last_failure = maintenance::text_of(row[2]);
  }
  return {};
}

}  // namespace postrider::cli
