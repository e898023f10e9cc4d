#pragma once
/// \file
/// Decides whether the answer "unavailable" is about the destination or about one message.
///
/// A destination may give this answer to a single message for ever, for example when no stream
/// takes its subject. The evidence against a message is that a later one was confirmed:
///
///   unavailable ──▶ tried ──(a later message is confirmed, and this one fails again)──▶ blamed
///
/// A message that becomes blamed is postponed without using an attempt, because a destination that
/// flaps looks the same. Its further failures use attempts while it is the only message that fails,
/// or while later messages are confirmed. The blame is kept in the failure detail of its row, so it
/// survives a restart.

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>

#include <postrider/clock.hpp>
#include <postrider/delivery.hpp>
#include <postrider/message.hpp>
#include <postrider/outcome.hpp>

namespace postrider::core {

/// The evidence of one route.
class MessageBlame {
 public:
  /// How long a message waits when it is postponed.
  static constexpr milliseconds postponement{1000};
  /// How long no attempt is used after a blamed message was confirmed after all.
  static constexpr milliseconds flapping_period{60'000};

  struct Attempt {
    const Event& event;
    AttemptId id;
    const Delivery* row = nullptr;  ///< null when the delivery has no row
  };

  struct Ruling {
    enum class Kind : std::uint8_t {
      outage,      ///< the message keeps its place
      postpone,    ///< the message steps aside without using an attempt
      use_attempt  ///< the message is treated as refused
    };
    Kind kind = Kind::outage;
    bool pauses_route = true;
  };

  /// How much a message would tell as the next probe. Lower is better.
  enum class Rank : std::uint8_t { untried_type, untried, tried };

  void on_confirmed(const Attempt& attempt, Instant now);
  /// `paused` tells whether the route was already paused when the answer arrived.
  [[nodiscard]] Ruling on_unavailable(const Attempt& attempt, const std::string& code, bool paused,
                                      Instant now);
  /// The message got no answer, and that was taken for an outage.
  void on_unanswered(const Attempt& attempt);
  /// The message was refused while the route was suspect. A final refusal allows no retry.
  void on_refused(const Attempt& attempt, bool is_final) {
    remember(attempt, "", false);
    refusals_are_final_ = is_final;
  }
  [[nodiscard]] bool refusals_are_final() const noexcept { return refusals_are_final_; }

  [[nodiscard]] Rank rank(const Event& event, const Delivery* row) const;
  /// Tells whether any message has failed since the last confirmation.
  [[nodiscard]] bool has_failures() const noexcept { return failures_.messages > 0; }
  /// Tells whether a message of this rank should probe without waiting for the backoff, because
  /// the failures so far say little about it. This is allowed a few times per outage.
  [[nodiscard]] bool deserves_early_probe(Rank rank) const noexcept;
  void on_early_probe() noexcept { ++failures_.early_probes; }

  /// Returns the refusal that is recorded for a blamed message in place of `unavailable`.
  [[nodiscard]] static Outcome refusal_for(const Outcome& unavailable);
  [[nodiscard]] static bool is_blamed(const Delivery* row) noexcept;

 private:
  struct Tried {
    AttemptId attempt;
    std::string code;
    std::uint64_t period = 0;
  };
  // What has failed since the last confirmation.
  struct Failures {
    std::size_t messages = 0;
    std::size_t unblamed = 0;
    std::size_t early_probes = 0;
    std::set<std::string> types;
  };

  void remember(const Attempt& attempt, const std::string& code, bool blamed);

  std::unordered_map<Seq, Tried> tried_;
  Failures failures_;
  std::uint64_t period_ = 1;  // changes whenever `failures_` starts again
  AttemptId last_confirmed_;
  Instant flapping_until_{};
  bool refusals_are_final_ = false;
};

}  // namespace postrider::core
