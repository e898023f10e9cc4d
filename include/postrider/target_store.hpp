#pragma once
/// \file
/// What a destination has said about its targets: `TargetStore`.
///
/// A *target* is one recipient of a destination that has many, such as a chat of a Telegram bot.
/// Only targets that cannot simply be sent to have a record.
///
/// One call is one transaction; calls block until their deadline at most.
/// Time: an empty `now` (production) means the database's own clock.
/// Thread safety: one thread at a time per object; several objects on one database are fine.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/operations.hpp>
#include <postrider/result.hpp>

namespace postrider {

enum class TargetState : std::uint8_t {
  dead,       ///< takes nothing until it is revived; time does not heal it
  moved,      ///< its messages go to `moved_to`
  throttled,  ///< takes nothing for `remaining`; then the record counts as absent
};

[[nodiscard]] std::string_view to_string(TargetState state) noexcept;
[[nodiscard]] std::optional<TargetState> parse_target_state(std::string_view text) noexcept;

/// Texts are UTF-8 of at most 255 bytes.
struct TargetRecord {
  std::string destination;  ///< without secrets: "telegram:123456"
  std::string target;
  TargetState state = TargetState::dead;
  std::string reason = {};    ///< safe reason code: "blocked"
  std::string event_id = {};  ///< of the message that was answered so
  std::string moved_to = {};  ///< set exactly when `moved`
  milliseconds remaining{0};  ///< only when `throttled`
  Timestamp since = {};       ///< set by the store

  friend bool operator==(const TargetRecord&, const TargetRecord&) = default;
};

class TargetStore {
 public:
  /// Use a factory of postrider/store/, such as `make_sqlite_target_store`.
  explicit TargetStore(std::shared_ptr<store::Connection> connection)
      : connection_(std::move(connection)) {}

  /// The records of those of `targets` that have one, in no particular order.
  ///
  /// Requires: no target is named twice. Cost: one lookup by primary key each.
  Result<std::vector<TargetRecord>> find(const std::string& destination,
                                         std::span<const std::string> targets,
                                         std::optional<Timestamp> now, Deadline deadline);

  /// Stores `record` in place of the one that its target has.
  Result<void> put(const TargetRecord& record, std::optional<Timestamp> now, Deadline deadline);

  /// The newest `limit` records of all destinations, newest first. Cost: reads all of them.
  Result<std::vector<TargetRecord>> list(std::size_t limit, std::optional<Timestamp> now,
                                         Deadline deadline);

  /// Deletes a target's record, with a line in the audit; false when it has none. Call it when a
  /// user who had blocked the bot writes to it again. Dead letters stay as they are.
  Result<bool> revive(const std::string& destination, const std::string& target,
                      const Operator& who, std::optional<Timestamp> now, Deadline deadline);

  /// Books the next turn of a pace that processes share, and returns how long it is until that turn
  /// begins: at the end of the last one booked, or now. Turns never overlap. Until the last one is
  /// over, `target` counts as throttled, with the reason "paced".
  ///
  /// Requires: `length` is positive; `target` is never given to `put`. Cost: one row is written.
  Result<milliseconds> reserve(const std::string& destination, const std::string& target,
                               milliseconds length, std::optional<Timestamp> now,
                               Deadline deadline);

 private:
  std::shared_ptr<store::Connection> connection_;
};

}  // namespace postrider
