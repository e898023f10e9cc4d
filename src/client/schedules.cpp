// The schedules that an application adds and removes in its transaction.

#include <algorithm>

#include "client/call.hpp"
#include "client/job_request.hpp"
#include "store/common/job_options_codec.hpp"
#include "values/job_check.hpp"

namespace postrider {
namespace {

constexpr std::size_t max_schedule_text_bytes = 64U << 10U;

void check_schedule_name(const std::string& name) {
  std::vector<std::string> faults;
  check_job_name(faults, name);
  if (!faults.empty())
    client::refuse(
        "the schedule's name is invalid. Give 1 to 255 of a-z, A-Z, 0-9, '_', '-', '.' and ':'.");
}

}  // namespace

ScheduledJob client_parts::schedule(const std::string& name, const Cron& cron,
                                    const JobDefinition& job, std::string payload,
                                    const JobOptions& options,
                                    std::vector<std::string> (*find_faults)(const Schedule&)) {
  check_schedule_name(name);
  if (options.delay || options.at || options.replace || options.idempotency_key)
    client::refuse("a schedule has no delay, at, replace or idempotency_key. Leave them out.");
  Schedule times;
  times.name = times.type = std::string("any");
  times.cron = cron.expression;
  times.time_zone = cron.time_zone;
  if (const auto faults = find_faults(times); !faults.empty()) client::refuse(faults.front());
  auto chosen = client::with_defaults(options, job.defaults());
  chosen.replace.reset();
  const auto request = client::request_of(job.name(), chosen);
  auto stored = store::encode_job_options(request);
  if (std::max(stored.size(), payload.size()) > max_schedule_text_bytes)
    client::refuse(
        "the schedule's payload or options exceed 64 KiB. Pass an id instead of the data.");
  return {name,
          cron.expression,
          cron.time_zone,
          job.name(),
          request.policy.queue,
          std::move(stored),
          std::move(payload)};
}

void client_parts::store_schedule(const Transaction& tx, const ScheduledJob& schedule) {
  check_one_set(tx);
  auto row = client::statement(client::session_of(tx), "write_schedule");
  row.bind(":name", schedule.name).bind(":cron", schedule.cron).bind(":job", schedule.job);
  row.bind(":time_zone", schedule.time_zone).bind(":queue", schedule.queue);
  row.bind(":options", schedule.options).bind(":payload", schedule.payload).run().value();
}

bool delete_schedule(const Transaction& tx, const std::string& name) {
  check_schedule_name(name);
  client_parts::check_one_set(tx);
  auto& session = client::session_of(tx);
  return *session.changed_by(client::statement(session, "schedule_delete").bind(":name", name));
}

}  // namespace postrider
