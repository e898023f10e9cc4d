// Idle threads form a stack. Work goes to its top, so the threads below stay idle and end. The
// bottom one waits for the timers. Whoever takes the last idle thread's place starts another.

#include "service/executor.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <list>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "base/shared_in_process.hpp"

namespace postrider::service {

struct Strand::State {
  enum class Phase : std::uint8_t { waiting, ready, running, finished };

  explicit State(Body given) : body(std::move(given)) {}

  const Body body;
  // The executor's mutex guards the rest.
  Phase phase = Phase::waiting;
  bool is_woken = false;  ///< during the current run
  bool is_stopped = false;
  std::chrono::steady_clock::time_point due;
  std::condition_variable finished;
};

class Executor {
  using State = Strand::State;
  using Phase = State::Phase;
  using Lock = std::unique_lock<std::mutex>;
  using SteadyClock = std::chrono::steady_clock;

 public:
  explicit Executor(Threading threading) : grows_(threading == Threading::shared) {
    const Lock lock(mutex_);
    add_thread();
  }

  /// Requires: no strand is left.
  ~Executor() {
    {
      const Lock lock(mutex_);
      is_closing_ = true;
      for (auto& thread : threads_)
        thread.called.notify_one();
    }
    for (auto& thread : threads_)
      thread.handle.join();
    if (last_ended_.joinable()) last_ended_.join();
  }
  Executor(const Executor&) = delete;
  Executor& operator=(const Executor&) = delete;

  static std::shared_ptr<Executor> of_process() {
    return shared_in_process<Executor>(
        "", [] { return std::make_shared<Executor>(Threading::shared); });
  }

  void wake(State& strand) {
    const Lock lock(mutex_);
    strand.is_woken = true;
    if (strand.phase != Phase::waiting) return;
    make_ready(strand);
    call_thread();
  }

  void wake_after(State& strand, milliseconds pause) {
    const Lock lock(mutex_);
    set_timer(strand, pause);
  }

  /// At a limit of threads, the caller could be the only one that is left to run the strand.
  void join(State& strand) {
    Lock lock(mutex_);
    while (strand.phase != Phase::finished) {
      if (lacks_thread_ && std::erase(ready_, &strand) > 0) {
        run(strand, lock);
      } else {
        strand.finished.wait_for(lock, std::chrono::seconds(1));
      }
    }
  }

  void stop(State& strand) {
    Lock lock(mutex_);
    strand.is_stopped = true;
    strand.finished.wait(lock, [&] { return strand.phase != Phase::running; });
    timers_.erase({strand.due, &strand});
    std::erase(ready_, &strand);
    strand.phase = Phase::finished;
  }

  bool take_shortage() {
    const Lock lock(mutex_);
    if (!lacks_thread_ || SteadyClock::now() < next_report_) return false;
    next_report_ = SteadyClock::now() + std::chrono::minutes(1);
    return true;
  }

 private:
  struct Thread {
    std::condition_variable called;
    std::thread handle;
  };

  static constexpr std::chrono::seconds max_idle_time{5};
  static constexpr milliseconds max_wait = std::chrono::hours(1);

  void add_thread() {
    std::list<Thread> added(1);
    added.front().handle = std::thread([this, self = added.begin()] { serve(self); });
    called_ = &added.front();
    threads_.splice(threads_.end(), added);
  }

  /// Makes sure that a thread will see the ready strands and the timers. Only one is called at a
  /// time, and calls the next, so that many short runs need few threads.
  void call_thread() {
    if (called_ != nullptr) return;
    if (idle_.empty()) {
      try {
        if (grows_) add_thread();
        lacks_thread_ = false;
      } catch (const std::system_error&) {
        lacks_thread_ = true;
      }
    } else if (!ready_.empty()) {
      called_ = idle_.back();
      idle_.pop_back();
      called_->called.notify_one();
    }
  }

  void make_ready(State& strand) {
    timers_.erase({strand.due, &strand});
    strand.phase = Phase::ready;
    ready_.push_back(&strand);
  }

  void serve(std::list<Thread>::iterator self) {
    Lock lock(mutex_);
    called_ = nullptr;
    while (!is_closing_) {
      if (!ready_.empty()) {
        auto& strand = *ready_.front();
        ready_.pop_front();
        if (idle_.empty()) take_due_timers();
        call_thread();
        run(strand, lock);
      } else if (!await_call(*self, lock)) {
        auto previous = std::exchange(last_ended_, std::move(self->handle));
        threads_.erase(self);
        lock.unlock();
        if (previous.joinable()) previous.join();
        return;
      }
    }
  }

  void run(State& strand, Lock& lock) {
    strand.phase = Phase::running;
    strand.is_woken = false;
    lock.unlock();
    const auto pause = strand.body();
    lock.lock();
    if (!pause || strand.is_stopped) {
      strand.phase = Phase::finished;
      strand.finished.notify_all();
    } else if (strand.is_woken || *pause <= milliseconds::zero()) {
      make_ready(strand);
    } else {
      strand.phase = Phase::waiting;
      if (*pause != Strand::until_woken) set_timer(strand, *pause);
    }
  }

  void set_timer(State& strand, milliseconds pause) {
    strand.due = SteadyClock::now() + std::min(pause, max_wait);
    timers_.emplace(strand.due, &strand);
    if (!idle_.empty() && strand.due < alarm_) idle_.front()->called.notify_one();
  }

  void take_due_timers() {
    const auto now = SteadyClock::now();
    while (!timers_.empty() && timers_.begin()->first <= now)
      make_ready(*timers_.begin()->second);
  }

  /// Returns false if the thread is no longer needed.
  bool await_call(Thread& self, Lock& lock) {
    lacks_thread_ = false;
    idle_.push_back(&self);
    const auto ends_at = SteadyClock::now() + max_idle_time;
    while (called_ != &self && !is_closing_) {
      if (idle_.front() == &self) {
        take_due_timers();
        call_thread();
        alarm_ = timers_.empty() ? SteadyClock::now() + max_wait : timers_.begin()->first;
        if (called_ != &self) self.called.wait_until(lock, SteadyClock::time_point(alarm_));
      } else if (SteadyClock::now() < ends_at) {
        self.called.wait_until(lock, ends_at);
      } else {
        std::erase(idle_, &self);
        return false;
      }
    }
    called_ = nullptr;
    return true;
  }

  const bool grows_;
  std::mutex mutex_;  ///< It guards all that follows.
  std::deque<State*> ready_;
  std::set<std::pair<SteadyClock::time_point, State*>> timers_;
  SteadyClock::time_point alarm_;  ///< when the bottom thread wakes by itself
  std::list<Thread> threads_;
  std::vector<Thread*> idle_;
  Thread* called_ = nullptr;  ///< It has been started or woken, and has not yet got the mutex.
  std::thread last_ended_;
  bool lacks_thread_ = false;
  SteadyClock::time_point next_report_;
  bool is_closing_ = false;
};

Strand::Strand(Body body, Threading threading)
    : executor_(threading == Threading::shared ? Executor::of_process()
                                               : std::make_shared<Executor>(threading)),
      state_(std::make_unique<State>(std::move(body))) {}

Strand::~Strand() {
  stop();
}

void Strand::wake() noexcept {
  executor_->wake(*state_);
}

void Strand::wake_after(milliseconds pause) {
  executor_->wake_after(*state_, pause);
}

void Strand::join() {
  executor_->join(*state_);
}

void Strand::stop() {
  executor_->stop(*state_);
}

bool Strand::take_shortage() {
  return executor_->take_shortage();
}

}  // namespace postrider::service
