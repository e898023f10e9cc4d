#pragma once
/// \file
/// What a relay does when the database does not take a settle.
///
///   an outage, such as a full disk   keep the results and offer them again; nothing is sent twice
///   a refused row                    read one event at a time, then slowly more; an event whose
///                                    result is refused on its own becomes a dead letter
///   anything else                    end the pass, and read single events until a settle works

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "core/relay/settle_draft.hpp"

namespace postrider::core {

class SettleTrouble {
 public:
  /// The failure code of the dead letters that this class asks for.
  static constexpr const char* refused_code = "result_refused";

  enum class Ruling : std::uint8_t {
    repeat,      ///< Offer the same settle again at once.
    begin_wait,  ///< Offer it again at `retry_at`, and tell the operator.
    wait,        ///< The same, but the operator knows already.
    give_up      ///< Forget it. What it held is read and sent again.
  };

  void on_begin() noexcept;
  /// `may_wait` is false if the pass has to end soon.
  [[nodiscard]] Ruling on_failure(const SettleDraft& settle, const Error& error, bool may_wait,
                                  Instant now);
  /// The database has answered a settle. Returns whether that ends a wait.
  bool on_answer() noexcept;
  /// Results were committed. `backlog` tells whether more events or deliveries wait to be read.
  void on_committed(bool backlog) noexcept;
  /// The relay has no partition left, so others settle now.
  void on_standing_by() noexcept;

  /// Is set from the first wait until the settle is answered or given up.
  [[nodiscard]] std::optional<Instant> retry_at() const noexcept { return retry_at_; }
  /// Tells whether the last settle was given up.
  [[nodiscard]] bool given_up() const noexcept { return given_up_; }
  /// Tells whether a refused row is being looked for.
  [[nodiscard]] bool searching() const noexcept { return searching_; }
  /// The maximum number of events that may be read at once.
  [[nodiscard]] std::size_t limit() const noexcept { return limit_; }

  [[nodiscard]] bool blames(Seq event) const noexcept { return event_ == event; }
  [[nodiscard]] bool blames(const DeliveryId& row) const noexcept { return row_ == row; }
  /// Why the blamed event or delivery is a dead letter.
  [[nodiscard]] const std::string& reason() const noexcept { return reason_; }

 private:
  static constexpr std::size_t no_limit = std::numeric_limits<std::size_t>::max();

  void blame_if_alone(const SettleDraft& settle, const Error& error);

  unsigned failures_ = 0;
  std::optional<Instant> retry_at_;
  bool given_up_ = false;
  bool searching_ = false;
  std::size_t limit_ = no_limit;
  std::optional<Seq> event_;
  std::optional<DeliveryId> row_;
  std::string reason_;
};

}  // namespace postrider::core
