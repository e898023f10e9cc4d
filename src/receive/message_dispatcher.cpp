#include "receive/message_dispatcher.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <utility>
#include <variant>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/utf8.hpp"
#include "values/handler_faults.hpp"
#include "values/handler_receipts.hpp"
#include "values/message_decoding.hpp"
#include "values/message_origin.hpp"
#include "values/unplanned_end.hpp"

namespace postrider::receive {
namespace {

constexpr milliseconds keep_alive_interval{1'000};
constexpr milliseconds min_pause{100};
// A message that is released more often than this, although the receiver reaches the database, may
// be the cause. It then uses an attempt, so that it becomes visible and frees its thread.
constexpr int free_releases = 4;

/// The record of the event has fields for these.
constexpr std::array<std::string_view, 6> envelope_headers{
    "postrider-id",           "postrider-type", "postrider-seq", "postrider-aggregate-type",
    "postrider-aggregate-id", "content-type"};

std::shared_ptr<const Event> event_of(const ReceivedEvent& received, bool shares) {
  auto event = std::make_shared<Event>();
  event->aggregate = received.aggregate;
  event->type = received.type;
  event->content_type = clean_text(received.content_type, received.content_type.size());
  event->payload = received.payload;
  if (shares) event->headers.emplace(share_pseudo_header, "");
  for (const auto& [name, value] : received.headers) {
    if (std::int64_t seq = 0; name == "postrider-seq") {
      std::from_chars(value.data(), value.data() + value.size(), seq);
      event->seq = Seq(seq);
    }
    // JSON cannot hold a binary header, and such a header is no reason to refuse the message.
    // It may hold all the data of a Redis entry, so it becomes a property.
    if (first_invalid_utf8(name) || first_invalid_utf8(value)) {
      event->headers.emplace(
          std::string(property_pseudo_header) + "header_base64." + name_for(name),
          encode_base64(value));
    } else if (!is_pseudo_header(name) && std::ranges::count(envelope_headers, name) == 0) {
      event->headers.emplace(name, value);
    }
  }
  event->headers.emplace(topic_pseudo_header, clean_text(received.topic, received.topic.size()));
  for (const auto& [name, value] : received.properties) {
    const auto header = std::string(property_pseudo_header) + name;
    if (first_invalid_utf8(value)) {
      event->headers.emplace(header + "_base64", encode_base64(value));
    } else {
      event->headers.emplace(header, value);
    }
  }
  return event;
}

/// The same for every copy of a message, so that an endpoint can use it as an idempotency key.
DeliveryId delivery_id_of(const InboxMessage& identity) {
  const auto digest = sha256({identity.consumer, "\n", identity.source, "\n", identity.message_id});
  std::array<std::uint8_t, 16> bytes{};
  std::copy_n(digest.begin(), bytes.size(), bytes.begin());
  bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0FU) | 0x80U);  // UUID version 8
  bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3FU) | 0x80U);
  return DeliveryId(Uuid(bytes));
}

/// In a shared transaction, another message may have used up the time.
bool has_run_out_of_time(const Result<JobOutcome>& outcome) {
  return outcome && (outcome->code == job_code::timed_out || outcome->code == job_code::cancelled);
}

Task task_of(const Delivery& delivery, const DispatchOptions& options, bool shares) {
  const auto& identity = delivery.identity;
  Task task;
  task.job.delivery_id = delivery_id_of(identity);
  task.job.job = delivery.event.type;
  task.job.queue = identity.consumer;
  task.job.attempts = delivery.failed_attempts;
  task.job.retry_delays = options.retry_delays;
  task.event = event_of(delivery.event, shares);
  task.until_timeout = options.timeout;
  task.receipt = std::make_shared<TaskReceipt>(TaskReceipt{
      identity.consumer, identity.source, identity.message_id, to_string(identity.content_hash)});
  return task;
}

bool is_release(const AttemptEnd& end) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  return outcome != nullptr && outcome->kind == JobOutcome::Kind::snooze &&
         (outcome->code == job_code::database_failed || outcome->code == job_code::not_started);
}

Result<JobOutcome> message_outcome(const RunnerReport& report, bool last_attempt, bool stopping) {
  if (std::holds_alternative<TimedOut>(report.end)) return JobOutcome::retry(job_code::timed_out);
  if (std::holds_alternative<Interrupted>(report.end)) return try_again();
  if (stopping && report.cause != EndCause::job) return try_again();
  const auto* const outcome = std::get_if<JobOutcome>(&report.end);
  // After `unfinished` a message runs alone, so one that crashes the handler cannot use up the
  // attempts of others.
  if (outcome == nullptr)
    return JobOutcome::retry(last_attempt ? job_code::worker_died : inbox_code::unfinished);
  if (outcome->kind == JobOutcome::Kind::cancelled) return JobOutcome::retry(job_code::cancelled);
  if (is_release(report.end)) {
    if (stopping) return try_again();
    return JobOutcome::retry(outcome->code, outcome->detail);
  }
  auto result = *outcome;
  if (report.cause != EndCause::job) result.kind = JobOutcome::Kind::retry;
  return result;
}

RunnerReport frozen_report() {
  return {{},
          JobOutcome::retry("unresponsive", "the process that runs the handlers does not answer"),
          EndCause::handler_unavailable};
}

/// An endpoint that crashes closes the connections of all its messages.
bool has_lost_connection(const RunnerReport& report) {
  const auto* const outcome = std::get_if<JobOutcome>(&report.end);
  return report.cause == EndCause::handler_suspect && outcome != nullptr &&
         outcome->code == "connection_lost";
}

bool has_stopped_early(const RunnerReport& report) {
  const auto* const outcome = std::get_if<JobOutcome>(&report.end);
  return outcome == nullptr || may_follow_from_stop(*outcome);
}

}  // namespace

MessageDispatcher::~MessageDispatcher() {
  if (!runner_) return;
  closing_ = true;
  runner_->wake();
  collector_.join();
  runner_->close();
}

Result<std::size_t> MessageDispatcher::open(const JobRunnerFactory& make_runner) {
  auto runner = make_runner(*this);
  if (!runner) return runner.error();
  runner_ = std::move(runner).value();
  traits_ = runner_->traits();
  collector_ = std::thread([this] { collect_reports(); });
  return traits_.slots;
}

Result<JobOutcome> MessageDispatcher::handle(const Delivery& delivery) {
  const bool shares = shares_transaction(delivery, options_.shared_types);
  const auto task = task_of(delivery, options_, shares);
  int releases = 0;
  for (auto wait = milliseconds(0); pause(wait);
       wait = std::clamp(wait * 2, min_pause, keep_alive_interval)) {
    const auto report = runner_->responsive() ? run_attempt(task, delivery) : frozen_report();
    note_availability(report, delivery);
    if (is_release(report.end) && (releases < free_releases || !delivery.reaches_database())) {
      if (!await_database(keep_alive_interval * (1 << releases), delivery)) break;
      releases = std::min(releases + 1, free_releases);
      continue;
    }
    if (report.cause != EndCause::handler_unavailable) {
      auto outcome = message_outcome(report, task.job.last_attempt(), !pause(milliseconds(0)));
      if (shares && has_run_out_of_time(outcome)) break;
      return outcome;
    }
    delivery.keep_alive();
  }
  return try_again();
}

bool MessageDispatcher::await_database(milliseconds least, const Delivery& delivery) {
  const auto until = Deadline::after(least);
  while (pause(keep_alive_interval)) {
    delivery.keep_alive();
    if (until.passed() && delivery.reaches_database()) return true;
  }
  return false;
}

void MessageDispatcher::shut_down() {
  const MutexLock lock(mutex_);
  stop_at_ = system_clock().steady() + (stop_at_ ? milliseconds(0) : options_.grace);
  wake_all();
}

void MessageDispatcher::wake_all() {
  changed_.notify_all();
  for (const auto& each : running_)
    each.second.changed->notify_one();
}

std::optional<Error> MessageDispatcher::failure() {
  const MutexLock lock(mutex_);
  return failure_;
}

Result<AttemptState> MessageDispatcher::touch(AttemptUpdate update) {
  const auto now = system_clock().steady();
  const MutexLock lock(mutex_);
  const auto found = running_.find(update.dispatch_id);
  if (found == running_.end() || found->second.timed_out) return AttemptState{};
  auto& attempt = found->second;
  if (update.extend) attempt.deadline = now + std::min(*update.extend, JobPolicy::most_timeout);
  return AttemptState{true, attempt.kill_at.has_value(),
                      std::chrono::ceil<milliseconds>(attempt.deadline - now)};
}

void MessageDispatcher::note_starts(const std::vector<StartReport>& reports) {
  const auto deadline = system_clock().steady() + options_.timeout;
  const MutexLock lock(mutex_);
  for (const auto& report : reports) {
    const auto found = running_.find(report.dispatch_id);
    if (found == running_.end()) continue;
    found->second.started = report.started;
    found->second.deadline = std::max(found->second.deadline, deadline);
  }
}

// A silent process may have begun the attempt without being able to say so.
void MessageDispatcher::wait_in_line(const DispatchId& id, Running& attempt, Instant now) {
  if (runner_->responsive()) attempt.deadline = std::max(attempt.deadline, now + options_.timeout);
  if (stop_at_ && !std::exchange(attempt.recalled, true)) runner_->recall(id);
}

void MessageDispatcher::collect_reports() {
  while (!closing_) {
    auto reports = runner_->poll(Deadline::after(std::chrono::minutes(1)));
    const MutexLock lock(mutex_);
    for (auto& report : reports) {
      const auto attempt = running_.find(report.dispatch_id);
      if (attempt == running_.end()) continue;  // It was stuck, and has been given up.
      const bool has_died = std::holds_alternative<WorkerDeath>(report.end);
      if ((has_died && traits_.shares_process) || has_lost_connection(report)) suspect_all();
      attempt->second.report = std::move(report);
      attempt->second.changed->notify_one();
    }
    changed_.notify_all();
  }
}

RunnerReport MessageDispatcher::run_attempt(Task task, const Delivery& delivery) {
  DispatchId id;
  {
    const MutexLock lock(mutex_);
    id = task.dispatch_id = DispatchId(ids_.next());
    Running attempt{system_clock().steady() + options_.timeout};
    attempt.started = !traits_.reports_starts;
    running_.emplace(id, std::move(attempt));
  }
  runner_->start(std::move(task));
  while (true) {
    if (auto report = await_report(id, delivery)) return *std::move(report);
    delivery.keep_alive();
  }
}

std::optional<RunnerReport> MessageDispatcher::await_report(const DispatchId& id,
                                                            const Delivery& delivery) {
  const auto until = system_clock().steady() + keep_alive_interval;
  const MutexLock lock(mutex_);
  auto& attempt = running_.at(id);
  while (!attempt.report) {
    const auto now = system_clock().steady();
    if (gives_up() && (attempt.stuck || failure_)) {
      attempt.report = RunnerReport{id, Interrupted{}};
      break;
    }
    if (now >= until) return std::nullopt;
    if (!attempt.started) wait_in_line(id, attempt, now);
    const auto due =
        attempt.kill_at.value_or(std::min(attempt.deadline, stop_at_.value_or(Instant::max())));
    if (now < due) {
      attempt.changed->wait_for(mutex_,
                                std::chrono::ceil<milliseconds>(std::min(due, until) - now));
    } else if (attempt.kill_at) {
      attempt.kill_at = Instant::max();
      attempt.stuck = traits_.restarts_when_stuck;
      attempt.stuck ? note_stuck(delivery) : runner_->kill(id);
    } else {
      attempt.timed_out = now >= attempt.deadline;
      if (attempt.timed_out && traits_.shares_process && !runner_->responsive()) suspect_all();
      attempt.kill_at = now + options_.kill_grace;
      runner_->request_stop(id);
    }
  }
  auto report = *std::move(attempt.report);
  if (attempt.kill_at && has_stopped_early(report)) {
    report.end = attempt.timed_out ? AttemptEnd(TimedOut{}) : AttemptEnd(Interrupted{});
    report.cause = EndCause::job;
  }
  if (attempt.suspected &&
      (!std::holds_alternative<JobOutcome>(report.end) || has_lost_connection(report)))
    report.end = JobOutcome::retry(job_code::crash_suspect);
  running_.erase(id);
  return report;
}

void MessageDispatcher::suspect_all() {
  const auto runs = [](const auto& each) { return !each.second.report && !each.second.stuck; };
  if (std::ranges::count_if(running_, runs) < 2) return;
  for (auto& each : running_) {
    const bool timed_out_earlier = each.second.timed_out && each.second.kill_at;
    if (runs(each) && !timed_out_earlier) each.second.suspected = true;
  }
}

std::size_t MessageDispatcher::stuck_handlers() {
  const MutexLock lock(mutex_);
  return count_stuck();
}

std::size_t MessageDispatcher::count_stuck() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(running_, [](const auto& each) { return each.second.stuck; }));
}

void MessageDispatcher::note_stuck(const Delivery& delivery) {
  Notice notice;
  notice.kind = NoticeKind::handler_stuck;
  notice.route = delivery.identity.consumer;
  notice.event_type = delivery.event.type;
  notice.detail =
      "the handler was asked to stop but is still running, and keeps its slot and its aggregate "
      "until it ends";
  observer_.notice(notice);
}

bool MessageDispatcher::gives_up() {
  const auto now = system_clock().steady();
  silent_since_ = runner_->responsive() ? std::nullopt : std::optional(silent_since_.value_or(now));
  if (stop_at_ || failure_) return true;
  const auto stuck = count_stuck();
  // If all others wait, the stuck ones hold their connections.
  const auto runs = [](const auto& each) { return each.second.started && !each.second.stuck; };
  const bool starved = stuck > 0 && stuck < running_.size() && std::ranges::none_of(running_, runs);
  starved_since_ = starved ? std::optional(starved_since_.value_or(now)) : std::nullopt;
  const auto silence_limit = running_.empty() ? idle_silence_limit : options_.kill_grace;
  if ((stuck > 0 || running_.empty()) && silent_since_ && now >= *silent_since_ + silence_limit) {
    failure_ = frozen_handler_error();
  } else if (stuck >= traits_.slots ||
             (starved_since_ && now >= *starved_since_ + options_.kill_grace)) {
    failure_ = stuck_handlers_error();
  } else {
    return false;
  }
  stop_at_ = now;
  wake_all();
  if (options_.request_shutdown) options_.request_shutdown();
  return true;
}

bool MessageDispatcher::pause(milliseconds duration) {
  const auto until = Deadline::after(duration);
  const MutexLock lock(mutex_);
  while (!gives_up() && !until.passed())
    changed_.wait_for(mutex_, until.remaining());
  return !stop_at_;
}

void MessageDispatcher::note_availability(const RunnerReport& report, const Delivery& delivery) {
  const bool unavailable = report.cause == EndCause::handler_unavailable;
  if (unavailable_.exchange(unavailable) == unavailable) return;
  Notice notice;
  notice.kind = unavailable ? NoticeKind::handler_unavailable : NoticeKind::handler_recovered;
  notice.route = delivery.identity.consumer;
  if (const auto* const outcome = std::get_if<JobOutcome>(&report.end);
      unavailable && outcome != nullptr) {
    notice.code = outcome->code;
    notice.detail = outcome->detail;
  }
  observer_.notice(notice);
}

}  // namespace postrider::receive
