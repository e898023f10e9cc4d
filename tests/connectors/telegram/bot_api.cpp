#include "connectors/telegram/bot_api.hpp"

#include <strings.h>

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using Json = nlohmann::json;

Reply json_reply(int status, const Json& body) {
  auto reply = Reply::of(status, "Content-Type", "application/json");
  reply.body = body.dump();
  return reply;
}

std::string parameter(const Json& parameters, const char* name) {
  if (!parameters.contains(name)) return {};
  const auto& value = parameters.at(name);
  return value.is_string() ? value.get<std::string>() : value.dump();
}

}  // namespace

Reply BotApi::error(int code, const std::string& description, const std::string& parameters) {
  Json body{{"ok", false}, {"error_code", code}, {"description", description}};
  if (!parameters.empty()) body["parameters"] = Json::parse(parameters);
  return json_reply(code, body);
}

Reply BotApi::migrated(const std::string& to) {
  return error(400, "Bad Request: group chat was upgraded to a supergroup chat",
               R"({"migrate_to_chat_id":)" + to + "}");
}

Reply BotApi::flood(std::int64_t seconds) {
  const auto wait = std::to_string(seconds);
  auto reply =
      error(429, "Too Many Requests: retry after " + wait, R"({"retry_after":)" + wait + "}");
  reply.headers.emplace_back("Retry-After", wait);
  return reply;
}

void BotApi::refuse_always(const std::string& chat, Reply reply) {
  const std::lock_guard lock(mutex_);
  refusals_[chat] = std::move(reply);
}

void BotApi::heal(const std::string& chat) {
  const std::lock_guard lock(mutex_);
  refusals_.erase(chat);
}

void BotApi::refuse_next(const std::string& chat, Reply reply) {
  const std::lock_guard lock(mutex_);
  scripts_[chat].push_back({std::move(reply), false});
}

void BotApi::deliver_next(const std::string& chat, Reply reply) {
  const std::lock_guard lock(mutex_);
  scripts_[chat].push_back({std::move(reply), true});
}

void BotApi::set_outage(std::optional<Reply> reply) {
  const std::lock_guard lock(mutex_);
  outage_ = std::move(reply);
}

void BotApi::enforce_limits() {
  const std::lock_guard lock(mutex_);
  limited_ = true;
}

std::vector<BotApi::Delivered> BotApi::delivered() {
  const std::lock_guard lock(mutex_);
  return delivered_;
}

std::vector<std::string> BotApi::texts(const std::string& chat) {
  std::vector<std::string> texts;
  for (const auto& message : delivered()) {
    if (message.chat == chat) texts.push_back(message.text);
  }
  return texts;
}

Reply BotApi::answer(const SeenRequest& request) {
  if (const std::lock_guard lock(mutex_); outage_) return *outage_;
  const auto prefix = std::string("POST /bot") + token + "/";
  if (!request.line.starts_with("POST /bot")) return error(404, "Not Found");
  if (!request.line.starts_with(prefix)) return error(401, "Unauthorized");
  const auto method = request.line.substr(prefix.size(), request.line.rfind(' ') - prefix.size());
  if (method == "getMe") return json_reply(200, {{"ok", true}, {"result", {{"id", 123456}}}});
  const bool photo = strcasecmp(method.c_str(), "sendPhoto") == 0;
  if (!photo && strcasecmp(method.c_str(), "sendMessage") != 0) return error(404, "Not Found");

  const bool is_json = request.header("Content-Type") == "application/json";
  const auto parameters = is_json ? Json::parse(request.body, nullptr, false) : Json();
  const Delivered message{parameter(parameters, "chat_id"),
                          parameter(parameters, photo ? "photo" : "text"), request.body,
                          clock_.steady()};
  if (message.chat.empty()) return error(400, "Bad Request: chat_id is empty");
  if (message.text.empty()) return error(400, "Bad Request: message text is empty");
  return send(message);
}

Reply BotApi::send(const Delivered& message) {
  const std::lock_guard lock(mutex_);
  if (auto& script = scripts_[message.chat]; !script.empty()) {
    const auto step = std::move(script.front());
    script.pop_front();
    if (step.delivers) delivered_.push_back(message);
    return step.reply;
  }
  if (refusals_.contains(message.chat)) return refusals_.at(message.chat);
  if (limited_ && exceeds_limits(message)) return flood(3);
  delivered_.push_back(message);
  const Json result{{"message_id", ++last_message_ids_[message.chat]}, {"text", message.text}};
  return json_reply(200, {{"ok", true}, {"result", result}});
}

// One a second per chat with a burst of three, twenty a minute per group, thirty a second in all.
bool BotApi::exceeds_limits(const Delivered& message) const {
  const auto within = [&](std::chrono::seconds window, bool any_chat) {
    const auto first =
        std::ranges::upper_bound(delivered_, message.at - window, {}, &Delivered::at);
    return std::count_if(first, delivered_.end(), [&](const Delivered& earlier) {
      return any_chat || earlier.chat == message.chat;
    });
  };
  return within(1s, true) >= 30 || within(1s, false) >= 3 || within(5s, false) >= 7 ||
         (message.chat.starts_with('-') && within(60s, false) >= 20);
}

}  // namespace postrider::testing
