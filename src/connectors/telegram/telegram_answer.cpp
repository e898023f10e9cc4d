#include "connectors/telegram/telegram_answer.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/http_fields.hpp"

namespace postrider::telegram {
namespace {

using Json = nlohmann::json;
using std::chrono::seconds;

/// What the Bot API server itself says when it drops a query.
constexpr seconds usual_pause{5};

/// Our word for a part of a description. It does not decide whether a chat is dead.
struct Label {
  std::string_view part;
  std::string_view word;
};
constexpr auto labels = std::to_array<Label>({
    {"can't parse", "bad_markup"},
    {"too long", "too_long"},
    {"rights", "no_rights"},
    {"blocked", "blocked"},
    {"deactivated", "deactivated"},
    {"kicked", "kicked"},
    {"not a member", "not_a_member"},
    {"was deleted", "deleted"},
    {"not found", "not_found"},
});

std::string_view label_of(std::string_view description, std::string_view otherwise) {
  for (const auto& [part, word] : labels) {
    if (description.find(part) != std::string_view::npos) return word;
  }
  return otherwise;
}

/// Null when it is absent, or `object` is none.
const Json& member(const Json& object, const char* name) {
  static const Json absent;
  const auto found = object.find(name);
  return found == object.end() ? absent : *found;
}

std::int64_t integer_or(const Json& value, std::int64_t otherwise) {
  return value.is_number_integer() ? value.get<std::int64_t>() : otherwise;
}

milliseconds pause_of(const Json& answer, std::optional<milliseconds> header_pause) {
  const seconds asked(integer_or(member(member(answer, "parameters"), "retry_after"), 0));
  if (asked > seconds(0)) return std::min(asked, std::chrono::floor<seconds>(longest_pause));
  return header_pause > milliseconds(0) ? *header_pause : milliseconds(usual_pause);
}

/// Some flood waits come as a 400 with the wait in the description. Only the Bot API's two exact
/// forms count, because other descriptions quote the message.
std::optional<milliseconds> pause_in(std::string_view description) {
  const auto skip = [&](std::string_view start) {
    const bool there = description.starts_with(start);
    if (there) description.remove_prefix(start.size());
    return there;
  };
  skip("bad request: ");
  if (skip("failed to send message #")) {
    skip(description.substr(0, description.find(' ')));
    skip(" with the error message \"");
  }
  if (!skip("too many requests: retry after ")) return std::nullopt;
  std::int32_t asked = 0;
  std::from_chars(description.data(), description.data() + description.size(), asked);
  return std::min<milliseconds>(asked > 0 ? seconds(asked) : usual_pause, longest_pause);
}

Outcome bot_refused(std::int64_t code) {
  return Outcome::unavailable(
      "bot_refused", fmt::format("Telegram answered {}. Check the bot's token and api_url.", code));
}

/// Of a 4xx that is about the chat or the message.
Verdict judge_refusal(std::int64_t code, const Json& answer,
                      std::span<const std::string> dead_chat_errors) {
  const auto moved_to = integer_or(member(member(answer, "parameters"), "migrate_to_chat_id"), 0);
  if (moved_to != 0) {
    return {Outcome::rejected("chat_moved", "The chat has moved twice. Use its newest id."),
            {},
            std::to_string(moved_to)};
  }
  const auto& said = member(answer, "description");
  const auto description = said.is_string() ? lower_case(said.get<std::string>()) : std::string();
  if (const auto pause = pause_in(description)) return {flood_wait(*pause)};
  if (description == "logged out") return {bot_refused(code)};  // It moves to a local server.
  if (description == "bad request: peer_flood" ||
      description == "bad request: frozen_method_invalid") {
    return {Outcome::unavailable("bot_refused",
                                 "Telegram has limited or frozen the bot. Wait, or ask Telegram's "
                                 "support to lift the restriction.")};
  }
  const auto begins = [&](const std::string& text) {
    return description.starts_with(lower_case(text));
  };
  if (code == 403 || (code == 400 && std::ranges::any_of(dead_chat_errors, begins))) {
    const auto reason = label_of(description, "forbidden");
    return {dead_chat(reason), std::string(reason)};
  }
  const auto detail = fmt::format(
      "Telegram answered {}. Check the message and the bot's permissions in the chat.", code);
  if (code == 400 || code == 413)
    return {Outcome::rejected(label_of(description, "bad_message"), detail)};
  return {Outcome::refused(fmt::format("telegram_{}", code), detail)};
}

}  // namespace

Verdict judge_answer(int status, std::string_view body, std::optional<milliseconds> header_pause,
                     std::span<const std::string> dead_chat_errors) {
  const auto answer = Json::parse(body, nullptr, false);
  const auto& ok = member(answer, "ok");
  if (ok.is_boolean() && ok.get<bool>()) return {Outcome::confirmed()};
  const auto code = integer_or(member(answer, "error_code"), status);
  if (code == 429) return {flood_wait(pause_of(answer, header_pause))};
  if (code == 401 || code == 404 || code == 409 || code == 421) return {bot_refused(code)};
  // Telegram's gateway answers so while no Bot API server takes requests. After a 500 or a 504 a
  // server had the request, and the message may have been sent.
  if (code == 502 || code == 503) return {server_down(code)};
  // Only the Bot API itself can declare a chat dead; the 403 page of a gateway cannot.
  if (ok.is_boolean() && code >= 400 && code < 500)
    return judge_refusal(code, answer, dead_chat_errors);
  return {Outcome::answered_unknown(
      ok.is_boolean() ? "server_error" : "bad_answer",
      fmt::format("Telegram answered {} without a result. See whether the chat has the message.",
                  code))};
}

bool begins_as_success(std::string_view body) {
  constexpr std::size_t enough_bytes = 64;
  std::string start(body.substr(0, enough_bytes));
  std::erase_if(start, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
  return start.starts_with(R"({"ok":true,)");
}

Outcome server_down(std::int64_t status) {
  return Outcome::unavailable(
      "server_error",
      fmt::format("Telegram answered {}. The route resumes when Telegram is back.", status));
}

Outcome dead_chat(std::string_view reason) {
  auto outcome = Outcome::gone(fmt::format(
      "The chat is dead ({}). When it is back, run `postrider target revive`.", reason));
  outcome.code = "dead_target";
  return outcome;
}

Outcome flood_wait(milliseconds wait) {
  return Outcome::throttled(
      wait, fmt::format("Telegram asks to wait {} s. If this repeats, raise the route's intervals.",
                        std::chrono::ceil<seconds>(wait).count()));
}

}  // namespace postrider::telegram
