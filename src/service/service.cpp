#include "service/service.hpp"

#include <algorithm>
#include <chrono>

namespace postrider::service {
namespace {

/// It keeps a wait for `Instant::max()` from overflowing in the standard library.
constexpr std::chrono::hours longest_single_wait{1};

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
  wake_condition_.notify_one();
}

void Service::await_turn(const Context& context, Instant due, bool wakeable) {
  const MutexLock lock(wake_mutex_);
  while (!context.stop.stop_requested() && !(wakeable && is_woken_)) {
    const auto now = context.now();
    if (due <= now) break;
    const auto until = std::min<Instant>(due, now + longest_single_wait);
    wake_condition_.wait_for(wake_mutex_, std::chrono::ceil<milliseconds>(until - now));
  }
  is_woken_ = false;
}

std::shared_ptr<Service> make_service(std::string name, StepFunction step) {
  return std::make_shared<FunctionService>(std::move(name), std::move(step));
}

}  // namespace postrider::service
