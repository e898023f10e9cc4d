// The publisher runs in the thread that polls it.
//
//   submit ──▶ queue ──(a free connection)──▶ batch ──▶ one outcome for each message
//                ▲                              │
//                └── each alone ────────────────┘ the request was refused for one of its messages
//
// Concurrent requests can overtake each other, so an aggregate is in at most one running batch.

#include <postrider/publisher/aws.hpp>

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <unordered_set>
#include <utility>

#include <postrider/route.hpp>

#include "connectors/aws/aws_batch.hpp"
#include "connectors/aws/aws_client.hpp"
#include "connectors/aws/aws_errors.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/common/option_checks.hpp"

namespace postrider {
namespace aws {
namespace {

struct Pending {
  AttemptId attempt;
  Entry entry;
  std::string aggregate;  ///< empty if the event has none
  milliseconds timeout;
  Instant begin_by;
  bool alone = false;
};

using PendingList = std::list<Pending>;

class AwsPublisher final : public Publisher {
 public:
  explicit AwsPublisher(AwsOptions options)
      : options_(std::move(options)), valid_(broker::require_none(validate(options_))) {
    if (valid_) client_.emplace(options_, options_.connections);
  }

  PublisherTraits traits() const override;
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override;
  std::vector<MessageOutcome> poll(Deadline deadline) override;
  void wake() noexcept override {
    if (client_) client_->wake();
  }
  std::vector<MessageOutcome> close(Deadline deadline) override;
  Result<std::string> check_destination(const Event* /*event*/, Deadline deadline) override {
    if (!valid_) return valid_.error();
    return client_->check_resource(deadline);
  }

 private:
  void begin_batches();
  [[nodiscard]] PendingList take_batch();
  void finish_batch(const http::Response& response);
  void fail_batch(PendingList batch, const Outcome& outcome);
  void report_all(const PendingList& messages, const Outcome& outcome);

  const AwsOptions options_;
  const Result<void> valid_;
  std::optional<Client> client_;  ///< there if the options are valid
  PendingList queue_;
  std::map<AttemptId, PendingList> running_;  ///< by the id of the request
  std::uint64_t requests_ = 0;
  std::unordered_set<std::string> busy_aggregates_;
  std::vector<MessageOutcome> outcomes_;
};

PublisherTraits AwsPublisher::traits() const {
  // With a second batch per connection in the queue, a connection that becomes free finds a full
  // one.
  const auto useful_window = 2 * options_.connections * max_batch_entries;
  const bool is_queue = !client_ || client_->address().service == Service::sqs;
  return {.name = is_queue ? "sqs" : "sns",
          .window = std::max<std::size_t>(1, std::min(options_.window, useful_window)),
          .most_payload_bytes = max_payload_bytes,
          .detects_unroutable = is_queue,
          .deduplicates = client_ && client_->address().is_fifo() && options_.deduplicate};
}

Result<void> AwsPublisher::submit(std::span<const Message> messages, Deadline deadline) {
  if (!valid_) return valid_;
  if (auto ready = client_->authenticate(deadline); !ready) return ready;
  const auto now = system_clock().steady();
  for (const auto& message : messages) {
    auto entry = entry_of(message, options_, client_->address());
    if (!entry) {
      outcomes_.push_back({message.attempt, outcome_of(entry.error())});
      continue;
    }
    const auto& aggregate = message.event->aggregate;
    queue_.push_back({message.attempt, std::move(entry).value(),
                      aggregate ? aggregate_key(*aggregate) : std::string(), message.timeout,
                      now + message.timeout});
  }
  begin_batches();
  return {};
}

void AwsPublisher::begin_batches() {
  // The queue needs no timer: while it is not empty, a request with a timeout is running.
  const auto now = system_clock().steady();
  while (!queue_.empty() && queue_.front().begin_by <= now) {
    outcomes_.push_back({queue_.front().attempt,
                         Outcome::unavailable("stalled",
                                              "AWS accepted earlier requests too slowly to send "
                                              "this message in time. Raise the route's timeout.")});
    queue_.pop_front();
  }
  const auto service = client_->address().service;
  while (running_.size() < options_.connections) {
    auto batch = take_batch();
    if (batch.empty()) return;
    std::vector<const Entry*> entries;
    for (const auto& pending : batch) {
      entries.push_back(&pending.entry);
      if (!pending.aggregate.empty()) busy_aggregates_.insert(pending.aggregate);
    }
    const AttemptId request(++requests_);
    client_->begin(request, batch_action(service), batch_parameters(service, entries),
                   batch.front().timeout);
    running_.emplace(request, std::move(batch));
  }
}

/// Takes messages in their order, and skips only those whose aggregate is in a running batch.
PendingList AwsPublisher::take_batch() {
  PendingList batch;
  std::size_t bytes = 0;
  for (auto next = queue_.begin(); next != queue_.end() && batch.size() < max_batch_entries;) {
    const auto pending = next++;
    if (busy_aggregates_.contains(pending->aggregate)) continue;
    bytes += pending->entry.content.bytes();
    if (!batch.empty() && (bytes > max_batch_bytes || pending->alone || batch.front().alone)) break;
    batch.splice(batch.end(), queue_, pending);
  }
  return batch;
}

std::vector<MessageOutcome> AwsPublisher::poll(Deadline deadline) {
  while (client_) {
    const auto timeout = outcomes_.empty() ? deadline.remaining() : milliseconds(0);
    const auto responses = client_->collect(timeout);
    for (const auto& response : responses)
      finish_batch(response);
    if (!responses.empty()) begin_batches();
    if (client_->take_wake() || !outcomes_.empty() || deadline.passed()) break;
  }
  return std::exchange(outcomes_, {});
}

void AwsPublisher::finish_batch(const http::Response& response) {
  auto batch = std::move(running_.extract(response.attempt).mapped());
  for (const auto& pending : batch)
    busy_aggregates_.erase(pending.aggregate);
  if (!has_succeeded(response)) {
    return fail_batch(std::move(batch), outcome_of_failed_request(response));
  }
  auto results = batch_outcomes(client_->address().service, response.answer.body(), batch.size());
  auto result = results.begin();
  for (const auto& pending : batch)
    outcomes_.push_back({pending.attempt, std::move(*result++)});
}

void AwsPublisher::fail_batch(PendingList batch, const Outcome& outcome) {
  if (outcome.kind == OutcomeKind::rejected && batch.size() > 1) {
    for (auto& pending : batch)
      pending.alone = true;
    return queue_.splice(queue_.begin(), batch);
  }
  report_all(batch, outcome);
  // The service takes nothing now, so the relay decides when the unsent messages are tried.
  if (outcome.kind == OutcomeKind::unavailable || outcome.kind == OutcomeKind::throttled) {
    report_all(std::exchange(queue_, {}), outcome);
  } else if (outcome.connection_lost && outcome.answered) {
    report_all(std::exchange(queue_, {}), Outcome::unavailable(outcome.code, outcome.detail));
  }
}

void AwsPublisher::report_all(const PendingList& messages, const Outcome& outcome) {
  for (const auto& pending : messages)
    outcomes_.push_back({pending.attempt, outcome});
}

std::vector<MessageOutcome> AwsPublisher::close(Deadline /*deadline*/) {
  const auto closed = Outcome::unknown("closed", "The destination was closed before AWS answered.");
  for (const auto& [request, batch] : std::exchange(running_, {}))
    report_all(batch, closed);
  report_all(std::exchange(queue_, {}), closed);
  busy_aggregates_.clear();
  if (client_) client_->disconnect();
  return std::exchange(outcomes_, {});
}

}  // namespace
}  // namespace aws

std::vector<std::string> validate(const AwsOptions& options) {
  auto faults = aws::faults_of(options);
  publisher::check_format(options.format, faults);
  if (options.format.kind == MessageFormat::cloudevents) {
    faults.emplace_back(
        "CloudEvents has no binary mode for SQS and SNS. Use the format cloudevents_structured.");
  }
  broker::check_count("connections", options.connections, 1, AwsOptions::max_connections, faults);
  broker::check_count("window", options.window, 1, Route::most_window, faults);
  return faults;
}

std::unique_ptr<Publisher> make_aws_publisher(AwsOptions options) {
  return std::make_unique<aws::AwsPublisher>(std::move(options));
}

}  // namespace postrider
