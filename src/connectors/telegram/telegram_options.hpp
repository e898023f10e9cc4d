#pragma once
#include <string>

#include <postrider/publisher/http.hpp>
#include <postrider/publisher/telegram.hpp>

namespace postrider::telegram {

/// How the Bot API server is connected to.
[[nodiscard]] HttpOptions http_options_of(const TelegramOptions& options);

/// What stands before a method's name in its URL. It holds the token.
[[nodiscard]] std::string methods_url(const TelegramOptions& options);

/// "telegram:123456": the bot's id is public, and stays when its token is replaced.
[[nodiscard]] std::string destination_name(const TelegramOptions& options);

}  // namespace postrider::telegram
