#pragma once
/// \file
/// A Telegram bot as destination. An event's payload is the JSON object of parameters of one call
/// of the Bot API: `{"chat_id": 42, "text": "Order confirmed"}`. See docs/integrations/telegram.md.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>
#include <postrider/publisher.hpp>
#include <postrider/route.hpp>

namespace postrider {

class TargetStore;

/// The header of an event that names its method; `sendMessage` when it is absent.
inline constexpr std::string_view telegram_method_header = "telegram-method";

/// Who waits after an answer 429.
enum class PauseScope : std::uint8_t {
  bot,   ///< every chat: Telegram does not say which limit was hit, and bans who goes on
  chat,  ///< that chat, unless the wait is over 30 s or another chat was refused within 10 s
};

[[nodiscard]] constexpr std::string_view to_string(PauseScope scope) noexcept {
  return scope == PauseScope::bot ? "bot" : "chat";
}

/// How fast messages are sent. An interval of zero is no limit. The defaults keep within the
/// guidance of Telegram's FAQ: 30 a second in all, 1 a second per chat, 20 a minute per group.
struct TelegramPace {
  static constexpr milliseconds longest = std::chrono::minutes(10);  ///< of each duration
  static constexpr std::size_t most_burst = 100;

  milliseconds interval{40};           ///< between any two of the bot, by all routes and relays
  milliseconds chat_interval{1'000};   ///< on average, between two to one private chat
  std::size_t chat_burst = 3;          ///< what an idle private chat gets at once; from 1
  milliseconds group_interval{3'000};  ///< between two to one group or channel
  /// How long a message waits in memory for its turn. One whose turn is later becomes a delivery
  /// row, so that a busy chat does not fill the window.
  milliseconds patience{5'000};
};

struct TelegramOptions {
  std::string token;  ///< "123456:ABC…"; in no message, outcome or record
  /// Another one for a local Bot API server. It is trusted with the token, so it may be private.
  std::string api_url = "https://api.telegram.org";
  bool plain_http = false;  ///< allows an `api_url` with http://
  std::string proxy;        ///< http://host:port; empty: none, whatever the environment says
  std::string ca_file;      ///< trusted authorities, in PEM; empty: the system's
  /// The window: requests at once, each to another chat. 1 to 256. More hides latency, and is more
  /// duplicates after a crash.
  std::size_t connections = 32;
  milliseconds connect_timeout{5'000};  ///< 1 ms to 10 min
  PauseScope pause_scope = PauseScope::bot;
  TelegramPace pace;
  /// Beginnings of those descriptions of an error 400 that mean a dead chat and not a bad message;
  /// the API has no code for the difference. Case does not matter.
  std::vector<std::string> dead_chat_errors = {"bad request: chat not found",
                                               "bad request: private chat not found"};
  /// Unless it is empty, the publishers of a process with this group and bot share `pace.interval`,
  /// even if their `TargetStore`s are in different databases.
  std::string rate_group = {};
  /// Confirms a message without delivering it if its chat has blocked or removed the bot, or was
  /// deleted. A chat that is not found still fails, because a wrong id or bot causes that too.
  bool drop_if_blocked = false;
};

/// Every fault of `options` at once, one sentence each.
[[nodiscard]] std::vector<std::string> validate(const TelegramOptions& options);

/// Nothing is connected before the first submit.
///
/// Ownership: takes `targets`, where it keeps dead, moved and throttled chats under the destination
///   "telegram:BOT_ID"; borrows `clock`.
/// Blocking: `submit` and `poll` also wait for `targets`, 5 s at most.
/// Errors: `config_invalid` with all that `validate` finds.
[[nodiscard]] Result<std::unique_ptr<Publisher>> make_telegram_publisher(
    TelegramOptions options, std::unique_ptr<TargetStore> targets,
    const Clock& clock = system_clock());

/// A route with the defaults that suit Telegram; its name and events are the caller's to set.
[[nodiscard]] inline Route telegram_route() {
  Route route;
  route.destination = "telegram:";
  route.timeout = std::chrono::minutes(2);  // answers can take 100 s; giving up makes duplicates
  route.on_unknown = OnUnknown::retry_once;
  route.on_failed = OnFailed::skip;  // a dead chat or a bad text holds up nothing
  return route;
}

struct TelegramMessage {
  std::string chat_id;          ///< "42", "-1001234567890" or "@channel"
  std::string text;             ///< UTF-8; 1 to 4096 characters without its markup
  std::string parse_mode = {};  ///< empty, "HTML", "MarkdownV2" or "Markdown"
};

/// An event of the type "telegram.message". Its aggregate is the chat, which keeps its order.
///
/// Errors: `invalid_argument` or `limit_exceeded` for what Telegram would surely refuse, such as
///   an open tag or an unescaped character. Names of tags, and links, are left to Telegram.
[[nodiscard]] Result<NewEvent> telegram_event(const TelegramMessage& message);

}  // namespace postrider
