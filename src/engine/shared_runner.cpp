#include "engine/shared_runner.hpp"

#include <algorithm>
#include <chrono>
#include <mutex>
#include <utility>

#include "base/try.hpp"
#include "core/worker/worker_group.hpp"

namespace postrider::engine {

WorkerOptions with_queue_limits(WorkerOptions options, const JobRunnerTraits& runner) {
  for (auto& share : options.queues) {
    const auto wish = runner.queue_concurrency.find(share.queue);
    if (share.concurrency == 0 && wish != runner.queue_concurrency.end())
      share.concurrency = wish->second;
  }
  return options;
}

class SharedRunner::StoreRunner final : public JobRunner {
 public:
  StoreRunner(std::shared_ptr<Share> share, AttemptDesk& desk)
      : share_(std::move(share)), whole_(share_->whole_), runner_(*whole_.runner_) {
    share_->desk_ = &desk;
  }
  ~StoreRunner() override { close(); }
  StoreRunner(const StoreRunner&) = delete;
  StoreRunner& operator=(const StoreRunner&) = delete;

  [[nodiscard]] JobRunnerTraits traits() const override { return runner_.traits(); }
  [[nodiscard]] bool responsive() const noexcept override { return runner_.responsive(); }
  [[nodiscard]] Result<void> check_job(std::string_view job) const override {
    return runner_.check_job(job);
  }
  void request_stop(const DispatchId& dispatch) override { runner_.request_stop(dispatch); }
  void recall(const DispatchId& dispatch) override { runner_.recall(dispatch); }
  void kill(const DispatchId& dispatch) override { runner_.kill(dispatch); }

  void start(Task task) override {
    {
      const MutexLock lock(whole_.owners_mutex_);
      whole_.owners_.emplace(task.dispatch_id, share_);
    }
    runner_.start(std::move(task));
  }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    return share_->reports_.pop_all(deadline.remaining());
  }
  void wake() noexcept override { share_->reports_.interrupt(); }

  void close() override {
    share_->on_turn({});
    const std::lock_guard lock(share_->desk_mutex_);
    share_->desk_ = nullptr;
  }

 private:
  const std::shared_ptr<Share> share_;
  SharedRunner& whole_;
  JobRunner& runner_;
};

SharedRunner::SharedRunner() = default;

SharedRunner::~SharedRunner() {
  if (!runner_) return;
  is_closing_ = true;
  runner_->wake();
  polling_.reset();
  runner_->close();
}

Result<void> SharedRunner::open(const JobRunnerFactory& make, const WorkerOptions& options) {
  runner_ = POSTRIDER_TRY(make(*this));
  const auto abilities = traits();
  const MutexLock lock(group_mutex_);
  group_ = std::make_unique<core::WorkerGroup>(std::min(abilities.slots, options.concurrency),
                                               with_queue_limits(options, abilities).queues);
  const auto poll = [this] {
    while (!is_closing_)
      pass_on(runner_->poll(Deadline::after(std::chrono::minutes(1))));
    return std::nullopt;
  };
  polling_.emplace(poll, service::Threading::dedicated).wake();
  return {};
}

std::shared_ptr<SharedRunner::Share> SharedRunner::join(const std::string& server) {
  return std::make_shared<Share>(*this, server);
}

void SharedRunner::begin_stop() {
  const MutexLock lock(group_mutex_);
  if (group_) group_->on_stop();
  for (const auto& [member, wake] : wakers_) {
    if (wake) wake();
  }
}

Result<AttemptState> SharedRunner::touch(AttemptUpdate update) {
  if (const auto owner = owner_of(update.dispatch_id)) {
    const std::shared_lock lock(owner->desk_mutex_);
    if (owner->desk_ != nullptr) return owner->desk_->touch(std::move(update));
  }
  return AttemptState{.current = false};
}

void SharedRunner::note_starts(const std::vector<StartReport>& reports) {
  std::map<std::shared_ptr<Share>, std::vector<StartReport>> by_owner;
  for (const auto& report : reports)
    by_owner[owner_of(report.dispatch_id)].push_back(report);
  by_owner.erase(nullptr);
  for (const auto& [owner, own] : by_owner) {
    const std::shared_lock lock(owner->desk_mutex_);
    if (owner->desk_ != nullptr) owner->desk_->note_starts(own);
  }
}

std::shared_ptr<SharedRunner::Share> SharedRunner::owner_of(const DispatchId& dispatch) {
  const MutexLock lock(owners_mutex_);
  const auto found = owners_.find(dispatch);
  return found == owners_.end() ? nullptr : found->second;
}

void SharedRunner::pass_on(std::vector<RunnerReport> reports) {
  std::map<std::shared_ptr<Share>, std::vector<RunnerReport>> by_owner;
  {
    const MutexLock lock(owners_mutex_);
    for (auto& report : reports) {
      if (const auto owner = owners_.extract(report.dispatch_id))
        by_owner[owner.mapped()].push_back(std::move(report));
    }
  }
  for (auto& [owner, own] : by_owner)
    owner->reports_.push(std::move(own));
}

void SharedRunner::wake_members() {
  for (const auto member : group_->take_woken()) {
    if (const auto& wake = wakers_[member]) wake();
  }
}

SharedRunner::Share::Share(SharedRunner& whole, const std::string& server)
    : whole_(whole), reports_(whole.traits().slots) {
  const MutexLock lock(whole_.group_mutex_);
  member_ = std::make_unique<core::GroupMember>(*whole_.group_, server);
}

SharedRunner::Share::~Share() {
  const MutexLock lock(whole_.group_mutex_);
  whole_.wakers_.erase(member_->id());
  member_.reset();
  whole_.wake_members();
}

JobRunnerFactory SharedRunner::Share::runner() {
  return [self = shared_from_this()](AttemptDesk& desk) -> Result<std::unique_ptr<JobRunner>> {
    return std::unique_ptr<JobRunner>(std::make_unique<StoreRunner>(self, desk));
  };
}

void SharedRunner::Share::on_turn(std::function<void()> wake) {
  const MutexLock lock(whole_.group_mutex_);
  whole_.wakers_[member_->id()] = std::move(wake);
}

void SharedRunner::Share::step(const std::function<void()>& decide) {
  const MutexLock lock(whole_.group_mutex_);
  decide();
  whole_.wake_members();
}

}  // namespace postrider::engine
