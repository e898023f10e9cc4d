#include "connectors/nats/reading_turn.hpp"

#include <utility>

namespace postrider::nats {
namespace {

constexpr int missed_announcements = 3;
constexpr milliseconds time_to_contradict{150};
constexpr milliseconds redelivery_slack{500};  // for the server's timer behind ack_wait

}  // namespace

ReadingTurn::ReadingTurn(std::string name, milliseconds interval, const ConsumerState& consumer)
    : name_(std::move(name)),
      interval_(interval),
      redelivered_at_(Deadline::after(consumer.ack_wait + redelivery_slack)) {
  if (consumer.waiting_requests > 0 || consumer.ack_pending > 0) stand_by();
}

std::optional<std::string> ReadingTurn::announcement() {
  if (role_ == Role::standing_by) {
    if (!others_silent_at_.passed()) return std::nullopt;
    role_ = Role::claiming;
  }
  if (role_ == Role::claiming && claim_holds_at_ && claim_holds_at_->passed())
    role_ = Role::reading;
  if (!next_announcement_.passed()) return std::nullopt;
  next_announcement_ = Deadline::after(interval_);
  return own();
}

void ReadingTurn::on_heard(std::string_view announced, const ConsumerState& consumer) {
  if (announced.substr(1) == name_) {
    if (role_ != Role::claiming || claim_holds_at_) return;
    claim_holds_at_ = Deadline::after(time_to_contradict);
    // JetStream hands out new messages while those of a dead client wait for their ack_wait.
    const bool could_overtake = consumer.ack_pending > 0 && consumer.max_ack_pending != 1;
    first_pull_ = could_overtake ? redelivered_at_ : Deadline::after({});
  } else if (announced < own()) {
    // The other client may report progress until its next announcement would be due.
    redelivered_at_ = Deadline::after(interval_ + consumer.ack_wait + redelivery_slack);
    stand_by();
  } else {
    next_announcement_ = Deadline::after({});
  }
}

void ReadingTurn::stand_by() {
  role_ = Role::standing_by;
  claim_holds_at_.reset();
  others_silent_at_ = Deadline::after(missed_announcements * interval_);
}

}  // namespace postrider::nats
