#include "tables/job_writing.hpp"

#include "store/sql/foreign_session.hpp"
#include "store/sql/jobs/job_writer.hpp"

namespace postrider::tables {

Result<bool> write_jobs(Tables& tables, const EnqueueRequest& request,
                        std::span<const NewEvent> events, const store::JobOverrides& overrides) {
  const auto session = store::session_for_job(tables.session());
  const auto answer = POSTRIDER_TRY(store::jobs::write_jobs(*session, request, events, overrides));
  return answer.inserted;
}

Result<void> write_options(Tables& tables, const Task& task) {
  const auto session = store::session_for_job(tables.session());
  return store::jobs::write_options(*session, task);
}

}  // namespace postrider::tables
