#pragma once

#include <memory>
#include <utility>

#include <postrider/job_store.hpp>

namespace postrider {

/// The base of a decorator, which overrides the calls that it changes.
class ForwardingJobStore : public JobStore {
 public:
  explicit ForwardingJobStore(std::unique_ptr<JobStore> inner) : inner_(std::move(inner)) {}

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
  std::function<std::unique_ptr<store::Database>()> transactions() override {
    return inner_->transactions();
  }
  Result<LostBatch> lost(const LostRequest& request, Deadline deadline) override {
    return inner_->lost(request, deadline);
  }

 protected:
  [[nodiscard]] JobStore& inner() const { return *inner_; }

 private:
  const std::unique_ptr<JobStore> inner_;
};

}  // namespace postrider
