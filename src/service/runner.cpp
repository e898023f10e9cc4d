#include "service/runner.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <exception>
#include <optional>
#include <stop_token>
#include <system_error>
#include <utility>

namespace postrider::service {
namespace {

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

class Runner::Slot {
 public:
  Slot(const Runner& runner, std::shared_ptr<Service> service)
      : reporter_(runner.reporter_),
        name_(service->name()),
        service_(std::move(service)),
        context_{runner.clock_, stop_.get_token()},
        strand_([this] { return take_turn(); }, service_->threading_) {
    if (runner.limit_) place_.emplace(*runner.limit_, &runner, strand_);
    service_->run_on(&strand_);
    strand_.wake();
  }
  ~Slot() {
    request_stop();
    strand_.join();
  }
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;

  void request_stop() {
    stop_.request_stop();
    strand_.wake();
  }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] bool has_finished() const { return has_finished_; }

 private:
  std::optional<milliseconds> take_turn() {
    if (reporter_.failed && strand_.take_shortage()) report_shortage();
    if (service_->take_wake_up() && failures_ == 0) next_ = Next::at_once();
    if (stop_.stop_requested()) {
      if (!has_stepped_) step();
    } else if (const auto now = context_.now(); next_.due <= now) {
      if (const auto pause = place_ ? place_->enter(now) : std::nullopt) return pause;
      step();
    }
    if (place_) place_->leave();
    if (next_.is_done || stop_.stop_requested()) {
      finish();
      return std::nullopt;
    }
    if (next_ == Next::when_woken()) return Strand::until_woken;
    const auto now = context_.now();
    return std::chrono::ceil<milliseconds>(std::max(next_.due, now) - now);
  }

  void step() {
    has_stepped_ = true;
    const auto stepped = without_exceptions(*service_, [&] { return service_->step(context_); });
    if (stepped) {
      if (failures_ > 0 && reporter_.recovered) reporter_.recovered(name_);
      failures_ = 0;
      reported_.reset();
      next_ = *stepped;
    } else {
      const auto& error = stepped.error();
      if (std::exchange(reported_, error.code) != error.code) report(error);
      next_ = Next::at(context_.now() + service_->backoff(error).after(++failures_));
    }
  }

  void finish() {
    const auto finished = without_exceptions(*service_, [&]() -> Result<void> {
      service_->finish(context_);
      return {};
    });
    if (!finished) report(finished.error());
    if (reporter_.ended) reporter_.ended(name_);
    service_->run_on(nullptr);
    service_.reset();
    has_finished_ = true;
  }

  void report(const Error& error) const {
    if (reporter_.failed) reporter_.failed(name_, error);
  }

  void report_shortage() const {
    const std::system_error cause(std::make_error_code(std::errc::resource_unavailable_try_again));
    reporter_.failed("threads", resource_error("work is waiting for a thread", cause));
    if (reporter_.ended) reporter_.ended("threads");
  }

  const Reporter& reporter_;
  const std::string name_;
  std::shared_ptr<Service> service_;
  std::stop_source stop_;
  const Context context_;
  Next next_ = Next::at_once();
  bool has_stepped_ = false;
  std::uint32_t failures_ = 0;
  std::optional<ErrorCode> reported_;
  std::atomic<bool> has_finished_ = false;
  std::optional<StepLimit::Place> place_;
  Strand strand_;
};

Runner::Runner(const Clock& clock, Reporter reporter, std::shared_ptr<StepLimit> limit)
    : clock_(clock), reporter_(std::move(reporter)), limit_(std::move(limit)) {}

Runner::~Runner() {
  stop();
}

Result<void> Runner::start(std::shared_ptr<Service> service) {
  if (!service) return {};
  const MutexLock lock(mutex_);
  slots_.remove_if([](const auto& each) { return each->has_finished(); });
  const auto name = service->name();
  try {
    slots_.push_back(std::make_unique<Slot>(*this, std::move(service)));
  } catch (const std::system_error& cause) {
    return resource_error("cannot start a thread for the service " + name, cause);
  }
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
    slot->request_stop();
}

void Runner::stop() {
  const MutexLock stopping(stop_mutex_);
  std::list<std::unique_ptr<Slot>> taken;
  {
    const MutexLock lock(mutex_);
    taken.swap(slots_);
  }
  for (const auto& slot : taken)
    slot->request_stop();
  taken.clear();
}

std::size_t Runner::size() const {
  const MutexLock lock(mutex_);
  return static_cast<std::size_t>(
      std::ranges::count_if(slots_, [](const auto& slot) { return !slot->has_finished(); }));
}

bool Runner::is_running(std::string_view name) const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(
      slots_, [&](const auto& slot) { return slot->name() == name && !slot->has_finished(); });
}

}  // namespace postrider::service
