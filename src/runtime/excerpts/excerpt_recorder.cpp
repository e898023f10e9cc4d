#include "runtime/excerpts/excerpt_recorder.hpp"

#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "observe/forwarding_runner.hpp"
#include "runtime/session/await_database.hpp"

namespace postrider::runtime {
namespace {

constexpr std::size_t max_waiting_excerpts = 1024;  // 4 MiB
constexpr milliseconds excerpt_write_timeout{5'000};
constexpr milliseconds orphan_interval = std::chrono::minutes(10);

class ExcerptPublisher final : public Publisher {
 public:
  ExcerptPublisher(std::unique_ptr<Publisher> inner, std::string route,
                   std::shared_ptr<ExcerptRecorder> recorder)
      : inner_(std::move(inner)), route_(std::move(route)), recorder_(std::move(recorder)) {}

  PublisherTraits traits() const override { return inner_->traits(); }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    auto submitted = inner_->submit(messages, deadline);
    if (!submitted) return submitted;
    for (const auto& message : messages)
      in_flight_[message.attempt] = {message.event->seq, message.event->id};
    return submitted;
  }
  std::vector<MessageOutcome> poll(Deadline deadline) override {
    return recorded(inner_->poll(deadline));
  }
  void wake() noexcept override { inner_->wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override {
    return recorded(inner_->close(deadline));
  }

 private:
  std::vector<MessageOutcome> recorded(std::vector<MessageOutcome> outcomes) {
    for (auto& [attempt, outcome] : outcomes) {
      const auto sent = in_flight_.extract(attempt);
      if (!sent || outcome.excerpt.empty()) continue;
      recorder_->add({sent.mapped().first, sent.mapped().second, route_, outcome.code,
                      std::exchange(outcome.excerpt, {})});
    }
    return outcomes;
  }

  const std::unique_ptr<Publisher> inner_;
  const std::string route_;
  const std::shared_ptr<ExcerptRecorder> recorder_;
  std::unordered_map<AttemptId, std::pair<Seq, EventId>> in_flight_;
};

class ExcerptRunner final : public observe::ForwardingRunner {
 public:
  ExcerptRunner(std::unique_ptr<JobRunner> runner, std::shared_ptr<ExcerptRecorder> recorder)
      : ForwardingRunner(std::move(runner)), recorder_(std::move(recorder)) {}

  void start(Task task) override {
    {
      const MutexLock lock(mutex_);
      running_[task.dispatch_id] = {task.job.event_seq, task.job.event_id, task.job.route, "", ""};
    }
    inner().start(std::move(task));
  }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = inner().poll(deadline);
    const MutexLock lock(mutex_);
    for (auto& report : reports) {
      auto started = running_.extract(report.dispatch_id);
      if (!started || report.excerpt.empty()) continue;
      const auto* const outcome = std::get_if<JobOutcome>(&report.end);
      auto& excerpt = started.mapped();
      excerpt.code = outcome != nullptr ? outcome->code : std::string(job_code::worker_died);
      excerpt.text = std::exchange(report.excerpt, {});
      recorder_->add(std::move(excerpt));
    }
    return reports;
  }

 private:
  const std::shared_ptr<ExcerptRecorder> recorder_;
  Mutex mutex_;
  std::map<DispatchId, maintenance::Excerpt> running_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace

ExcerptRecorder::ExcerptRecorder(const Session& session, observe::Log& log)
    : Service("excerpts"), database_(session.backend().database()), log_(log) {}

void ExcerptRecorder::add(maintenance::Excerpt excerpt) {
  const MutexLock lock(mutex_);
  if (waiting_.size() < max_waiting_excerpts) waiting_.push_back(std::move(excerpt));
  wake();
}

Result<service::Next> ExcerptRecorder::step(const service::Context& context) {
  write_waiting(context.now());
  return service::Next::when_woken();
}

void ExcerptRecorder::write_waiting(Instant now) {
  if (!orphans_due_) orphans_due_ = now + orphan_interval;
  std::vector<maintenance::Excerpt> batch;
  {
    const MutexLock lock(mutex_);
    batch.swap(waiting_);
  }
  if (batch.empty()) return;
  auto done =
      maintenance::store_excerpts(*database_, batch, Deadline::after(excerpt_write_timeout));
  // With mark = "delete", events disappear without a purge.
  if (done && now >= *orphans_due_) {
    orphans_due_ = now + orphan_interval;
    done =
        maintenance::delete_orphaned_excerpts(*database_, Deadline::after(excerpt_write_timeout));
  }
  if (!done && !was_failing_) {
    log_.write(Severity::warning, "excerpts_failed", {{"detail", done.error().message}});
  }
  was_failing_ = !done;
}

Result<void> check_excerpt_table(const Session& session) {
  const auto read = maintenance::read_excerpts(*session.backend().database(), Seq(), EventId(),
                                               session.deadline());
  // A daemon waits out an outage, and the recorder logs what it cannot write later.
  if (!read && !may_come_back(read.error())) return read.error();
  return {};
}

std::unique_ptr<Publisher> keeping_excerpts(std::unique_ptr<Publisher> publisher, std::string route,
                                            std::shared_ptr<ExcerptRecorder> recorder) {
  return std::make_unique<ExcerptPublisher>(std::move(publisher), std::move(route),
                                            std::move(recorder));
}

JobRunnerFactory keeping_excerpts(JobRunnerFactory runner,
                                  std::shared_ptr<ExcerptRecorder> recorder) {
  return [inner = std::move(runner), shared = std::move(recorder)](AttemptDesk& desk) {
    auto made = inner(desk);
    if (made) *made = std::make_unique<ExcerptRunner>(std::move(*made), shared);
    return made;
  };
}

}  // namespace postrider::runtime
