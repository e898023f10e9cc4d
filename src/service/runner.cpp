#include "service/runner.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <exception>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include <pthread.h>

namespace postrider::service {
namespace {

constexpr std::size_t max_thread_name = 15;  // Linux's limit

Error resource_error(const std::string& what, const std::system_error& cause) {
  return {ErrorCode::limit_exceeded, Disposition::retry,
          what + ": " + cause.code().message() +
              ". Raise the limits on threads, memory and open files of this process.",
          "system", std::to_string(cause.code().value())};
}

/// The text of an unknown exception is left out, because it could hold a payload.
template <class Call>
auto without_exceptions(const Service& service, Call call) -> decltype(call()) {
  try {
    return call();
  } catch (const std::system_error& cause) {
    return resource_error("the service " + service.name() + " cannot continue", cause);
  } catch (const std::exception&) {
    return Error{ErrorCode::internal, Disposition::retry,
                 "the service " + service.name() +
                     " ran out of memory or met a defect. Report this if it persists.",
                 "service", ""};
  }
}

}  // namespace

struct Runner::Slot {
  std::string name;
  std::atomic<bool> has_finished = false;
  std::jthread thread;  ///< Last, so that it is joined first.
};

Runner::Runner(const Clock& clock, Reporter reporter)
    : clock_(clock), reporter_(std::move(reporter)) {}

Runner::~Runner() {
  stop();
}

Result<void> Runner::start(std::shared_ptr<Service> service) {
  if (!service) return {};
  const MutexLock lock(mutex_);
  slots_.remove_if([](const auto& each) { return each->has_finished.load(); });
  auto slot = std::make_unique<Slot>();
  slot->name = service->name();
  try {
    slot->thread = std::jthread([this, &finished = slot->has_finished,
                                 own = std::move(service)](const std::stop_token& stop) mutable {
      ::pthread_setname_np(::pthread_self(), own->name().substr(0, max_thread_name).c_str());
      run(*own, {clock_, stop});
      own.reset();
      finished = true;
    });
  } catch (const std::system_error& cause) {
    return resource_error("cannot start a thread for the service " + slot->name, cause);
  }
  slots_.push_back(std::move(slot));
  return {};
}

Result<void> Runner::start(Services services) {
  for (auto& service : services) {
    if (auto started = start(std::move(service)); !started) return started;
  }
  return {};
}

void Runner::request_stop() {
  const MutexLock lock(mutex_);
  for (const auto& slot : slots_)
    slot->thread.request_stop();
}

void Runner::stop() {
  const MutexLock stopping(stop_mutex_);
  std::list<std::unique_ptr<Slot>> taken;
  {
    const MutexLock lock(mutex_);
    taken.swap(slots_);
  }
  for (const auto& slot : taken)
    slot->thread.request_stop();
  taken.clear();
}

std::size_t Runner::size() const {
  const MutexLock lock(mutex_);
  return static_cast<std::size_t>(
      std::ranges::count_if(slots_, [](const auto& slot) { return !slot->has_finished; }));
}

bool Runner::is_running(std::string_view name) const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(
      slots_, [&](const auto& slot) { return slot->name == name && !slot->has_finished; });
}

void Runner::run(Service& service, const Context& context) const {
  const std::stop_callback wake_at_stop(context.stop, [&service] { service.wake(); });
  const auto report = [&](const Error& error) {
    if (reporter_.failed) reporter_.failed(service.name(), error);
  };
  auto next = Next::at_once();
  std::uint32_t failures = 0;
  std::optional<ErrorCode> reported;
  for (bool is_first = true; !next.is_done; is_first = false) {
    service.await_turn(context, next.due, failures == 0);
    if (!is_first && context.stop.stop_requested()) break;
    const auto stepped = without_exceptions(service, [&] { return service.step(context); });
    if (stepped) {
      if (failures > 0 && reporter_.recovered) reporter_.recovered(service.name());
      failures = 0;
      reported.reset();
      next = *stepped;
    } else {
      const auto& error = stepped.error();
      if (std::exchange(reported, error.code) != error.code) report(error);
      next = Next::at(context.now() + service.backoff(error).after(++failures));
    }
  }
  const auto finished = without_exceptions(service, [&]() -> Result<void> {
    service.finish(context);
    return {};
  });
  if (!finished) report(finished.error());
  if (reporter_.ended) reporter_.ended(service.name());
}

}  // namespace postrider::service
