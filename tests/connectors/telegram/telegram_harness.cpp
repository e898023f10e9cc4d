#include "connectors/telegram/telegram_harness.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "conformance/packing_publisher.hpp"
#include "connectors/telegram/bot_api.hpp"
#include "stores/sqlite_database.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

std::string packed(const Event& event) {
  const nlohmann::json call{{"chat_id", 42},
                            {"text", event.id.value().to_string()},
                            {"type", event.type},
                            {"content_type", event.content_type},
                            {"payload", encode_base64(event.payload)}};
  return call.dump();
}

Received unpacked(const BotApi::Delivered& message) {
  const auto call = nlohmann::json::parse(message.body);
  return {message.text,
          call.value("type", ""),
          decode_base64(call.value("payload", "")).value(),
          call.value("content_type", ""),
          {}};
}

class TelegramHarness final : public PublisherHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    auto made = make_telegram_publisher(unpaced_options(proxy_.port()),
                                        make_sqlite_target_store(database_.options()));
    return std::make_unique<PackingPublisher>(std::move(made).value(), packed);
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

  SqliteDatabase database_;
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
