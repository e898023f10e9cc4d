#include "telegram/telegram_harness.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include <postrider/testing/memory_store.hpp>

#include "base/base64.hpp"
#include "servers/chaos_proxy.hpp"
#include "telegram/bot_api.hpp"

namespace postrider::testing {
namespace {

std::shared_ptr<const Event> packed(Event event) {
  const nlohmann::json call{{"chat_id", 42},
                            {"text", event.id.value().to_string()},
                            {"type", event.type},
                            {"content_type", event.content_type},
                            {"payload", encode_base64(event.payload)}};
  event.payload = call.dump();
  return std::make_shared<const Event>(std::move(event));
}

Received unpacked(const BotApi::Delivered& message) {
  const auto call = nlohmann::json::parse(message.body);
  return {message.text,
          call.value("type", ""),
          decode_base64(call.value("payload", "")).value(),
          call.value("content_type", ""),
          {}};
}

class PackingPublisher final : public Publisher {
 public:
  explicit PackingPublisher(std::unique_ptr<Publisher> inner) : inner_(std::move(inner)) {}

  PublisherTraits traits() const override { return inner_->traits(); }
  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    std::vector<Message> calls(messages.begin(), messages.end());
    for (auto& call : calls)
      call.event = packed(*call.event);
    return inner_->submit(calls, deadline);
  }
  std::vector<MessageOutcome> poll(Deadline deadline) override { return inner_->poll(deadline); }
  void wake() noexcept override { inner_->wake(); }
  std::vector<MessageOutcome> close(Deadline deadline) override { return inner_->close(deadline); }

 private:
  std::unique_ptr<Publisher> inner_;
};

class TelegramHarness final : public PublisherHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    auto made = make_telegram_publisher(unpaced_options(proxy_.port()),
                                        make_memory_target_store(database_));
    return std::make_unique<PackingPublisher>(std::move(made).value());
  }
  std::vector<Received> received() override {
    std::vector<Received> all;
    for (const auto& message : api_.delivered())
      all.push_back(unpacked(message));
    return all;
  }
  bool take_down() override { return tell("leave") && tell("both reset"); }
  bool bring_up() override { return tell("return"); }
  bool freeze() override { return tell("down hold"); }
  bool thaw() override { return tell("down release"); }

 private:
  bool tell(const std::string& command) {
    proxy_.tell(command);
    return true;
  }

  std::shared_ptr<MemoryDatabase> database_ = make_memory_database();
  BotApi api_;
  ChaosProxy proxy_{api_.endpoint().port()};
};

}  // namespace

TelegramOptions unpaced_options(int port) {
  TelegramOptions options;
  options.token = BotApi::token;
  options.api_url = "http://127.0.0.1:" + std::to_string(port);
  options.plain_http = true;
  options.connect_timeout = std::chrono::minutes(1);
  options.pace.interval = options.pace.chat_interval = options.pace.group_interval = {};
  options.pace.patience = TelegramPace::longest;
  return options;
}

std::unique_ptr<PublisherHarness> make_telegram_harness() {
  return std::make_unique<TelegramHarness>();
}

}  // namespace postrider::testing
