// One thread owns the handler process and its pipes, and moves all frames that are ready in one
// read and one write. Other threads take updates to the databases, so that they delay no result.

#include <poll.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <system_error>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "base/bell.hpp"
#include "base/bounded_queue.hpp"
#include "base/keyed_calls.hpp"
#include "base/mutex.hpp"
#include "base/sigpipe_guard.hpp"
#include "runner/common/handler_process.hpp"
#include "runner/common/oom_watch.hpp"
#include "runner/common/orphan_guard.hpp"
#include "runner/stdio/conversation.hpp"
#include "runner/stdio/handler_link.hpp"
#include "runner/stdio/stdio_runner.hpp"
#include "values/handler_faults.hpp"

namespace postrider::runner::stdio {
namespace {

constexpr std::size_t read_buffer_bytes = 256U << 10U;
// How long a handler may take to exit once one of its pipes is closed.
constexpr milliseconds exit_timeout{5'000};
// A handler is pinged after it has been silent for this long, and has as long again to answer.
constexpr milliseconds ping_interval{500};
// How long a parent may take to exit when it is asked to.
constexpr milliseconds parent_exit_timeout{2'000};
// Bounds the last reads, in case something that the handler has started keeps writing.
constexpr int max_final_reads = 16;

struct UpdateAnswer {
  AttemptId id;
  Result<AttemptState> state;
};

/// What other threads ask of the thread that owns the pipes.
struct Requests {
  std::vector<Task> starts;
  std::vector<DispatchId> stops;
  std::vector<DispatchId> recalls;
  std::vector<DispatchId> kills;
  std::vector<UpdateAnswer> answers;
  bool close = false;
};

std::string describe_exit(const ExitStatus& status) {
  return status.signal != 0 ? fmt::format("The handler was ended by signal {}", status.signal)
                            : fmt::format("The handler exited with code {}", status.exit_code);
}

class StdioRunner final : public JobRunner {
 public:
  StdioRunner(StdioOptions options, AttemptDesk& desk) : options_(std::move(options)), desk_(desk) {
    if (!options_.command.empty()) guard_.emplace(1);
    pipes_ = std::thread([this] { serve_pipes(); });
  }
  ~StdioRunner() override { close(); }
  StdioRunner(const StdioRunner&) = delete;
  StdioRunner& operator=(const StdioRunner&) = delete;

  Result<void> await_hello() {
    while (true) {
      const bool gives_up = shutting_down();  // It takes the caller's locks, so ours must be free.
      const MutexLock lock(mutex_);
      if (greeting_ || gives_up) return greeting_.value_or(Result<void>());
      changed_.wait_for(mutex_, milliseconds(100));
    }
  }

  JobRunnerTraits traits() const override {
    const bool in_parent = options_.command.empty();
    const MutexLock lock(mutex_);
    return {.name = "stdio",
            .slots = slots_,
            .crash_kills_worker = false,
            .can_kill = !in_parent,
            .shares_process = true,
            .restarts_when_stuck = in_parent,
            .reports_starts = first_hello_.reports_starts,
            .queue_concurrency = first_hello_.queue_concurrency};
  }
  bool responsive() const noexcept override { return responsive_; }
  /// The handler gets the name of the job, and answers `no_handler` if it does not know it.
  Result<void> check_job(std::string_view /*job*/) const override { return {}; }

  void start(Task task) override {
    request([&](Requests& all) { all.starts.push_back(std::move(task)); });
  }
  void request_stop(const DispatchId& dispatch) override {
    request([&](Requests& all) { all.stops.push_back(dispatch); });
  }
  void recall(const DispatchId& dispatch) override {
    request([&](Requests& all) { all.recalls.push_back(dispatch); });
  }
  void kill(const DispatchId& dispatch) override {
    request([&](Requests& all) { all.kills.push_back(dispatch); });
  }
  std::vector<RunnerReport> poll(Deadline deadline) override {
    return reports_.pop_all(deadline.remaining());
  }
  void wake() noexcept override { reports_.interrupt(); }

  void close() override {
    const MutexLock only_one(close_mutex_);
    if (!pipes_.joinable()) return;
    request([](Requests& all) { all.close = true; });
    pipes_.join();
    updates_.close();
  }

 private:
  /// Only the first request of a batch makes a system call.
  template <class Add>
  void request(const Add& add) {
    {
      const MutexLock lock(mutex_);
      add(requests_);
      if (std::exchange(bell_rung_, true)) return;
    }
    bell_.ring();
  }

  Requests take_requests() {
    bell_.silence();
    const MutexLock lock(mutex_);
    bell_rung_ = false;
    return std::exchange(requests_, {});
  }

  [[nodiscard]] bool shutting_down() const {
    return options_.shutting_down && options_.shutting_down();
  }

  void store_update(PendingUpdate update) {
    updates_.post(update.store, [this, id = update.id, change = std::move(update.change)] {
      UpdateAnswer answer{id, desk_.touch(change)};
      request([&](Requests& all) { all.answers.push_back(std::move(answer)); });
    });
  }

  // The rest runs on the thread that owns the pipes.

  void serve_pipes() {
    const SigpipeGuard no_sigpipe;
    connect();
    pass_on_effects();
    while (link_ || !closing_) {
      wait_and_serve();
      if (!link_ && conversation_.has_waiting_tasks()) connect();
      pass_on_effects();
    }
  }

  void connect() {
    constexpr Interrupted not_sent{.may_have_begun = false};
    if (closing_ || parent_gone_) return disconnect(not_sent, "The worker is shutting down.");
    auto link = guard_ ? HandlerLink::to_child(options_, *guard_)
                       : Result<HandlerLink>(HandlerLink::to_parent());
    if (!link) return disconnect(not_sent, link.error().message);
    link_ = std::move(link).value();
    oom_mark_ = oom_.mark();
    hello_by_ = Deadline::after(options_.hello_timeout);
  }

  void wait_and_serve() {
    const bool has_output = link_ && !conversation_.unsent().empty();
    std::array<pollfd, 4> watched{{{bell_.descriptor(), POLLIN, 0},
                                   {link_ ? link_->read_descriptor() : -1, POLLIN, 0},
                                   {has_output ? link_->write_descriptor() : -1, POLLOUT, 0},
                                   {link_ ? link_->exit_descriptor() : -1, POLLIN, 0}}};
    auto limit = exit_by_ ? exit_by_ : hello_by_;
    if (!limit) limit = ping_at_;
    ::poll(watched.data(), watched.size(),
           limit ? static_cast<int>(limit->remaining().count()) : -1);
    if (link_ && watched[1].revents != 0) conversation_.receive(link_->read(buffer_));
    if (watched[0].revents != 0) obey(take_requests());
    if (!link_) return;
    if (watched[3].revents != 0) return end_link("");
    if (const auto sent = link_->write(conversation_.unsent()); sent > 0)
      conversation_.mark_sent(sent);
    check_link();
  }

  void obey(Requests asked) {
    for (auto& task : asked.starts)
      conversation_.start(std::move(task));
    for (const auto& answer : asked.answers)
      conversation_.answer_update(answer.id, answer.state);
    for (const auto& dispatch : asked.recalls)
      conversation_.recall(dispatch);
    for (const auto& dispatch : asked.stops)
      conversation_.cancel(dispatch);
    for (const auto& dispatch : asked.kills) {
      if (link_ && link_->is_child() && conversation_.is_open(dispatch)) {
        killed_ = true;
        end_link("The handler was killed, because an attempt did not stop when it was cancelled.");
      }
    }
    closing_ = closing_ || asked.close;
  }

  void check_link() {
    using enum Conversation::Phase;
    if (conversation_.phase() == refused) return end_link(conversation_.refusal());
    if (conversation_.phase() == ready && hello_by_) {
      hello_by_.reset();
      slots_ = conversation_.slots();
      conclude_greeting({});
    }
    if (hello_by_ && hello_by_->passed()) {
      return end_link(
          "The handler sent no hello in time. Start each frame with the byte 0x1E, end it with a "
          "newline, and flush it.");
    }
    if (!closing_ && !link_->is_broken()) return;
    const bool busy = closing_ && (conversation_.open_attempts() > 0 || hello_by_ || !responsive_);
    if (busy && !link_->is_child() && !link_->is_broken() && !end_parent()) return;
    if (!link_->is_child() || busy) return end_link("");
    if (closing_) link_->close_input();
    if (!exit_by_) exit_by_ = Deadline::after(exit_timeout);
    if (exit_by_->passed())
      end_link("The handler was killed, because it closed a pipe but kept running.");
  }

  /// Other workers may now start the jobs that the parent still runs, so it must not go on. Returns
  /// false while the parent has time to exit by itself.
  bool end_parent() {
    const auto pid = conversation_.hello().pid;
    const bool frozen = !responsive_ && frozen_by_.passed();
    if (pid == 0 || (conversation_.open_attempts() == 0 && !frozen)) return true;
    if (!exit_by_) {
      conversation_.ask_to_exit();
      exit_by_ = Deadline::after(responsive_ ? parent_exit_timeout : ping_interval);
    }
    if (!exit_by_->passed()) return false;
    conversation_.log(Severity::error, "handler_killed",
                      {{"detail", "The application did not exit when it was asked to."}});
    link_->kill_parent(pid);
    return true;
  }

  /// Only one ping is ever unanswered, so a frozen handler costs no memory.
  void watch_silence(bool heard) {
    const bool pings = link_ && conversation_.hello().answers_pings;
    if (heard || !pings) {
      responsive_ = true;
      pinged_ = false;
      ping_at_ = pings ? std::optional(Deadline::after(ping_interval)) : std::nullopt;
      return;
    }
    if (!ping_at_ || !ping_at_->passed()) return;
    if (std::exchange(pinged_, true)) {
      responsive_ = false;
      ping_at_.reset();
    } else {
      conversation_.ping();
      frozen_by_ = Deadline::after(idle_silence_limit);
      ping_at_ = Deadline::after(ping_interval);
    }
  }

  /// `reason` is empty if the handler has ended by itself.
  void end_link(std::string reason) {
    const bool is_child = link_->is_child();
    const auto status = is_child ? link_->reap_child() : ExitStatus{};
    if (guard_) guard_->release(link_->pid());
    for (int reads = 0; reads < max_final_reads; ++reads) {
      const auto bytes = link_->read(buffer_);
      if (bytes.empty()) break;
      conversation_.receive(bytes);
    }
    if (reason.empty()) reason = explain_end(status);
    const bool expected = closing_ || (conversation_.open_attempts() == 0 && shutting_down());
    if (!expected && conversation_.slots() > 0) {
      conversation_.log(
          Severity::warning, "handler_exited",
          {{"detail", reason}, {"open_attempts", std::to_string(conversation_.open_attempts())}});
    }
    // Supervisors often send their stop signal to the handler and the worker together.
    const auto is_stop = [](int signal) { return signal == SIGTERM || signal == SIGINT; };
    const bool stopped = conversation_.is_leaving() || shutting_down() ||
                         (is_child && (is_stop(status.signal) || is_stop(status.exit_code - 128)));
    const WorkerDeath death{status.signal,
                            status.exit_code >= 0 ? std::optional(status.exit_code) : std::nullopt,
                            !killed_ && status.signal == SIGKILL && oom_.explains_death(oom_mark_)};
    parent_gone_ = !is_child;
    disconnect(killed_ ? AttemptEnd(Interrupted{}) : AttemptEnd(death), reason,
               stopped ? EndCause::stop_signal : EndCause::job);
  }

  [[nodiscard]] std::string explain_end(const ExitStatus& status) const {
    const auto* const when = conversation_.phase() == Conversation::Phase::ready
                                 ? "."
                                 : " before it sent hello. Check its output, and that it uses a "
                                   "Postrider client.";
    if (!link_->is_child()) return std::string("The parent has exited or closed its pipe") + when;
    if (const auto error = link_->start_error()) {
      return fmt::format("The handler cannot be started: {}. Check its path and its interpreter.",
                         std::generic_category().message(*error));
    }
    return describe_exit(status) + when;
  }

  void disconnect(const AttemptEnd& end, const std::string& reason,
                  EndCause cause = EndCause::job) {
    conversation_.disconnect(end, cause, link_ ? link_->unread() : 0, reason);
    link_.reset();
    hello_by_.reset();
    exit_by_.reset();
    killed_ = false;
    if (conversation_.slots() > 0) return conclude_greeting({});
    pass_on_effects();  // The handler's last output explains the error.
    conclude_greeting(Error{ErrorCode::config_invalid, Disposition::stop, reason, "stdio", ""});
  }

  /// Only the first handler decides whether the worker starts.
  void conclude_greeting(Result<void> outcome) {
    const MutexLock lock(mutex_);
    if (greeting_) return;
    greeting_ = std::move(outcome);
    first_hello_ = conversation_.hello();
    changed_.notify_all();
  }

  void pass_on_effects() {
    auto effects = conversation_.take_effects();
    watch_silence(effects.heard);
    write_to_standard_error(effects.output);
    if (!effects.starts.empty()) desk_.note_starts(effects.starts);
    // The stop comes first, so that no job is fetched for a slot that these reports free.
    if (effects.stop) request_shutdown();
    reports_.push(std::move(effects.reports));
    for (auto& update : effects.updates)
      store_update(std::move(update));
    if (parent_gone_ && conversation_.slots() > 0) request_shutdown();
  }

  void request_shutdown() {
    if (!closing_ && !std::exchange(shutdown_requested_, true) && options_.request_shutdown)
      options_.request_shutdown();
  }

  const StdioOptions options_;
  AttemptDesk& desk_;
  std::atomic<std::size_t> slots_ = 1;
  std::atomic<bool> responsive_ = true;
  BoundedQueue<RunnerReport> reports_{StdioOptions::max_slots};
  Bell bell_;

  mutable Mutex mutex_;
  Condition changed_;
  Requests requests_ POSTRIDER_GUARDED_BY(mutex_);
  bool bell_rung_ POSTRIDER_GUARDED_BY(mutex_) = false;
  std::optional<Result<void>> greeting_ POSTRIDER_GUARDED_BY(mutex_);
  Hello first_hello_ POSTRIDER_GUARDED_BY(mutex_);

  // These belong to the thread that owns the pipes.
  Conversation conversation_{options_};
  std::optional<HandlerLink> link_;
  std::vector<char> buffer_ = std::vector<char>(read_buffer_bytes);
  std::optional<OrphanGuard> guard_;
  OomWatch oom_{""};
  OomWatch::Mark oom_mark_;
  std::optional<Deadline> hello_by_;
  std::optional<Deadline> exit_by_;
  std::optional<Deadline> ping_at_;  // when the next ping, or the answer to the last, is due
  Deadline frozen_by_ = Deadline::after(idle_silence_limit);
  bool pinged_ = false;
  bool killed_ = false;
  bool closing_ = false;
  bool parent_gone_ = false;
  bool shutdown_requested_ = false;

  Mutex close_mutex_;
  std::thread pipes_;
  KeyedCalls updates_;  // by store, so that one which hangs delays no other
};

}  // namespace
}  // namespace postrider::runner::stdio

namespace postrider {

Result<std::unique_ptr<JobRunner>> make_stdio_runner(StdioOptions options, AttemptDesk& desk) {
  const auto slots = options.slots.value_or(options.default_slots);
  if (slots < 1 || slots > StdioOptions::max_slots || options.max_requested_slots < 1) {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 "The number of slots must be from 1 to 1000.", "stdio", ""};
  }
  auto made = std::make_unique<runner::stdio::StdioRunner>(std::move(options), desk);
  if (auto greeted = made->await_hello(); !greeted) return greeted.error();
  return std::unique_ptr<JobRunner>(std::move(made));
}

}  // namespace postrider
