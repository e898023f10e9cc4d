#include "runtime/housekeeping/dead_after.hpp"

#include <algorithm>

namespace postrider::housekeeping {
namespace {

class PatientJobStore final : public JobStore {
 public:
  PatientJobStore(const runtime::Session& session, const std::atomic<milliseconds>* longest)
      : session_(session), longest_(longest) {}

  Result<LostBatch> lost(const LostRequest& request, Deadline deadline) override {
    const auto longest = POSTRIDER_TRY(read_longest());
    auto patient = request;
    patient.dead_after = std::max(request.dead_after, longest);
    return inner_->lost(patient, deadline);
  }

  [[nodiscard]] JobStoreTraits traits() const override { return inner_->traits(); }
  Result<void> check_schema(Deadline deadline) override { return inner_->check_schema(deadline); }
  Result<void> declare_dead(WorkerId worker, std::optional<Timestamp> now,
                            Deadline deadline) override {
    return inner_->declare_dead(worker, now, deadline);
  }
  Result<HeartbeatAnswer> heartbeat(const HeartbeatRequest& request, Deadline deadline) override {
    return inner_->heartbeat(request, deadline);
  }
  Result<std::vector<WorkerInfo>> workers_on(const std::string& host, Deadline deadline) override {
    return inner_->workers_on(host, deadline);
  }
  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    return inner_->take(request, deadline);
  }
  Result<StartAnswer> start(const StartRequest& request, Deadline deadline) override {
    return inner_->start(request, deadline);
  }
  Result<TaskBatch> hand_out(const HandOutRequest& request, Deadline deadline) override {
    return inner_->hand_out(request, deadline);
  }
  Result<std::size_t> reroute(const RerouteRequest& request, Deadline deadline) override {
    return inner_->reroute(request, deadline);
  }
  Result<std::vector<RecordAnswer>> record(const RecordRequest& request,
                                           Deadline deadline) override {
    return inner_->record(request, deadline);
  }
  Result<AttemptState> touch(const AttemptUpdate& update, Deadline deadline) override {
    return inner_->touch(update, deadline);
  }
  Result<void> await_work(const std::vector<std::string>& queues, Deadline deadline) override {
    return inner_->await_work(queues, deadline);
  }
  void wake() noexcept override { inner_->wake(); }
  std::function<std::unique_ptr<SagaStore>()> transactions() override {
    return inner_->transactions();
  }

 private:
  [[nodiscard]] Result<milliseconds> read_longest() const {
    if (longest_ != nullptr) return longest_->load();
    auto tables = tables_of(session_);
    const auto stored = read_registrations(tables);
    if (!stored && is_table_unavailable(stored.error())) return milliseconds(0);
    if (!stored) return stored.error();
    const auto now = POSTRIDER_TRY(tables.now());
    return longest_dead_after(*stored, now);
  }

  const runtime::Session& session_;
  const std::atomic<milliseconds>* const longest_;
  const std::unique_ptr<JobStore> inner_ = session_.backend().job_store();
};

}  // namespace

milliseconds longest_dead_after(const std::vector<StoredRegistration>& stored, Timestamp now) {
  core::HousekeepingState state{now};
  auto& with_jobs = state.registrations.emplace();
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
