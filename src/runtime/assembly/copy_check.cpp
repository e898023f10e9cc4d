#include "runtime/assembly/copy_check.hpp"

#include <string>
#include <utility>

#include "base/urgent_scope.hpp"
#include "core/jobs/job_verdict.hpp"
#include "runtime/session/identity_holder.hpp"
#include "tables/table_check.hpp"

namespace postrider::runtime {
namespace {

Result<void> check_same_store(const Session& session, std::string& accepted_id) {
  auto tables = tables_of(session);
  const auto identity = POSTRIDER_TRY(read_store_identity(tables));
  if (identity && identity->id == accepted_id) return {};
  const auto& name = session.settings().store_name;
  const auto held = POSTRIDER_TRY(read_held_identity(session));
  if (const auto conflict = identity_conflict(name, {{name, held}})) return config_error(*conflict);
  if (held.holder.empty() && !accepted_id.empty())
    return config_error(
        "the store's identity has changed, so it restarts to be compared with the others.");
  POSTRIDER_TRY(check_tables_may_run(tables));
  accepted_id = held.identity.id;
  return {};
}

/// If this fails too, the jobs are in the same state as after a fetch whose response was lost.
void release_unstarted(const Session& session, std::span<const Task> tasks) {
  RecordRequest request;
  for (const auto& task : tasks)
    request.updates.push_back(core::judge_not_started(task.job, task.dispatch_id, WorkerId()));
  static_cast<void>(session.backend().job_store()->record(request, session.deadline()));
}

}  // namespace

observe::WorkCheck copy_check(const Session& session, std::function<void()> on_refused) {
  if (!session.settings().pool.serves_many_stores) return {};
  return [&session, refused = std::move(on_refused),
          accepted_id = std::string()](std::span<const Task> fetched) mutable {
    const UrgentScope urgent;  // It must not wait behind the background work of all stores.
    auto checked = check_same_store(session, accepted_id);
    if (checked) return checked;
    if (!fetched.empty()) release_unstarted(session, fetched);
    if (refused && checked.error().disposition == Disposition::stop) refused();
    return checked;
  };
}

}  // namespace postrider::runtime
