#pragma once
/// \file
/// Decides which of several clients of one pull consumer reads, as JetStream has no exclusive one.
///
/// The clients listen to a common subject. The one that reads announces itself there regularly, and
/// the others are silent. One that has heard nothing for a while announces a claim, and reads
/// unless it is contradicted. Whoever hears a lower announcement than its own stands by.
///
/// Thread safety: one thread at a time.

#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>

#include "connectors/nats/jetstream_reply.hpp"

namespace postrider::nats {

class ReadingTurn {
 public:
  /// `name` is unique, and one token of a subject. `interval` is that of the announcements.
  ReadingTurn(std::string name, milliseconds interval, const ConsumerState& consumer);

  /// Returns what to announce now, if anything.
  [[nodiscard]] std::optional<std::string> announcement();
  /// Takes each announcement on the common subject, with the state of the consumer at that time.
  void on_heard(std::string_view announced, const ConsumerState& consumer);
  [[nodiscard]] bool may_read() const { return role_ == Role::reading && first_pull_.passed(); }
  [[nodiscard]] bool stands_by() const { return role_ == Role::standing_by; }

 private:
  /// In the order of precedence.
  enum class Role : char { reading = 'a', claiming = 'b', standing_by = 'c' };

  [[nodiscard]] std::string own() const { return static_cast<char>(role_) + name_; }
  void stand_by();

  std::string name_;
  milliseconds interval_;
  Role role_ = Role::standing_by;
  Deadline next_announcement_ = Deadline::after({});
  std::optional<Deadline> claim_holds_at_;  // once its own claim has come back
  Deadline others_silent_at_ = Deadline::after({});
  Deadline redelivered_at_;  // what others have left unacknowledged is due again
  Deadline first_pull_ = Deadline::after({});
};

}  // namespace postrider::nats
