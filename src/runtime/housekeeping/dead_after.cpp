#include "runtime/housekeeping/dead_after.hpp"

#include <algorithm>

#include "values/forwarding_job_store.hpp"

namespace postrider::housekeeping {
namespace {

class PatientJobStore final : public ForwardingJobStore {
 public:
  PatientJobStore(const runtime::Session& session, const std::atomic<milliseconds>* longest)
      : ForwardingJobStore(session.backend().job_store()), session_(session), longest_(longest) {}

  Result<LostBatch> lost(const LostRequest& request, Deadline deadline) override {
    const auto longest = POSTRIDER_TRY(read_longest());
    auto patient = request;
    patient.dead_after = std::max(request.dead_after, longest);
    return inner().lost(patient, deadline);
  }

 private:
  [[nodiscard]] Result<milliseconds> read_longest() const {
    if (longest_ != nullptr) return longest_->load();
    auto tables = tables_of(session_);
    const auto stored = read_registrations(tables);
    if (!stored) return stored.error();
    const auto now = POSTRIDER_TRY(tables.now());
    return longest_dead_after(*stored, now);
  }

  const runtime::Session& session_;
  const std::atomic<milliseconds>* const longest_;
};

}  // namespace

milliseconds longest_dead_after(const std::vector<StoredRegistration>& stored, Timestamp now) {
  core::HousekeepingState state{now};
  auto& with_jobs = state.registrations;
  for (const auto& each : stored) {
    if (each.settings.kind != core::ProcessKind::receiver) with_jobs.push_back(each.settings);
  }
  return core::plan_housekeeping({core::ProcessKind::relay}, state).dead_after;
}

std::unique_ptr<JobStore> patient_job_store(const runtime::Session& session,
                                            const std::atomic<milliseconds>* longest) {
  return std::make_unique<PatientJobStore>(session, longest);
}

}  // namespace postrider::housekeeping
