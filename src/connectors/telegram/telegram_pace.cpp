#include "connectors/telegram/telegram_pace.hpp"

#include <algorithm>

namespace postrider::telegram {
namespace {

constexpr std::chrono::minutes sweep_interval{1};

// Users have positive ids, and a bot cannot address them by name.
bool is_group(const std::string& chat) {
  return chat.starts_with('-') || chat.starts_with('@');
}

}  // namespace

milliseconds Pacer::interval_of(const std::string& chat) const {
  return is_group(chat) ? pace_.group_interval : pace_.chat_interval;
}

milliseconds Pacer::wait(const std::string& chat, std::size_t ahead, Instant now) const {
  const auto known = chats_.find(chat);
  const auto full_at = known == chats_.end() ? now : std::max(known->second.full_at, now);
  const auto burst = static_cast<std::int64_t>(is_group(chat) ? 1 : pace_.chat_burst);
  const Instant turn = full_at + (static_cast<std::int64_t>(ahead) + 1 - burst) * interval_of(chat);
  return std::chrono::ceil<milliseconds>(std::max({now, turn, bot_.full_at}) - now);
}

void Pacer::on_sent(const std::string& chat, Instant now) {
  forget_idle_chats(now);
  bot_.full_at = now + pace_.interval;
  auto& bucket = chats_[chat];
  bucket.full_at = std::max(bucket.full_at, now) + interval_of(chat);
}

milliseconds Pacer::put_off(const std::string& chat, std::size_t ahead, Instant now) {
  bot_.last_turn = std::max(bot_.last_turn, now) + pace_.interval;
  auto& turn = chats_[chat].last_turn;
  turn = std::max({turn + interval_of(chat), now + wait(chat, ahead, now), bot_.last_turn});
  return std::chrono::ceil<milliseconds>(turn - now);
}

void Pacer::forget_idle_chats(Instant now) {
  if (now < sweep_at_) return;
  sweep_at_ = now + sweep_interval;
  std::erase_if(chats_, [&](const auto& chat) {
    return std::max(chat.second.full_at, chat.second.last_turn) <= now;
  });
}

}  // namespace postrider::telegram
