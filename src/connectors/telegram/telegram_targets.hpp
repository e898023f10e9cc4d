#pragma once
/// \file
/// What is known about a bot's chats. Nothing is cached: the store is asked before every batch, so
/// that a revived chat, and what another route or relay has learned, count at once.

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <postrider/publisher/telegram.hpp>
#include <postrider/target_store.hpp>

#include "connectors/common/rate_limiter.hpp"
#include "connectors/telegram/telegram_answer.hpp"

namespace postrider::telegram {

/// The target of a throttle that holds for the whole bot.
inline constexpr std::string_view all_chats = "*";

class Targets {
 public:
  Targets(const TelegramOptions& options, std::unique_ptr<TargetStore> store, const Clock& clock);

  /// The records of the bot and of `chats`, followed by those of the chats that these moved to.
  ///
  /// Errors: the store's, always with `retry`; also while a learned record cannot be saved.
  [[nodiscard]] Result<std::vector<TargetRecord>> look_up(const std::set<std::string>& chats);

  /// What an answer says about its chat or the bot, if anything. It is stored by the next `save`.
  [[nodiscard]] std::optional<TargetRecord> learn(const std::string& chat, const EventId& event,
                                                  const Verdict& verdict);
  /// Ends the record of a dead chat that has taken a message. The next `save` stores that.
  void forget(const std::string& chat);
  Result<void> save();

  /// How long it is until this publisher's turn among all that send for the bot; zero: now. Books a
  /// turn unless it holds one. Errors: as `look_up`.
  [[nodiscard]] Result<milliseconds> wait_for_turn();
  void use_turn() noexcept { turn_.reset(); }

 private:
  struct Flood {
    std::string chat;
    Instant at{};
  };

  [[nodiscard]] bool pauses_the_bot(const std::string& chat, milliseconds wait);

  const std::string destination_;
  const PauseScope pause_scope_;
  const milliseconds interval_;
  const std::unique_ptr<TargetStore> store_;
  const Clock& clock_;
  publisher::RateLimiter limiter_;    ///< for publishers that share the bot, but not the database
  std::deque<TargetRecord> unsaved_;  ///< of one window: nothing new is sent while there are any
  std::optional<Flood> last_flood_;
  std::optional<Instant> turn_;  ///< one at most, so that senders alternate
  Instant bot_paused_until_{};   ///< by answers since the last look-up that found no pause
};

}  // namespace postrider::telegram
