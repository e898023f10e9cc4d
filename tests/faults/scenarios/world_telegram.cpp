#include "connectors/telegram/telegram_harness.hpp"
#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {
namespace {

class TelegramDestination final : public DestinationHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override { return bot_->open_publisher(); }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& message : bot_->received())
      ids.push_back(message.event_id);
    return ids;
  }

 private:
  std::unique_ptr<testing::PublisherHarness> bot_ = testing::make_telegram_harness();
};

}  // namespace

DestinationKind destination_kind() {
  return {"telegram", [] { return std::make_unique<TelegramDestination>(); }};
}

}  // namespace postrider::scenarios
