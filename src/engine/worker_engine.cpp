#include "engine/worker_engine.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "core/failure/backoff.hpp"

namespace postrider::engine {
namespace {

constexpr milliseconds least_start_backoff{100};
constexpr milliseconds most_start_backoff{5000};
// Nothing has to happen before this; it bounds a wait that a fake clock would make endless.
constexpr milliseconds longest_worker_patience{1000};
// Nothing wakes the engine when the handlers' process answers again.
constexpr milliseconds unresponsive_poll{50};
// The most that `WorkerOptions::concurrency` may be; every attempt has one report.
constexpr std::size_t most_attempts = 1000;

Error unusable_worker(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "worker", ""};
}

std::vector<std::string> queues_of(const WorkerOptions& options) {
  std::vector<std::string> queues;
  for (const auto& share : options.queues)
    queues.push_back(share.queue);
  return queues;
}

}  // namespace

WorkerEngine::Lanes::Lanes(JobRunner& jobs, RunnerReports& reports, service::Threading threading)
    : takes([&reports] { reports.interrupt(); }),
      beats([&reports] { reports.interrupt(); }),
      runner(jobs, reports, threading) {}

WorkerEngine::WorkerEngine(const JobStoreFactory& stores, const JobRunnerFactory& runner,
                           WorkerOptions options, const Clock& clock, Random& random,
                           Observer& observer, const TaskSourceFactory& source,
                           std::shared_ptr<const TaskStore> store,
                           std::shared_ptr<SharedRunner::Share> share, const WakerFactory& waker)
    : options_(std::move(options)),
      clock_(clock),
      random_(random),
      observer_(observer),
      task_store_(std::move(store)),
      share_(std::move(share)),
      waker_(share_ && waker && !options_.queues.empty() ? waker(queues_of(options_)) : nullptr),
      host_(this_host()),
      ids_(clock, random),
      store_(stores()),
      record_store_(store_->traits().concurrent_writers ? stores() : nullptr),
      beat_store_(stores()),
      wait_store_(share_ ? nullptr : stores()),
      source_(source ? source() : nullptr),
      start_store_(source_ ? stores() : nullptr),
      reports_(most_attempts),
      desk_(stores(), options_.store_timeout, clock, [this] { reports_.interrupt(); }),
      runner_(runner(desk_)) {}

WorkerEngine::~WorkerEngine() {
  close();
}

Result<WorkerReport> WorkerEngine::run() {
  if (auto wrong = fault()) return *std::move(wrong);
  ran_ = true;
  if (auto prepared = prepare(); !prepared) return std::move(prepared).error();
  if (stops_asked_ > 0) return WorkerReport{};
  return work();
}

void WorkerEngine::request_stop() noexcept {
  ++stops_asked_;
  reports_.interrupt();
}

void WorkerEngine::close() {
  if (waker_) waker_->stop();
  if (runner_) runner().close();
}

std::optional<Error> WorkerEngine::fault() const {
  if (ran_) return unusable_worker("a worker can run only once. Create a new one.");
  if (!runner_) return runner_.error();
  const auto faults = validate(options_, source_ != nullptr);
  if (faults.empty()) return std::nullopt;
  std::string message = "the options of the worker cannot be used:";
  for (const auto& each : faults)
    message += " " + each;
  return unusable_worker(std::move(message));
}

// ---- before work

// Until the database has answered once, or nobody wants it any more.
Result<void> WorkerEngine::prepare() {
  core::Backoff backoff(least_start_backoff, most_start_backoff, random_);
  while (stops_asked_ == 0) {
    auto greeted = greet_database();
    if (greeted && backoff.failing()) note_store_recovered();
    if (greeted || greeted.error().disposition == Disposition::stop) return greeted;
    const bool is_first = !backoff.failing();
    const auto wait = backoff.next();
    if (is_first) note_store_failed(greeted.error(), wait);
    (void)reports_.pop_all(wait);
  }
  return {};
}

Result<void> WorkerEngine::greet_database() {
  if (auto checked = store_->check_schema(store_deadline()); !checked) return checked;
  return declare_dead_predecessors();
}

// The jobs of a process of this host that is gone are free at once, and need not wait until its
// heartbeats are missed.
Result<void> WorkerEngine::declare_dead_predecessors() {
  if (!host_.is_certain) return {};
  const auto others = store_->workers_on(host_.text, store_deadline());
  if (!others) return others.error();
  for (const auto& other : *others) {
    if (!is_gone(other)) continue;
    auto declared = store_->declare_dead(other.id, clock_.database_override(), store_deadline());
    if (!declared) return declared;
  }
  return {};
}

WorkerInfo WorkerEngine::info_of_start() {
  WorkerInfo info;
  info.id = WorkerId(ids_.next());
  info.name = options_.name;
  info.host = host_.text;
  info.pid = this_process();
  info.version = POSTRIDER_VERSION;
  info.queues = queues_of(options_);
  return info;
}

// ---- work

Result<WorkerReport> WorkerEngine::work() {
  const auto traits = runner().traits();
  const core::WorkerCore::Abilities abilities{traits.slots,
                                              traits.can_kill,
                                              record_store_ != nullptr,
                                              traits.shares_process,
                                              traits.restarts_when_stuck,
                                              traits.reports_starts};
  core_.emplace(info_of_start(), with_queue_limits(options_, traits), abilities, ids_, random_,
                share_ ? &share_->member() : nullptr);
  open_lanes();
  take_step({core::worker_input::Begin{source_ != nullptr, subscribers_}});
  while (!done_)
    await_inputs(patience());
  if (waker_) waker_->stop();
  lanes_.reset();
  if (done_->error) return *std::move(done_->error);
  return done_->report;
}

void WorkerEngine::open_lanes() {
  const auto wake = [&reports = reports_] { reports.interrupt(); };
  lanes_.emplace(runner(), reports_,
                 share_ ? service::Threading::shared : service::Threading::dedicated);
  if (share_) share_->on_turn(wake);
  if (waker_) {
    const auto note_work = [this] {
      if (!is_woken_.exchange(true)) reports_.interrupt();
    };
    waker_->start(note_work, observer_);
  }
  if (record_store_) lanes_->records.emplace(wake);
  if (wait_store_ && !options_.queues.empty()) {
    lanes_->wait.emplace(*wait_store_, queues_of(options_), options_.poll, wake);
  }
  if (source_) {
    lanes_->tickets.emplace(*source_, *start_store_, options_.store_timeout, clock_, wake);
  }
}

// What arrived together is decided together, so that ends share a transaction.
void WorkerEngine::await_inputs(milliseconds patience) {
  auto reports = reports_.pop_all(patience);
  std::vector<core::WorkerInput> inputs;
  if (const bool responsive = runner().responsive(); responsive != responsive_) {
    responsive_ = responsive;
    inputs.emplace_back(core::worker_input::Responsive{responsive});
  }
  add_answers(inputs);
  inputs.reserve(inputs.size() + reports.size());
  for (auto& report : reports)
    inputs.emplace_back(
        core::worker_input::Ended{report.dispatch_id, std::move(report.end), report.cause});
  add_stops(inputs);
  if (inputs.empty()) inputs.emplace_back(core::worker_input::Tick{});
  take_step(std::move(inputs));
}

void WorkerEngine::add_answers(std::vector<core::WorkerInput>& inputs) {
  if (auto answer = lanes_->takes.take_answer()) inputs.push_back(*std::move(answer));
  if (lanes_->records) {
    if (auto answer = lanes_->records->take_answer()) inputs.push_back(*std::move(answer));
  }
  if (auto answer = lanes_->beats.take_answer()) inputs.push_back(*std::move(answer));
  for (const auto& report : desk_.take_starts())
    inputs.emplace_back(core::worker_input::Started{report.dispatch_id, report.started});
  for (auto& extension : desk_.take_extensions())
    inputs.emplace_back(extension);
  if (lanes_->tickets) lanes_->tickets->add_inputs(inputs);
  if (lanes_->wait ? lanes_->wait->take_woken() : is_woken_.exchange(false))
    inputs.emplace_back(core::worker_input::Woken{});
}

void WorkerEngine::add_stops(std::vector<core::WorkerInput>& inputs) {
  constexpr int most_stops = 2;
  const int asked = std::min(stops_asked_.load(), most_stops);
  for (; stops_told_ < asked; ++stops_told_)
    inputs.emplace_back(core::worker_input::Stop{});
}

void WorkerEngine::take_step(std::vector<core::WorkerInput> inputs) {
  std::vector<core::WorkerAction> actions;
  const auto decide = [&] {
    actions = core_->step(std::move(inputs), clock_.steady());
    wake_at_ = core_->wake_at();
  };
  share_ ? share_->step(decide) : decide();
  for (auto& action : actions) {
    std::visit([this](auto& asked) { execute(asked); }, action);
  }
}

void WorkerEngine::execute(core::worker_action::Take& take) {
  take.request.now = clock_.database_override();
  lanes_->takes.ask([&store = *store_, &reader = std::as_const(unused_pause_reader_),
                     asked = std::move(take), deadline = store_deadline(),
                     asked_at = clock_.steady()]() -> core::WorkerInput {
    auto batch = store.take(asked.request, deadline);
    if (!batch) return core::worker_input::TakeFailed{std::move(batch).error()};
    core::worker_input::Taken taken{std::move(batch).value(), asked_at};
    if (reader && asked.needs_pauses(taken.batch)) {
      const auto read_pauses = PauseReader(reader);
      taken.paused_routes = read_pauses();
    }
    return taken;
  });
}

void WorkerEngine::execute(core::worker_action::Record& record) {
  record.request.now = clock_.database_override();
  auto& lane = lanes_->records ? *lanes_->records : lanes_->takes;
  auto& records = record_store_ ? *record_store_ : *store_;
  lane.ask([&store = records, &desk = desk_, request = std::move(record.request),
            deadline = store_deadline()]() -> core::WorkerInput {
    auto answers = desk.record(store, request, deadline);
    if (!answers) return core::worker_input::RecordFailed{std::move(answers).error()};
    return core::worker_input::Recorded{std::move(answers).value()};
  });
}

void WorkerEngine::execute(core::worker_action::Beat& beat) {
  own_start_.set(beat.request.worker.id);  // before anybody can read it in the table
  beat.request.now = clock_.database_override();
  for (auto& hold : beat.holds) {
    hold.now = beat.request.now;
    hold.skip_locked = true;
  }
  lanes_->beats.ask([&store = *beat_store_, &desk = desk_, request = std::move(beat.request),
                     holds = std::move(beat.holds), deadline = store_deadline(),
                     read_pauses = beat.reads_pauses && read_pauses_ ? &read_pauses_ : nullptr,
                     asked_at = clock_.steady()]() -> core::WorkerInput {
    auto answer = store.heartbeat(request, deadline);
    if (!answer) return core::worker_input::BeatFailed{std::move(answer).error()};
    bool updates_wait = desk.write_deferred(deadline);
    for (const auto& hold : holds) {
      const auto state = store.touch(hold, deadline);
      if (!state) break;
      updates_wait |= state->locked;
    }
    return core::worker_input::Beaten{std::move(answer).value(), asked_at, updates_wait,
                                      read_pauses != nullptr ? (*read_pauses)() : std::nullopt};
  });
}

void WorkerEngine::execute(core::worker_action::Start& start) {
  start.task.store = task_store_;
  lanes_->runner.expect_report();
  runner().start(std::move(start.task));
}

void WorkerEngine::execute(core::worker_action::RequestStop& stop) {
  runner().request_stop(stop.dispatch_id);
}

void WorkerEngine::execute(core::worker_action::Recall& recall) {
  runner().recall(recall.dispatch_id);
}

void WorkerEngine::execute(core::worker_action::Kill& kill) {
  runner().kill(kill.dispatch_id);
}

void WorkerEngine::execute(core::worker_action::Notify& notify) {
  observer_.notice(notify.notice);
}

void WorkerEngine::execute(core::worker_action::Done& done) {
  done_ = std::move(done);
}

milliseconds WorkerEngine::patience() const {
  const auto wake = wake_at_;
  const auto longest = responsive_ ? longest_worker_patience : unresponsive_poll;
  if (!wake) return longest;
  const auto wait = std::chrono::ceil<milliseconds>(*wake - clock_.steady());
  return std::clamp(wait, milliseconds(0), longest);
}

Deadline WorkerEngine::store_deadline() const {
  return Deadline::after(options_.store_timeout);
}

void WorkerEngine::note_store_failed(const Error& error, milliseconds wait) {
  Notice notice;
  notice.kind = NoticeKind::store_failed;
  notice.code = to_string(error.code);
  notice.detail = error.message;
  notice.wait = wait;
  observer_.notice(notice);
}

void WorkerEngine::note_store_recovered() {
  Notice notice;
  notice.kind = NoticeKind::store_recovered;
  observer_.notice(notice);
}

}  // namespace postrider::engine
