#include "connectors/telegram/telegram_options.hpp"

#include <algorithm>
#include <cctype>

#include "values/range_check.hpp"

namespace postrider {
namespace {

// It becomes part of a URL, so nothing may be in it that has a meaning there.
bool is_token(std::string_view token) {
  constexpr std::size_t most_id_digits = 19;
  const auto colon = token.find_first_not_of("0123456789");
  if (colon == 0 || colon > most_id_digits || token[colon] != ':') return false;
  const auto secret = token.substr(colon + 1);
  return !secret.empty() && std::ranges::all_of(secret, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  });
}

void check_pace(std::vector<std::string>& faults, const TelegramPace& pace) {
  const auto check = [&](std::string_view name, milliseconds value) {
    check_duration(faults, name, value, milliseconds(0), TelegramPace::longest);
  };
  check("interval", pace.interval);
  check("chat_interval", pace.chat_interval);
  check("group_interval", pace.group_interval);
  check("patience", pace.patience);
  check_count(faults, "chat_burst", pace.chat_burst, 1, TelegramPace::most_burst);
}

}  // namespace

HttpOptions telegram::http_options_of(const TelegramOptions& options) {
  HttpOptions http;
  http.url = options.api_url;
  http.plain_http = options.plain_http;
  http.allow = {"::/0"};  // unlike a webhook's, this URL is never a stranger's choice
  http.proxy = options.proxy;
  http.ca_file = options.ca_file;
  http.connections = options.connections;
  http.connect_timeout = options.connect_timeout;
  return http;
}

std::string telegram::methods_url(const TelegramOptions& options) {
  return options.api_url + (options.api_url.ends_with('/') ? "bot" : "/bot") + options.token + "/";
}

std::string telegram::destination_name(const TelegramOptions& options) {
  return "telegram:" + options.token.substr(0, options.token.find(':'));
}

std::vector<std::string> validate(const TelegramOptions& options) {
  auto faults = validate(telegram::http_options_of(options));
  if (!is_token(options.token)) {
    faults.emplace_back("The token is not of the form ID:SECRET; copy it from @BotFather.");
  }
  if (options.api_url.find('?') != std::string::npos) {
    faults.emplace_back("api_url has a query; write https://host[:port][/path].");
  }
  if (std::ranges::count(options.dead_chat_errors, std::string()) > 0) {
    faults.emplace_back(
        "dead_chat_errors has an empty string, which matches every error; remove it.");
  }
  check_pace(faults, options.pace);
  return faults;
}

}  // namespace postrider
