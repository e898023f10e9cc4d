// Declares Telegram to the program.

#include <postrider/publisher/http.hpp>
#include <postrider/publisher/telegram.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_telegram_keys(KeyBinder& keys, TelegramOptions& telegram) {
  auto& pace = telegram.pace;
  constexpr auto longest = TelegramPace::longest;
  keys.table("telegram");
  keys.choice("pause_scope", telegram.pause_scope, {PauseScope::bot, PauseScope::chat},
              "Whether a 429 response pauses the whole bot or only the affected chat.");
  keys.duration("interval", pace.interval, 0ms, longest,
                "The minimum time between any two messages of the bot. 0s means no limit.");
  keys.duration("chat_interval", pace.chat_interval, 0ms, longest,
                "The minimum average time between two messages to one private chat.");
  keys.integer("chat_burst", pace.chat_burst, 1, TelegramPace::most_burst,
               "The number of messages that an idle private chat may receive without a pause.");
  keys.duration("group_interval", pace.group_interval, 0ms, longest,
                "The minimum time between two messages to one group or channel.");
  keys.duration("patience", pace.patience, 0ms, longest,
                "How long a rate-limited message may wait in memory. A message that has to wait "
                "longer is rescheduled in the database.");
  keys.list("dead_chat_errors", telegram.dead_chat_errors, 100,
            "A 400 response whose description starts with one of these strings means that the chat "
            "no longer exists.");
  keys.boolean("drop_if_blocked", telegram.drop_if_blocked,
               "Whether to drop the messages of a chat that has blocked or removed the bot, or was "
               "deleted. They then count as delivered, and do not become dead letters.");
  keys.text("api_url", telegram.api_url, 4096,
            "The URL of the Bot API. Change it to use a local Bot API server.");
  keys.boolean("plain_http", telegram.plain_http,
               "Whether api_url may be an unencrypted http:// URL.");
  keys.text("proxy", telegram.proxy, 4096,
            "An HTTP proxy, as http://host:port. Proxy variables in the environment are ignored.");
  keys.ca_file(telegram.ca_file);
  keys.integer("connections", telegram.connections, 1, HttpOptions::most_connections,
               "The maximum number of concurrent requests. Each goes to a different chat.");
  keys.duration("connect_timeout", telegram.connect_timeout, 100ms, 10min,
                "The timeout for the DNS lookup, the connection and the TLS handshake together.");
}

#if POSTRIDER_BUILT_TELEGRAM
Result<Destination> telegram_destination(const std::string& url, const DestinationOptions& given) {
  auto telegram = read_keys(bind_telegram_keys, given.values);
  telegram.token = url.substr(url.find(':') + 1);
  telegram.rate_group = given.rate_group;
  if (const auto faults = validate(telegram); !faults.empty()) {
    return invalid_options(redacted(url), faults);
  }
  return Destination{redacted(url), false, [telegram, targets = given.target_store] {
                       return make_telegram_publisher(telegram, targets()).value();
                     }};
}
#endif

}  // namespace

Declaration declare_telegram() {
  Declaration telegram;
  telegram.build_option = "POSTRIDER_WITH_HTTP";
  telegram.keys = describe_keys(bind_telegram_keys);
  telegram.route_defaults = telegram_route();
  telegram.destination.schemes = {{"telegram", "telegram:TOKEN"}};
#if POSTRIDER_BUILT_TELEGRAM
  telegram.destination.make = telegram_destination;
#endif
  return telegram;
}

}  // namespace postrider::registry
