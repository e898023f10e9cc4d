#include "service/service.hpp"

#include <algorithm>

namespace postrider::service {
namespace {

class FunctionService final : public Service {
 public:
  FunctionService(std::string name, StepFunction function)
      : Service(std::move(name)), function_(std::move(function)) {}

  Result<Next> step(const Context& context) override { return function_(context); }

 private:
  const StepFunction function_;
};

}  // namespace

milliseconds Backoff::after(std::uint32_t failures) const {
  auto pause = first;
  for (; failures > 1 && pause < longest && pause.count() > 0; --failures)
    pause *= 2;
  return std::min(pause, longest);
}

void Service::wake() {
  const MutexLock lock(wake_mutex_);
  is_woken_ = true;
  if (strand_ != nullptr) strand_->wake();
}

void Service::run_on(Strand* strand) {
  const MutexLock lock(wake_mutex_);
  strand_ = strand;
}

bool Service::take_wake_up() {
  const MutexLock lock(wake_mutex_);
  return std::exchange(is_woken_, false);
}

std::shared_ptr<Service> make_service(std::string name, StepFunction step) {
  return std::make_shared<FunctionService>(std::move(name), std::move(step));
}

}  // namespace postrider::service
