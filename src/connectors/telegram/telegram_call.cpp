#include "connectors/telegram/telegram_call.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/publisher/telegram.hpp>

#include "base/http_fields.hpp"
#include "base/utf8.hpp"
#include "connectors/common/message_limits.hpp"
#include "connectors/telegram/telegram_markup.hpp"

namespace postrider {
namespace telegram {
namespace {

using Json = nlohmann::json;

constexpr std::ptrdiff_t most_text_characters = 4096;
constexpr std::size_t most_username_bytes = 32;
/// Parsing iterates, but writing a redirected call recurses. A keyboard has five levels.
constexpr int most_depth = 32;

// A closed list: whoever writes events must not be able to call setWebhook or logOut, and the 404
// of a misspelt method would look like a bad token and pause the route.
constexpr auto methods = std::to_array<std::string_view>({"sendMessage",
                                                          "sendPhoto",
                                                          "sendAudio",
                                                          "sendDocument",
                                                          "sendVideo",
                                                          "sendAnimation",
                                                          "sendVoice",
                                                          "sendVideoNote",
                                                          "sendMediaGroup",
                                                          "sendLocation",
                                                          "sendVenue",
                                                          "sendContact",
                                                          "sendPoll",
                                                          "sendDice",
                                                          "sendSticker",
                                                          "sendInvoice",
                                                          "editMessageText",
                                                          "editMessageCaption",
                                                          "editMessageReplyMarkup",
                                                          "deleteMessage",
                                                          "pinChatMessage"});

Error invalid(std::string message, ErrorCode code = ErrorCode::invalid_argument) {
  return {code, Disposition::reject, std::move(message), "telegram", ""};
}

bool is_deeper_than(const Json& value, int levels) {
  if (!value.is_structured()) return false;
  return levels == 0 || std::any_of(value.begin(), value.end(), [&](const Json& inner) {
           return is_deeper_than(inner, levels - 1);
         });
}

bool is_username(std::string_view name) {
  return !name.empty() && name.size() <= most_username_bytes &&
         std::ranges::all_of(name,
                             [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

Result<std::string> chat_named(std::string_view text) {
  if (text.starts_with('@') && is_username(text.substr(1))) return lower_case(text);
  std::int64_t id = 0;
  const auto* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, id);
  if (read.ec == std::errc() && read.ptr == end) return std::to_string(id);
  return invalid("chat_id is missing or names no chat. Give an integer of 64 bits, or \"@name\".");
}

/// The Bot API reads every parameter as text.
std::string text_of(const Json& parameters, const char* name) {
  const auto found = parameters.find(name);
  if (found == parameters.end() || found->is_null()) return {};
  return found->is_string() ? found->get<std::string>() : found->dump();
}

Result<void> check_text(std::string_view text, std::string_view parse_mode) {
  if (first_invalid_utf8(text)) return invalid("text is not valid UTF-8. Convert it.");
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) {
    return invalid("text is missing or blank. Give a non-empty string.");
  }
  const auto mode = lower_case(parse_mode);
  if (mode == "html" || mode == "markdown" || mode == "markdownv2") return {};
  if (!mode.empty() && mode != "none") {
    return invalid("parse_mode is unknown. Give HTML, MarkdownV2 or Markdown.");
  }
  const auto begins_character = [](unsigned char byte) { return (byte & 0xC0U) != 0x80U; };
  const auto characters = std::ranges::count_if(text, begins_character);
  if (characters <= most_text_characters) return {};
  return invalid(fmt::format("text has {} characters, and Telegram accepts at most {}. Split it.",
                             characters, most_text_characters),
                 ErrorCode::limit_exceeded);
}

// Only when a message is built: one that is stored already gets Telegram's own verdict.
Result<void> check_markup(std::string_view text, std::string_view parse_mode) {
  const auto mode = lower_case(parse_mode);
  if (mode != "html" && mode != "markdownv2") return {};
  const auto plain = strip_markup(text, mode);
  if (!plain) return plain.error();
  return check_text(*plain, "");
}

Result<std::string> method_of(const Event& event) {
  const auto header = event.headers.find(telegram_method_header);
  if (header == event.headers.end()) return std::string("sendMessage");
  if (std::ranges::find(methods, header->second) != methods.end()) return header->second;
  return invalid("telegram-method is not supported. Give a method such as sendPhoto.");
}

}  // namespace

Result<Call> call_of(const std::shared_ptr<const Event>& event) {
  const auto fits =
      publisher::check_bytes("The payload", event->payload.size(), most_payload_bytes);
  if (!fits) return fits.error();
  const auto method = method_of(*event);
  if (!method) return method.error();
  const auto parameters = Json::parse(event->payload, nullptr, false);
  if (!parameters.is_object() || is_deeper_than(parameters, most_depth)) {
    return invalid(
        fmt::format("The payload is not a JSON object of at most {} levels. Give the method's "
                    "parameters, such as chat_id and text.",
                    most_depth));
  }
  const auto chat = chat_named(text_of(parameters, "chat_id"));
  if (!chat) return chat.error();
  if (*method == "sendMessage") {
    const auto sound = check_text(text_of(parameters, "text"), text_of(parameters, "parse_mode"));
    if (!sound) return sound.error();
  }
  return Call{*method, *chat, {event, &event->payload}};
}

Call redirected(const Call& call, const std::string& chat) {
  auto parameters = Json::parse(*call.body);
  parameters["chat_id"] = chat;
  return {call.method, chat, std::make_shared<const std::string>(parameters.dump())};
}

}  // namespace telegram

Result<NewEvent> telegram_event(const TelegramMessage& message) {
  const auto chat = telegram::chat_named(message.chat_id);
  if (!chat) return chat.error();
  auto sound = telegram::check_text(message.text, message.parse_mode);
  if (sound) sound = telegram::check_markup(message.text, message.parse_mode);
  if (!sound) return sound.error();
  nlohmann::json parameters{{"chat_id", *chat}, {"text", message.text}};
  if (!message.parse_mode.empty()) parameters["parse_mode"] = message.parse_mode;
  NewEvent event;
  event.type = "telegram.message";
  event.aggregate = Aggregate{"telegram_chat", *chat};
  event.payload = parameters.dump();
  return event;
}

}  // namespace postrider
