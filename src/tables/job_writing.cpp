#include "tables/job_writing.hpp"

#include "store/sql/jobs/job_writer.hpp"

namespace postrider::tables {

Result<bool> write_jobs(Tables& tables, const EnqueueRequest& request,
                        std::span<const NewEvent> events, const store::JobOverrides& overrides) {
  const auto answer =
      POSTRIDER_TRY(store::jobs::write_jobs(tables.session(), request, events, overrides));
  return answer.inserted;
}

Result<void> write_events_of_jobs(Tables& tables, std::span<const NewEvent> events) {
  return store::jobs::insert_routed_events(tables.session(), events);
}

Result<void> write_options(Tables& tables, const Task& task) {
  return store::jobs::write_options(tables.session(), task);
}

}  // namespace postrider::tables
