// `job result`.

#include <chrono>
#include <thread>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/api_call.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/jobs/commands.hpp"
#include "features/jobs/owed_jobs.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr milliseconds result_poll_interval{100};

struct StoredResult {
  std::string id;
  std::string status;
  std::string code;
  std::optional<std::string> json;

  [[nodiscard]] bool is_open() const { return status == "pending" || status == "dispatched"; }
};

auto result_columns(StoredResult& row) {
  return std::tie(row.id, row.status, row.code, row.json);
}

/// Returns nothing if there is no such job.
Result<std::optional<StoredResult>> await_result(Tables& tables, const Uuid& id,
                                                 Deadline deadline) {
  for (;; std::this_thread::sleep_for(result_poll_interval)) {
    const auto owed = POSTRIDER_TRY(find_owed_job(tables, DeliveryId(id)));
    auto rows =
        POSTRIDER_TRY(tables.select("job_result", {{":id", id.to_string()}}, result_columns));
    if (owed)
      rows.push_back({id.to_string(), std::string(to_string(owed->delivery.status)), "", {}});
    if (rows.empty()) return std::optional<StoredResult>();
    const auto& found = rows.front();
    if (!found.is_open() || deadline.passed()) return std::optional(found);
  }
}

CommandResult print_result(const StoredResult& job, Console& console) {
  if (job.status != "completed") {
    return Failure(job.is_open() ? ExitCode::temporary : ExitCode::data,
                   fmt::format("the job is {}, so it has no result. See `postrider job show {}`.",
                               job.status, job.id));
  }
  if (!job.json && !job.code.empty()) {
    console.note(fmt::format("The job's result was dropped ({}).\n", harmless(job.code)));
  }
  console.print(harmless_json(job.json.value_or("null")) + "\n");
  return ExitCode::ok;
}

}  // namespace

CommandResult run_job_result(const Call<JobOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "a job"));
  const auto wait = POSTRIDER_TRY(duration_of(options.flags.wait.value_or("0s"), "--wait"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto tables = tables_of(session);
  const auto found = POSTRIDER_TRY(await_result(tables, id, Deadline::after(wait)));
  if (!found) {
    return Failure(ExitCode::data,
                   "there is no such job. Use an id that `postrider job list` shows.");
  }
  const auto& job = *found;
  if (!options.flags.json) return print_result(job, console);
  using Json = nlohmann::ordered_json;
  console.print(printed({{"id", id.to_string()},
                         {"status", job.status},
                         {"code", job.code},
                         {"result", job.json ? Json(*job.json) : Json(nullptr)}}));
  return ExitCode::ok;
}

CommandResult run_job_result_for_api(const Call<JobOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "a job"));
  POSTRIDER_TRY(record_api_call("result_view", id.to_string(), options, console));
  return run_job_result(options, console);
}

}  // namespace postrider::cli
