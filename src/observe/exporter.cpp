#include "observe/exporter.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace postrider::observe {
namespace {

constexpr milliseconds export_timeout{10'000};  // OpenTelemetry's default
constexpr milliseconds first_export_pause{250};
constexpr milliseconds longest_export_pause{30'000};

}  // namespace

Exporter::Exporter(std::unique_ptr<Publisher> publisher, ExporterOptions options, Log& log)
    : publisher_(std::move(publisher)),
      options_(std::move(options)),
      log_(log),
      thread_([this] { run(); }) {}

Exporter::~Exporter() {
  {
    const MutexLock lock(mutex_);
    stop_ = Deadline::after(flush_patience);
    changed_.notify_all();
  }
  thread_.join();
  report_dropped(items_.size());
}

void Exporter::add(std::string item) {
  const MutexLock lock(mutex_);
  if (items_.size() == capacity) {
    ++dropped_;
    return;
  }
  items_.push_back(std::move(item));
  if (items_.size() == 1 || items_.size() == options_.batch) changed_.notify_all();
}

void Exporter::run() {
  for (auto batch = next_batch(); !batch.empty(); batch = next_batch()) {
    const auto kind = deliver(batch).kind;
    report_dropped(kind == OutcomeKind::confirmed ? 0 : batch.size());
    if (kind != OutcomeKind::confirmed && kind != OutcomeKind::rejected) break;  // stopping
  }
  publisher_->close(Deadline::after(export_timeout));
}

std::vector<std::string> Exporter::next_batch() {
  const MutexLock lock(mutex_);
  while (items_.empty() && !stop_)
    changed_.wait(mutex_);
  if (items_.size() < options_.batch && !stop_) changed_.wait_for(mutex_, options_.linger);
  std::vector<std::string> batch;
  if (stop_ && stop_->passed()) return batch;
  for (; !items_.empty() && batch.size() < options_.batch; items_.pop_front())
    batch.push_back(std::move(items_.front()));
  return batch;
}

Outcome Exporter::deliver(const std::vector<std::string>& batch) {
  const auto request = std::make_shared<Event>();
  request->id = EventId(ids_.next());
  request->type = "postrider." + options_.name;
  request->content_type = "application/json";
  request->created_at = system_clock().wall();
  request->payload =
      fmt::format("{}{}{}", options_.opening, fmt::join(batch, ","), options_.closing);
  for (auto pause = first_export_pause;; pause = std::min(2 * pause, longest_export_pause)) {
    auto outcome = attempt(request);
    const bool failed = outcome.kind != OutcomeKind::confirmed;
    if (failed && !failing_) {
      log_.write(Severity::warning, "export_failed",
                 {{"exporter", options_.name}, {"code", outcome.code}});
    } else if (!failed && failing_) {
      log_.write(Severity::info, "export_recovered", {{"exporter", options_.name}});
    }
    failing_ = failed;
    if (!failed || outcome.kind == OutcomeKind::rejected) return outcome;
    if (!rest(std::max(pause, outcome.after))) return outcome;
  }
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

bool Exporter::rest(milliseconds pause) {
  const auto until = Deadline::after(pause);
  const MutexLock lock(mutex_);
  while (!stop_ && !until.passed())
    changed_.wait_for(mutex_, until.remaining());
  return !stop_;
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
