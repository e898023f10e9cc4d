#pragma once
/// \file
/// When a message may leave: one token bucket for the bot and one per chat, each kept as the time
/// at which it is full again (the generic cell rate algorithm). No clock is read here.

#include <cstddef>
#include <map>
#include <string>

#include <postrider/publisher/telegram.hpp>

namespace postrider::telegram {

class Pacer {
 public:
  explicit Pacer(TelegramPace pace) : pace_(pace) {}

  /// Until a message to `chat` may leave that has `ahead` others of the chat before it; zero: now.
  [[nodiscard]] milliseconds wait(const std::string& chat, std::size_t ahead, Instant now) const;
  void on_sent(const std::string& chat, Instant now);
  /// When a message that is given back should return. Each gets a turn of its own: a backlog that
  /// returned all at once would be given back again and again.
  [[nodiscard]] milliseconds put_off(const std::string& chat, std::size_t ahead, Instant now);

  /// Chats in memory: those with a bucket that is not full or a turn to come, and a minute more.
  [[nodiscard]] std::size_t chats() const noexcept { return chats_.size(); }

 private:
  struct Bucket {
    Instant full_at{};
    Instant last_turn{};
  };

  [[nodiscard]] milliseconds interval_of(const std::string& chat) const;
  void forget_idle_chats(Instant now);

  TelegramPace pace_;
  Bucket bot_;
  std::map<std::string, Bucket> chats_;
  Instant sweep_at_{};
};

}  // namespace postrider::telegram
