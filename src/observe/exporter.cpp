#include "observe/exporter.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace postrider::observe {
namespace {

constexpr milliseconds export_timeout{10'000};  // OpenTelemetry's default
constexpr service::Backoff export_backoff{milliseconds(250), milliseconds(30'000)};

}  // namespace

Exporter::Exporter(std::unique_ptr<Publisher> publisher, ExporterOptions options, Log& log)
    : Service(options.name),
      publisher_(std::move(publisher)),
      options_(std::move(options)),
      log_(log) {}

void Exporter::add(std::string item) {
  const MutexLock lock(mutex_);
  if (items_.size() == capacity) {
    ++dropped_;
    return;
  }
  items_.push_back(std::move(item));
  if (items_.size() == 1 || items_.size() == options_.batch) wake();
}

Result<service::Next> Exporter::step(const service::Context& context) {
  const auto now = context.now();
  const auto next = request_ ? service::Next::at(retry_at_) : next_batch_at(now);
  if (next.due > now) return next;
  if (request_ || take_batch(context.clock)) send_request(context.clock);
  return service::Next::at_once();
}

// A stop does not wait for a collector that has just failed.
void Exporter::finish(const service::Context& context) {
  const auto until = context.now() + flush_patience;
  while (!request_ && context.now() < until && take_batch(context.clock))
    send_request(context.clock);
  publisher_->close(Deadline::after(export_timeout));
  report_dropped(request_ ? request_items_ : 0);
  std::size_t waiting = 0;
  {
    const MutexLock lock(mutex_);
    waiting = items_.size();
  }
  report_dropped(waiting);
}

service::Next Exporter::next_batch_at(Instant now) {
  const MutexLock lock(mutex_);
  if (items_.empty()) return service::Next::when_woken();
  if (items_.size() >= options_.batch) return service::Next::at_once();
  if (!lingers_until_) lingers_until_ = now + options_.linger;
  return service::Next::at(*lingers_until_);
}

bool Exporter::take_batch(const Clock& clock) {
  std::vector<std::string> batch;
  {
    const MutexLock lock(mutex_);
    for (; !items_.empty() && batch.size() < options_.batch; items_.pop_front())
      batch.push_back(std::move(items_.front()));
  }
  if (batch.empty()) return false;
  const auto request = std::make_shared<Event>();
  request->id = EventId(ids_.next());
  request->type = "postrider." + options_.name;
  request->content_type = "application/json";
  request->created_at = clock.wall();
  request->payload =
      fmt::format("{}{}{}", options_.opening, fmt::join(batch, ","), options_.closing);
  request_ = request;
  request_items_ = batch.size();
  request_failures_ = 0;
  lingers_until_.reset();
  return true;
}

void Exporter::send_request(const Clock& clock) {
  const auto outcome = attempt(request_);
  const bool failed = outcome.kind != OutcomeKind::confirmed;
  if (failed && !failing_) {
    log_.write(Severity::warning, "export_failed",
               {{"exporter", options_.name}, {"code", outcome.code}});
  } else if (!failed && failing_) {
    log_.write(Severity::info, "export_recovered", {{"exporter", options_.name}});
  }
  failing_ = failed;
  if (failed && outcome.kind != OutcomeKind::rejected) {
    retry_at_ = clock.steady() + std::max(export_backoff.after(++request_failures_), outcome.after);
    return;
  }
  request_.reset();
  report_dropped(failed ? request_items_ : 0);
}

Outcome Exporter::attempt(const std::shared_ptr<const Event>& request) {
  const Message message{AttemptId(++attempts_), request, DispatchId(ids_.next()), export_timeout};
  const auto sent = publisher_->submit({&message, 1}, Deadline::after(export_timeout));
  if (!sent) return outcome_of(sent.error());
  while (true) {  // A publisher answers within the message's timeout.
    auto outcomes = publisher_->poll(Deadline::after(export_timeout));
    if (!outcomes.empty()) return std::move(outcomes.front().outcome);
  }
}

void Exporter::report_dropped(std::size_t more) {
  {
    const MutexLock lock(mutex_);
    more += std::exchange(dropped_, 0);
  }
  if (more == 0) return;
  log_.write(Severity::warning, "export_dropped",
             {{"exporter", options_.name}, {"items", static_cast<std::int64_t>(more)}});
}

}  // namespace postrider::observe
