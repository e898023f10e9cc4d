#include "runtime/receiver/receiver_watch.hpp"

#include <unistd.h>

#include <array>
#include <chrono>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.hpp"

namespace postrider::runtime {
namespace {

constexpr milliseconds observe_interval{500};
constexpr milliseconds last_report_timeout{2'000};
constexpr milliseconds loss_shown_for = std::chrono::hours(1);
constexpr std::size_t max_detail_bytes = 1'000;

std::string process_name() {
  std::array<char, 200> host{};
  (void)gethostname(host.data(), host.size() - 1);
  return fmt::format("{}:{}", clean_text(host.data(), host.size()), getpid());
}

class ReceiverReporter final : public service::Service {
 public:
  ReceiverReporter(const ReceiverWatch& watch, const Session& session, observe::Log& log)
      : Service("receiver_report"), watch_(watch), session_(session), log_(log) {}

  Result<service::Next> step(const service::Context& context) override {
    const auto report = watch_.latest();
    if (!has_row_) check_name(report);
    if (report.state.empty()) return service::Next::when_woken();
    const auto written = transact(*store_, session_.deadline(), [&](Tables& tables) {
      return write_receiver_report(tables, report);
    });
    has_row_ = has_row_ || written.ok();
    if (!written) return written.error();
    return service::Next::at(context.now() + receiver_report_interval);
  }

  void finish(const service::Context& /*context*/) override {
    if (!has_row_ && !has_checked_name_) return;
    auto last = watch_.latest();
    last.state = receiver_state::stopped;
    last.state_age = {};
    (void)transact(*store_, Deadline::after(last_report_timeout),
                   [&](Tables& tables) { return write_receiver_report(tables, last); });
  }

 private:
  /// If the table cannot be read, writing the report fails too, and says why.
  void check_name(const ReceiverReport& own) {
    if (has_checked_name_) return;
    const auto earlier = transact(*store_, session_.deadline(), [&](Tables& tables) {
      return find_earlier_consumer(tables, own);
    });
    has_checked_name_ = earlier.ok();
    if (!earlier || !*earlier) return;
    log_.write(
        Severity::warning, "consumer_name_new",
        {{"consumer", own.consumer},
         {"queue", own.queue},
         {"detail",
          fmt::format(
              "the consumer '{0}' has also read this queue, and this one has neither its receipts "
              "nor its stored messages. If you have renamed it, set receive.renamed_from or "
              "--renamed-from to '{0}'. A second consumer needs no change.",
              **earlier)}});
  }

  const ReceiverWatch& watch_;
  const Session& session_;
  observe::Log& log_;
  const std::unique_ptr<Database> store_ = session_.backend().database();
  bool has_row_ = false;
  bool has_checked_name_ = false;
};

}  // namespace

ReceiverWatch::ReceiverWatch(std::string consumer, std::string queue, observe::Metrics& metrics,
                             observe::Health& health)
    : health_(health), metrics_(metrics, {{"consumer", consumer}, {"queue", queue}}) {
  report_.id = IdGenerator(system_clock(), *system_random()).next().to_string();
  report_.consumer = std::move(consumer);
  report_.queue = std::move(queue);
  report_.process = process_name();
}

receive::DeliveryHandler ReceiverWatch::timed(receive::DeliveryHandler handler) {
  return [this, handler = std::move(handler)](const receive::Delivery& delivery) {
    const auto begun = system_clock().steady();
    auto outcome = handler(delivery);
    const auto duration = system_clock().steady() - begun;
    metrics_.observe_attempt(duration);
    duration_us_ += std::chrono::floor<std::chrono::microseconds>(duration).count();
    ++attempts_;
    return outcome;
  };
}

service::Services ReceiverWatch::services(const Receiver& receiver,
                                          std::function<HandlerState()> handlers,
                                          const Session& session, observe::Log& log) {
  const auto reporter = std::make_shared<ReceiverReporter>(*this, session, log);
  auto step = [this, &receiver, reporter, handlers = std::move(handlers)](
                  const service::Context& context) -> Result<service::Next> {
    const auto state_before = latest().state;
    observe(receiver, handlers(), context.now());
    if (latest().state != state_before) reporter->wake();
    return service::Next::at(context.now() + observe_interval);
  };
  return {service::make_service("receiver_metrics", std::move(step)), reporter};
}

ReceiverReport ReceiverWatch::latest() const {
  const MutexLock lock(mutex_);
  return report_;
}

void ReceiverWatch::observe(const Receiver& receiver, HandlerState handlers, Instant now) {
  const auto source = receiver.source_state();
  const auto counts = receiver.counts();
  health_.set_source_failing(source.failure.has_value());
  metrics_.update({source.connected, !handlers.is_down, source.lag, counts.processed,
                   counts.duplicates, counts.deferred, counts.failed, counts.vanished,
                   handlers.overdue});

  if (std::exchange(vanished_, counts.vanished) != counts.vanished)
    loss_shown_until_ = now + loss_shown_for;

  if (!source.connected && !source.failure) return;  // It is starting.
  auto state = receiver_state::up;
  std::string detail;
  if (source.failure) {
    state = receiver_state::down;
    detail = clean_text(source.failure->message, max_detail_bytes);
  } else if (handlers.is_down) {
    state = receiver_state::handler_down;
    detail = "The handler cannot be started or reached. The receiver's log says why.";
  } else if (handlers.overdue > 0) {
    state = receiver_state::overdue;
    detail =
        "A handler still runs after receive.timeout. See the log event handler_overdue or "
        "handler_stuck.";
  } else if (now < loss_shown_until_) {
    state = receiver_state::lost_messages;
    detail = fmt::format(
        "The broker has deleted messages before they were handled, {} since this receiver started. "
        "Raise its retention, and have the sender replay them. This report ends after an hour, or "
        "when the receiver restarts.",
        counts.vanished);
  } else if (source.stands_by) {
    state = receiver_state::standby;
    detail =
        "It stands by while another consumer reads the queue. To share the queue without order, "
        "set receive.ordered = false.";
  }
  const MutexLock lock(mutex_);
  if (report_.state != state) state_since_ = now;
  report_.state = state;
  report_.detail = std::move(detail);
  report_.state_age = std::chrono::floor<milliseconds>(now - state_since_);
  report_.lag = source.lag;
  report_.processed = static_cast<std::int64_t>(counts.processed);
  report_.duplicates = static_cast<std::int64_t>(counts.duplicates);
  report_.failed = static_cast<std::int64_t>(counts.failed);
  if (const auto attempts = attempts_.load(); attempts > 0)
    report_.mean_duration_ms = duration_us_ / attempts / 1000;
}

}  // namespace postrider::runtime
