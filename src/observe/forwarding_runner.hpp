#pragma once
/// \file
/// The base of a runner that wraps another one, and changes only `start` and `poll`.

#include <memory>
#include <string_view>
#include <utility>

#include <postrider/job_runner.hpp>

namespace postrider::observe {

class ForwardingRunner : public JobRunner {
 public:
  explicit ForwardingRunner(std::unique_ptr<JobRunner> runner) : inner_(std::move(runner)) {}

  [[nodiscard]] JobRunnerTraits traits() const override { return inner_->traits(); }
  [[nodiscard]] Result<void> check_job(std::string_view job) const override {
    return inner_->check_job(job);
  }
  void request_stop(const DispatchId& dispatch) override { inner_->request_stop(dispatch); }
  void recall(const DispatchId& dispatch) override { inner_->recall(dispatch); }
  void kill(const DispatchId& dispatch) override { inner_->kill(dispatch); }
  [[nodiscard]] bool responsive() const noexcept override { return inner_->responsive(); }
  void wake() noexcept override { inner_->wake(); }
  void close() override { inner_->close(); }

 protected:
  [[nodiscard]] JobRunner& inner() const { return *inner_; }

 private:
  const std::unique_ptr<JobRunner> inner_;
};

}  // namespace postrider::observe
