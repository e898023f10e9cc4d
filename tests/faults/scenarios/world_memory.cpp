#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {
namespace {

class MemoryDestination final : public DestinationHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    return testing::make_memory_publisher(journal_);
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& event : journal_->accepted())
      ids.push_back(event->id.value().to_string());
    return ids;
  }

 private:
  std::shared_ptr<testing::Journal> journal_ = std::make_shared<testing::Journal>();
};

}  // namespace

DestinationKind destination_kind() {
  return {"memory", [] { return std::make_unique<MemoryDestination>(); }};
}

}  // namespace postrider::scenarios
