// The thread that calls `run` is the core's only caller and the consumer's, so the broker hears
// from us however long handlers take. Each handler has a lane with a connection of its own.
#include <postrider/receiver.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include "base/bounded_queue.hpp"
#include "base/mutex.hpp"
#include "core/receiver/receiver_core.hpp"
#include "engine/call_lane.hpp"
#include "engine/inbox_processor.hpp"
#include "values/message_decoding.hpp"

namespace postrider {
namespace {

using engine::WorkReport;

constexpr milliseconds lag_interval{5'000};

struct HandlerLane {
  HandlerLane(const ReceiverOptions& options, const InboxStoreFactory& stores,
              std::function<void()> answered)
      : processor(options, stores), calls(std::move(answered)) {}

  std::uint64_t work = 0;
  engine::InboxProcessor processor;
  engine::CallLane<Result<WorkReport>> calls;
};

Result<void> check(const ReceiverOptions& options) {
  const auto faults = validate(options);
  if (faults.empty()) return {};
  std::string message = "the receiver's options cannot be used:";
  for (const auto& fault : faults)
    message.append(" ").append(fault);
  return Error{ErrorCode::config_invalid, Disposition::stop, message, "receiver", ""};
}

Notice notice_of(NoticeKind kind) {
  Notice notice;
  notice.kind = kind;
  return notice;
}

Notice notice_of(NoticeKind kind, const Error& error) {
  auto notice = notice_of(kind);
  notice.code = to_string(error.code);
  notice.detail = error.message;
  return notice;
}

Notice notice_of(const WorkReport& report, const InboxVerdict& verdict) {
  const bool failed = verdict.status == InboxStatus::failed;
  auto notice = notice_of(failed ? NoticeKind::delivery_failed : NoticeKind::retry_scheduled);
  if (const auto id = Uuid::parse(report.message_id)) notice.event_id = EventId(*id);
  notice.event_type = report.type;
  notice.attempts = verdict.attempts;
  notice.code = verdict.failure_code;
  // Without the handler's detail, which may quote the payload.
  notice.detail = "message " + report.message_id;
  if (failed) notice.detail += " is a dead letter. `postrider inbox list` shows why.";
  if (!failed) notice.wait = verdict.delay;
  return notice;
}

ReceiverOptions with_queue(ReceiverOptions options, const Consumer& consumer) {
  if (const auto traits = consumer.traits(); options.queue.empty() && !traits.queue.empty())
    options.queue = name_for(traits.queue);
  return options;
}

}  // namespace

class Receiver::Impl {
 public:
  Impl(ReceiverOptions options, std::unique_ptr<Consumer> consumer, InboxStoreFactory stores,
       Observer& observer, const Clock& clock)
      : options_(with_queue(std::move(options), *consumer)),
        consumer_(std::move(consumer)),
        stores_(std::move(stores)),
        observer_(&observer),
        clock_(&clock) {}

  Result<void> run(const std::stop_token& stop);

  ReceiverCounts counts() const {
    const MutexLock lock(mutex_);
    return counts_;
  }
  SourceState source_state() const {
    const MutexLock lock(mutex_);
    return source_;
  }

 private:
  void collect_answers();
  void record(const WorkReport& report);
  void start_work(Instant now);
  void acknowledge();
  void connect(Instant until, const std::stop_token& stop);
  void hand_over();
  Result<void> receive(Room room, Instant until);
  Result<void> measure_lag();
  void admit(ConsumerBatch batch);
  void lose_broker(const Error& error);
  void give_up(const Error& error);
  void wake();
  void count(std::uint64_t ReceiverCounts::*counter, std::uint64_t by = 1);
  void tell(Notice notice);

  [[nodiscard]] Deadline broker_deadline() const {
    return Deadline::after(options_.broker_timeout);
  }
  [[nodiscard]] milliseconds time_until(Instant at) const {
    return std::max(std::chrono::ceil<milliseconds>(at - clock_->steady()), milliseconds(0));
  }

  const ReceiverOptions options_;
  const std::unique_ptr<Consumer> consumer_;
  const bool store_first_ = consumer_->traits().store_first;
  const InboxStoreFactory stores_;
  Observer* observer_;
  const Clock* clock_;
  const std::unique_ptr<Random> random_ = system_random();
  IdGenerator delivery_ids_{*clock_, *random_};
  core::ReceiverCore core_{options_, *random_};
  core::Outage broker_{*random_};
  std::optional<ErrorCode> database_failure_cause_;
  std::optional<ErrorCode> broker_failure_cause_;
  bool open_ = false;
  Instant progress_at_;
  Instant lag_at_;
  Result<void> result_;
  BoundedQueue<std::monostate> idle_{0};  // waited on while there is no consumer to poll
  mutable Mutex mutex_;
  ReceiverCounts counts_ POSTRIDER_GUARDED_BY(mutex_);
  SourceState source_ POSTRIDER_GUARDED_BY(mutex_);
  // With `store_first_`, the first lane never calls a handler.
  std::deque<HandlerLane> lanes_;  // last, as their threads use the rest
};

Result<void> Receiver::Impl::run(const std::stop_token& stop) {
  if (auto checked = check(options_); !checked) return checked;
  consumer_->enable_handover();
  while (lanes_.size() < options_.concurrency + (store_first_ ? 1 : 0))
    lanes_.emplace_back(options_, stores_, [this] { wake(); });
  const std::stop_callback on_stop(stop, [this] { wake(); });
  for (;;) {
    if (stop.stop_requested()) core_.stop();
    collect_answers();
    const auto now = clock_->steady();
    start_work(now);
    // The broker counts a message until it is acknowledged, so fetching waits as well.
    const bool gathers = core_.gathers_acknowledgements(now);
    if (!gathers) acknowledge();
    if (core_.stopped()) break;
    hand_over();
    if (!open_) {
      connect(core_.next_look(now), stop);
    } else if (auto received = receive(gathers ? Room() : core_.room(), core_.next_look(now));
               !received) {
      lose_broker(received.error());
    }
  }
  lanes_.clear();
  consumer_->close(broker_deadline());
  return result_;
}

void Receiver::Impl::collect_answers() {
  for (auto& lane : lanes_) {
    const auto answer = lane.calls.take_answer();
    if (!answer) continue;
    if (const auto& report = *answer) {
      const bool recovered =
          core_.finish(lane.work, report->due, clock_->steady(), report->scan, report->findings);
      if (recovered) tell(notice_of(NoticeKind::store_recovered));
      record(*report);
    } else {
      const bool first = core_.fail(lane.work, clock_->steady());
      const auto cause_before = std::exchange(database_failure_cause_, report.error().code);
      if (first || cause_before != report.error().code) {
        tell(notice_of(NoticeKind::store_failed, report.error()));
      }
      if (core_.database().is_fatal(report.error())) give_up(report.error());
    }
  }
}

void Receiver::Impl::record(const WorkReport& report) {
  if (report.result == InboxResult::processed) count(&ReceiverCounts::processed);
  if (report.result == InboxResult::duplicate) count(&ReceiverCounts::duplicates);
  if (!report.verdict) return;
  const bool failed = report.verdict->status == InboxStatus::failed;
  // A message that only takes its place in a line is no news.
  if (failed || report.verdict->delay > milliseconds(0)) tell(notice_of(report, *report.verdict));
  count(failed ? &ReceiverCounts::failed : &ReceiverCounts::deferred);
}

void Receiver::Impl::start_work(Instant now) {
  for (auto& lane : lanes_) {
    if (lane.calls.open()) continue;
    const bool only_stores = store_first_ && &lane == &lanes_.front();
    const bool prefers_storing = !store_first_ && core_.database().healthy();
    auto work = only_stores || prefers_storing ? core_.start_storing(now) : std::nullopt;
    if (!work && only_stores) continue;
    if (!work) work = core_.start(now);
    if (!work) return;
    lane.work = work->number;
    lane.calls.ask([&lane, started = *work] { return lane.processor.run(started); });
  }
}

void Receiver::Impl::acknowledge() {
  const auto tags = core_.take_acknowledgements();
  if (tags.empty()) return;
  if (auto sent = consumer_->acknowledge(tags, broker_deadline()); !sent) lose_broker(sent.error());
}

void Receiver::Impl::hand_over() {
  if (!core_.finish_handover()) return;
  consumer_->finish_handover();
  consumer_->wake();  // The next poll reports what is revoked, and the rest can start.
}

void Receiver::Impl::connect(Instant until, const std::stop_token& stop) {
  // Without a database this member would only keep messages from the others of its group.
  const bool wanted = core_.database().healthy() && !core_.stopping();
  if (!wanted || clock_->steady() < broker_.retry_at()) {
    idle_.pop_all(time_until(wanted ? std::min(until, broker_.retry_at()) : until));
    return;
  }
  const std::stop_callback on_stop(stop, [this] { consumer_->cut(); });
  const auto opened = consumer_->open(options_.prefetch, broker_deadline());
  if (stop.stop_requested()) return;
  open_ = opened.ok();
  if (!opened) lose_broker(opened.error());
}

Result<void> Receiver::Impl::receive(Room room, Instant until) {
  if (const auto interval = consumer_->traits().progress_interval; interval > milliseconds(0)) {
    if (const auto now = clock_->steady(); now >= progress_at_) {
      progress_at_ = now + interval;
      if (auto told = consumer_->report_progress(broker_deadline()); !told) return told;
    }
    until = std::min(until, progress_at_);
  }
  auto batch = consumer_->poll(room, Deadline::after(time_until(until)));
  if (!batch) return batch.error();
  if (broker_.succeed()) tell(notice_of(NoticeKind::source_recovered));
  admit(std::move(batch).value());
  return measure_lag();
}

Result<void> Receiver::Impl::measure_lag() {
  if (clock_->steady() < lag_at_) return {};
  lag_at_ = clock_->steady() + lag_interval;
  const auto lag = consumer_->lag(broker_deadline());
  if (!lag) return lag.error();
  const MutexLock lock(mutex_);
  source_ = {true, std::nullopt, *lag, consumer_->stands_by()};
  return {};
}

void Receiver::Impl::admit(ConsumerBatch batch) {
  core_.revoke(batch.revoked);
  if (batch.handover) core_.begin_handover();
  for (auto& message : batch.messages) {
    // Nothing else may tell two equal messages apart.
    if (message.position.empty())
      message.properties.emplace("delivery_id", delivery_ids_.next().to_string());
    // A message that may have been delivered before is always stored first.
    message.redelivered = message.redelivered || store_first_;
    // A broker that counts deliveries drops a message at its limit, even one that only waited here.
    const bool counted = message.last_delivery ||
                         (message.redelivered && message.properties.contains("delivery_count"));
    core_.deliver(engine::arrival_of(std::move(message), options_), store_first_ || counted);
  }
  if (batch.vanished == 0) return;
  auto notice = notice_of(NoticeKind::delivery_failed);
  notice.code = "vanished";
  notice.detail = "the broker has deleted messages before they were handled. Check its retention.";
  notice.rows = static_cast<std::int64_t>(batch.vanished);
  tell(std::move(notice));
  count(&ReceiverCounts::vanished, batch.vanished);
}

void Receiver::Impl::lose_broker(const Error& error) {
  open_ = false;
  core_.revoke_all();
  lag_at_ = {};
  {
    const MutexLock lock(mutex_);
    source_ = {false, error, std::nullopt};
  }
  const bool first = broker_.fail(clock_->steady());
  const auto cause_before = std::exchange(broker_failure_cause_, error.code);
  if (first || cause_before != error.code) tell(notice_of(NoticeKind::source_failed, error));
  if (broker_.is_fatal(error)) give_up(error);
}

void Receiver::Impl::give_up(const Error& error) {
  result_ = error;
  core_.stop();
}

void Receiver::Impl::wake() {
  consumer_->wake();
  idle_.interrupt();
}

void Receiver::Impl::count(std::uint64_t ReceiverCounts::*counter, std::uint64_t by) {
  const MutexLock lock(mutex_);
  counts_.*counter += by;
}

void Receiver::Impl::tell(Notice notice) {
  notice.route = options_.consumer;
  observer_->notice(notice);
}

Receiver::Receiver(ReceiverOptions options, std::unique_ptr<Consumer> consumer,
                   InboxStoreFactory stores, Observer& observer, const Clock& clock)
    : impl_(std::make_unique<Impl>(std::move(options), std::move(consumer), std::move(stores),
                                   observer, clock)) {}

Receiver::~Receiver() = default;

Result<void> Receiver::run(const std::stop_token& stop) {
  return impl_->run(stop);
}

ReceiverCounts Receiver::counts() const {
  return impl_->counts();
}

SourceState Receiver::source_state() const {
  return impl_->source_state();
}

}  // namespace postrider
