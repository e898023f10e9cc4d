#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> telegram_keys() {
  const auto telegram = [](std::string name, std::string purpose) {
    return Head{"routes.telegram", std::move(name), std::move(purpose)};
  };
  constexpr auto longest = TelegramPace::longest.count();
  return {
      choice(telegram("pause_scope", "Who waits after an answer 429."),
             std::vector{PauseScope::bot, PauseScope::chat}, parse_pause_scope,
             MEMBER(route->telegram.pause_scope)),
      key(telegram("interval", "Between any two messages; 0s: no limit."), K::duration, 0, longest,
          MEMBER(route->telegram.pace.interval)),
      key(telegram("chat_interval", "Between two messages to one private chat, on average."),
          K::duration, 0, longest, MEMBER(route->telegram.pace.chat_interval)),
      key(telegram("chat_burst", "Messages that an idle private chat gets at once."), K::integer, 1,
          TelegramPace::most_burst, MEMBER(route->telegram.pace.chat_burst)),
      key(telegram("group_interval", "Between two messages to one group or channel."), K::duration,
          0, longest, MEMBER(route->telegram.pace.group_interval)),
      key(telegram("patience", "How long a message waits in memory for its turn."), K::duration, 0,
          longest, MEMBER(route->telegram.pace.patience)),
      key(telegram("dead_chat_errors", "Beginnings of errors 400 that mean a dead chat."), K::texts,
          1, 100, MEMBER(route->telegram.dead_chat_errors)),
      key(telegram("api_url", "Another one for a local Bot API server."), K::text, 1, 4096,
          MEMBER(route->telegram.api_url)),
      key(telegram("plain_http", "Allows an api_url with http://."), K::boolean, 0, 0,
          MEMBER(route->telegram.plain_http)),
      key(telegram("proxy", "http://host:port; the environment's is not used."), K::text, 1, 4096,
          MEMBER(route->telegram.proxy)),
      key(telegram("ca_file", "Trusted authorities; the system's when left out."), K::text, 1, 4096,
          MEMBER(route->telegram.ca_file)),
      key(telegram("connections", "Requests at once, each to another chat."), K::integer, 1,
          HttpOptions::most_connections, MEMBER(route->telegram.connections)),
      key(telegram("connect_timeout", "Limit for name, connection and TLS together."), K::duration,
          100 * ms, 10 * minute, MEMBER(route->telegram.connect_timeout)),
  };
}

}  // namespace postrider::config::builders
