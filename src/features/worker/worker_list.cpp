#include <nlohmann/json.hpp>

#include "cli/session.hpp"
#include "features/jobs/job_view.hpp"
#include "features/worker/commands.hpp"

namespace postrider::cli {

CommandResult run_worker_list(const Call<WorkerCommandOptions>& options, Console& console) {
  const auto& worker = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto workers = POSTRIDER_TRY(
      session.backend().job_operations()->workers(worker.ended, std::nullopt, session.deadline()));
  const auto next = worker.paging.cut(workers, worker.limit);
  if (worker.json) {
    console.print(page_json("workers", workers_json(workers), next, worker.paging.page));
  } else {
    console.print(workers.empty() ? "No worker is running.\n" : workers_text(workers, console));
  }
  note_next_page(next, console);
  return ExitCode::ok;
}

}  // namespace postrider::cli
