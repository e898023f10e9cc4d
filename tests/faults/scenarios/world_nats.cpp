#include <postrider/publisher/nats.hpp>

#include "faults/scenarios/world.hpp"
#include "support/servers/nats_server.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::scenarios {
namespace {

class NatsDestination final : public DestinationHarness {
 public:
  NatsDestination() { server().add_stream(stream_, R"(,"storage":"memory")"); }

  std::unique_ptr<Publisher> open_publisher() override {
    NatsOptions options;
    options.url = server().url();
    options.subject = stream_ + ".{type}";
    options.deduplicate = false;  // Scenarios count the copies that the relay sends.
    options.allow_loss = true;
    options.connect_timeout = std::chrono::minutes(1);
    return make_nats_publisher(options);
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& message : server().messages(stream_))
      ids.push_back(message.headers.at("postrider-id"));
    return ids;
  }

 private:
  static testing::NatsServer& server() {
    static testing::NatsServer shared;
    return shared;
  }

  const std::string stream_ = fresh_name();
};

}  // namespace

DestinationKind destination_kind() {
  return {"nats", [] { return std::make_unique<NatsDestination>(); },
          [] { return testing::need_server(testing::NatsServer::program); }};
}

}  // namespace postrider::scenarios
