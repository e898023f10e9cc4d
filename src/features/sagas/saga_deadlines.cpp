#include "features/sagas/saga_deadlines.hpp"

#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "cli/session.hpp"
#include "runtime/subscribers/diverted_jobs.hpp"
#include "saga/code_journal.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr int deadline_timer = -1;
constexpr milliseconds deadline_store_timeout{5000};

struct DeadlineJob {
  std::string saga_id;
  int snoozes = 0;
};

std::optional<DeadlineJob> as_deadline_job(const Task& task) {
  if (!task.job.job.starts_with("saga.") || !task.event || task.event->type != task.job.job)
    return std::nullopt;
  auto payload = nlohmann::json::parse(task.event->payload, nullptr, false);
  if (!payload.is_object() || payload["timer"] != deadline_timer || !payload["id"].is_string())
    return std::nullopt;
  return DeadlineJob{payload["id"].get<std::string>(), task.job.snoozes};
}

JobOutcome pass_saga_deadline(const Session& session, const DeadlineJob& job) {
  const auto database = session.backend().database();
  const auto is_done =
      transact(*database, Deadline::after(deadline_store_timeout), [&](Tables& open) {
        const SagaTransaction transaction(open.session());
        saga_sql::SagaTables tables(transaction, system_clock());
        return saga_sql::CodeJournal(tables).pass_deadline(job.saga_id);
      });
  if (is_done)
    return *is_done ? JobOutcome::done()
                    : JobOutcome::snooze(milliseconds(1000) * (job.snoozes + 1));
  const auto& error = is_done.error();
  return JobOutcome::retry("saga_deadline_failed",
                           error.code == ErrorCode::permission_denied
                               ? "The worker may not apply a saga's deadline. Grant its "
                                 "database user the roles jobs and saga."
                               : error.message);
}

}  // namespace

std::shared_ptr<service::Service> divert_saga_deadlines(JobRunnerFactory& runner,
                                                        const Session& session) {
  const auto divert = [&session](const Task& task) -> runtime::DivertedJob {
    const auto job = as_deadline_job(task);
    if (!job) return nullptr;
    return [&session, job] { return pass_saga_deadline(session, *job); };
  };
  return runtime::divert_jobs(runner, "saga_deadlines", divert);
}

}  // namespace postrider::cli
