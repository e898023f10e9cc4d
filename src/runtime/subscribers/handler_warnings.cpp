#include "runtime/subscribers/handler_warnings.hpp"

#include <algorithm>
#include <map>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.hpp"
#include "config/warnings.hpp"
#include "runtime/housekeeping/registrations.hpp"
#include "runtime/routes/stored_routes.hpp"

namespace postrider::runtime {
namespace {

/// Returns the job of each route that makes jobs at present. The worker reports a failing database.
std::map<std::string, JobPolicy> routed_jobs(const Session& session) {
  std::map<std::string, JobPolicy> jobs;
  auto tables = tables_of(session);
  if (const auto stored = read_stored_routes(tables)) {
    for (const auto& [owner, group] : *stored) {
      for (const auto& route : group.routes) {
        if (route.job && !group.owed_jobs.contains(route.name)) jobs[route.name] = *route.job;
      }
    }
  }
  for (const auto& each : session.settings().routes) {
    if (each.route.job) jobs[each.route.name] = *each.route.job;
  }
  return jobs;
}

void warn_of_missing_handlers(const Session& session, const Declarations& declared,
                              const std::vector<QueueShare>& queues, observe::Log& log) {
  if (!declared.jobs) return;
  for (const auto& [route, policy] : routed_jobs(session)) {
    if (std::ranges::count(queues, policy.queue, &QueueShare::queue) == 0 ||
        std::ranges::count(*declared.jobs, policy.job) > 0 ||
        std::ranges::count(declared.subscribers, route, &Route::renamed_from) > 0)
      continue;
    log.write(Severity::warning, "job_without_handler",
              {{"route", route},
               {"job", policy.job},
               {"queue", policy.queue},
               {"detail",
                "this route creates a job for which this worker has no handler, so that job waits "
                "for another worker. Add the handler, or give the job a queue of its own."}});
  }
}

bool has_receiver(const Session& session) {
  const auto& receive = session.settings().receive;
  if (!receive.from.empty() || !receive.listen.empty()) return true;
  auto tables = tables_of(session);
  const auto processes = housekeeping::read_registrations(tables);
  return processes && std::ranges::any_of(*processes, [](const auto& each) {
           return each.settings.kind == core::ProcessKind::receiver;
         });
}

void warn_of_unfed_messages(const Session& session, const Declarations& declared,
                            observe::Log& log) {
  if (declared.messages.empty() || has_receiver(session)) return;
  const auto types = fmt::format("{}", fmt::join(declared.messages, ","));
  log.write(Severity::warning, "message_handler_not_fed",
            {{"event_types", clean_text(types, 1000)},
             {"detail",
              "these message handlers run only under `receive`, which has not run on this "
              "database. To handle your own events without a broker, let a job subscribe to them "
              "with `on`."}});
}

void warn_of_misspelt_patterns(const Declarations& declared, observe::Log& log) {
  for (const auto& route : declared.subscribers) {
    for (const auto& pattern : route.events) {
      if (const auto found = config::check_pattern_spelling(route.name, pattern)) {
        log.write(Severity::warning, found->code,
                  {{"route", route.name}, {"detail", found->what + " " + found->fix}});
      }
    }
  }
}

}  // namespace

std::shared_ptr<service::Service> handler_warnings_service(const Session& session,
                                                           const Declarations& declared,
                                                           const std::vector<QueueShare>& queues,
                                                           observe::Log& log) {
  const auto step = [&session, &log, declared, queues](const service::Context&) {
    warn_of_misspelt_patterns(declared, log);
    warn_of_missing_handlers(session, declared, queues, log);
    warn_of_unfed_messages(session, declared, log);
    return service::Next::done();
  };
  return service::make_service("handler_warnings", step);
}

}  // namespace postrider::runtime
