#include "connectors/common/pipeline.hpp"

#include <poll.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "base/detached_call.hpp"
#include "base/id_table.hpp"
#include "connectors/common/message_limits.hpp"
#include "connectors/common/run_tally.hpp"

namespace postrider::publisher {
namespace {

constexpr milliseconds longest_wait{60'000};  // fits the int of poll(2)

class PipelinedPublisher final : public Publisher {
 public:
  PipelinedPublisher(PublisherTraits traits, PipelineFactory connect)
      : traits_(traits), connect_(std::move(connect)) {}

  PublisherTraits traits() const override { return traits_; }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override;
  std::vector<MessageOutcome> poll(Deadline deadline) override;
  void wake() noexcept override {
    woken_ = true;
    bell_.ring();
  }
  std::vector<MessageOutcome> close(Deadline /*deadline*/) override {
    connecting_.abandon();
    disconnect(Outcome::unknown("closed", "The destination was closed before it answered."));
    return runs_.fold(std::exchange(outcomes_, {}));
  }
  Result<std::string> check_destination(const Event* event, Deadline deadline) override {
    if (auto connected = ensure_connected(deadline); !connected) return connected.error();
    return std::exchange(pipeline_, nullptr)->check(event, deadline);
  }

 private:
  Result<void> ensure_connected(Deadline deadline);
  bool send(const Message& message, Instant now);
  void wait(milliseconds patience);
  void exchange(milliseconds patience);
  void expire(Instant now);
  void disconnect(const Outcome& of_unanswered);

  const PublisherTraits traits_;
  const PipelineFactory connect_;
  DetachedCall<Result<std::unique_ptr<Pipeline>>> connecting_;
  std::size_t turn_ = 0;
  std::unique_ptr<Pipeline> pipeline_;

  IdTable<AttemptId, Instant> in_flight_;  // with the time at which each expires
  Instant next_expiry_ = Instant::max();   // a lower bound, so that answers stay cheap
  std::size_t expired_ = 0;                // on this connection
  std::vector<MessageOutcome> outcomes_;
  RunTally runs_;

  Bell bell_;
  std::atomic<bool> woken_ = false;
};

Result<void> PipelinedPublisher::submit(std::span<const Message> messages, Deadline deadline) {
  if (auto connected = ensure_connected(deadline); !connected) return connected;
  const auto now = system_clock().steady();
  for (const auto& message : messages) {
    if (message.followers.empty() || !pipeline_->begin_run()) {
      send(message, now);
      continue;
    }
    runs_.send(message, [&](const Message& one) { return send(one, now); });
    pipeline_->end_run();
  }
  exchange(milliseconds(0));
  return {};
}

std::vector<MessageOutcome> PipelinedPublisher::poll(Deadline deadline) {
  do {
    const auto to_expiry = std::chrono::ceil<milliseconds>(next_expiry_ - system_clock().steady());
    const auto patience = std::min({deadline.remaining(), to_expiry, longest_wait});
    wait(outcomes_.empty() && !woken_ ? std::max(patience, milliseconds(0)) : milliseconds(0));
    expire(system_clock().steady());
  } while (!woken_.exchange(false) && outcomes_.empty() && !deadline.passed());
  return runs_.fold(std::exchange(outcomes_, {}));
}

Result<void> PipelinedPublisher::ensure_connected(Deadline deadline) {
  // A connection that ended while idle must not make the next messages ambiguous.
  if (pipeline_ && in_flight_.empty()) exchange(milliseconds(0));
  if (pipeline_) return {};
  auto connected = connecting_.await(std::bind_front(connect_, turn_), deadline);
  if (!connected) {
    return Error{ErrorCode::timeout, Disposition::retry,
                 "The connection to the broker timed out; check host, port, DNS and network.",
                 std::string(traits_.name), ""};
  }
  ++turn_;
  if (!connected->ok()) return connected->error();
  pipeline_ = std::move(*connected).value();
  return {};
}

bool PipelinedPublisher::send(const Message& message, Instant now) {
  const auto fits =
      check_bytes("The payload", message.event->payload.size(), traits_.most_payload_bytes);
  if (const auto sent = fits ? pipeline_->send(message) : fits; !sent) {
    outcomes_.push_back({message.attempt, outcome_of(sent.error())});
    return false;
  }
  in_flight_.add(message.attempt, now + message.timeout);
  next_expiry_ = std::min(next_expiry_, now + message.timeout);
  return true;
}

void PipelinedPublisher::wait(milliseconds patience) {
  if (pipeline_) {
    exchange(patience);
  } else {
    pollfd bell{bell_.descriptor(), POLLIN, 0};
    (void)::poll(&bell, 1, static_cast<int>(patience.count()));  // The caller loops.
  }
  bell_.silence();
}

void PipelinedPublisher::exchange(milliseconds patience) {
  std::vector<MessageOutcome> answers;
  const auto alive = pipeline_->exchange(answers, bell_, patience);
  for (auto& answer : answers) {
    // Any other answer is late or repeated.
    if (in_flight_.erase(answer.attempt)) outcomes_.push_back(std::move(answer));
  }
  if (alive) return;
  const bool surely_dropped =
      alive.error().code == ErrorCode::permission_denied && in_flight_.size() == 1 && expired_ == 0;
  disconnect(surely_dropped ? outcome_of(alive.error())
                            : Outcome::lost_connection(alive.error().message));
}

void PipelinedPublisher::expire(Instant now) {
  if (now < next_expiry_) return;
  next_expiry_ = Instant::max();
  for (const auto attempt : in_flight_.ids()) {
    if (const auto expiry = in_flight_.at(attempt); expiry > now) {
      next_expiry_ = std::min(next_expiry_, expiry);
      continue;
    }
    outcomes_.push_back(
        {attempt, Outcome::unknown("timeout", "The broker did not answer in time.")});
    ++expired_;
    in_flight_.erase(attempt);
  }
  // The connection may be dead. It is kept only for others in flight, and only while what may still
  // sit in its buffers is less than a window.
  if (expired_ > 0 && (in_flight_.empty() || expired_ >= traits_.window)) {
    disconnect(Outcome::lost_connection("Earlier messages on this connection were not answered."));
  }
}

void PipelinedPublisher::disconnect(const Outcome& of_unanswered) {
  for (const auto attempt : in_flight_.ids())
    outcomes_.push_back({attempt, of_unanswered});
  in_flight_.clear();
  expired_ = 0;
  pipeline_.reset();
}

}  // namespace

std::unique_ptr<Publisher> make_pipelined_publisher(PublisherTraits traits,
                                                    PipelineFactory connect) {
  return std::make_unique<PipelinedPublisher>(traits, std::move(connect));
}

}  // namespace postrider::publisher
