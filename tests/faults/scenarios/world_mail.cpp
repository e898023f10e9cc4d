#include "connectors/mail/mail_harness.hpp"
#include "connectors/mail/smtp_server.hpp"
#include "faults/scenarios/world.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::scenarios {
namespace {

class MailDestination final : public DestinationHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    return one_at_a_time(server_->open_publisher());
  }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& mail : server_->received())
      ids.push_back(mail.event_id);
    return ids;
  }

 private:
  std::unique_ptr<testing::PublisherHarness> server_ = testing::make_mail_harness();
};

}  // namespace

DestinationKind destination_kind() {
  return {"mail", [] { return std::make_unique<MailDestination>(); },
          [] { return testing::need_server(testing::SmtpServer::program); }};
}

}  // namespace postrider::scenarios
