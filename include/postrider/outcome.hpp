#pragma once
/// \file
/// What one attempt came to. The relay's whole behaviour follows from these seven words.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider {

enum class OutcomeKind : std::uint8_t {
  confirmed,    ///< the destination has taken responsibility
  refused,      ///< surely not taken; may be taken later
  rejected,     ///< surely not taken, and never will be
  unknown,      ///< may have been taken: repeat, never drop
  unavailable,  ///< surely not taken: the destination as a whole is down
  throttled,    ///< surely not taken: the destination asks to wait for `after`
  gone,         ///< this address is dead
};

[[nodiscard]] std::string_view to_string(OutcomeKind kind) noexcept;

/// The maximum length of `Outcome::excerpt` and `RunnerReport::excerpt`.
inline constexpr std::size_t max_excerpt_bytes = 4096;

/// The outcome of one attempt of one delivery.
struct Outcome {
  static constexpr std::size_t detail_bytes = 200;  ///< longer details are cut

  OutcomeKind kind = OutcomeKind::unknown;
  /// Only with `unknown`: the connection or channel died, so every message in flight on it shares
  /// this outcome and the route as a whole is in trouble.
  bool connection_lost = false;
  /// Only with `unknown`: the destination itself answered, so it is there, and the doubt is about
  /// this message alone. A status 500 of an endpoint says so.
  bool answered = false;
  std::string code;       ///< safe reason code, a short snake_case word such as "unroutable"
  std::string detail;     ///< safe text for people; no payload, no secret
  milliseconds after{0};  ///< only with `throttled`
  /// With `throttled` or `refused`: the destination has said that the answer concerns this message
  /// or its target, such as one chat or mailbox of many. The route goes on, however many such
  /// answers there are. A throttled delivery is put off without using an attempt.
  bool target_only = false;
  /// Only with `connection_lost`: the destination closed the connection because of one of the
  /// messages in flight, and did not say which. The relay resends them one at a time.
  bool caused_by_a_message = false;
  /// The beginning of the destination's response to a failed attempt, if it gave one. These are
  /// arbitrary bytes that can quote the payload or a secret, so they must never be logged.
  std::string excerpt = {};
  /// Only with `confirmed`: how many of the message's followers are confirmed too, counted from the
  /// first. The others may have arrived or not, and are sent again.
  std::size_t followers = 0;

  [[nodiscard]] static Outcome confirmed();
  [[nodiscard]] static Outcome refused(std::string_view code, std::string_view detail);
  [[nodiscard]] static Outcome rejected(std::string_view code, std::string_view detail);
  [[nodiscard]] static Outcome unknown(std::string_view code, std::string_view detail);
  [[nodiscard]] static Outcome answered_unknown(std::string_view code, std::string_view detail);
  [[nodiscard]] static Outcome lost_connection(std::string_view detail);
  [[nodiscard]] static Outcome unavailable(std::string_view code, std::string_view detail);
  [[nodiscard]] static Outcome throttled(milliseconds after, std::string_view detail);
  [[nodiscard]] static Outcome target_throttled(milliseconds after, std::string_view detail);
  [[nodiscard]] static Outcome gone(std::string_view detail);

  friend bool operator==(const Outcome&, const Outcome&) = default;
};

/// The outcome that a failed call of a publisher means for the messages it was given.
///
/// `retry` becomes `unavailable` (a call concerns the destination as a whole), `in_doubt` becomes
/// `unknown`, `reject` becomes `rejected`, `stop` becomes `unavailable`: configuration and
/// credentials are no fault of the message, so it waits until a person has acted.
[[nodiscard]] Outcome outcome_of(const Error& error);

}  // namespace postrider
