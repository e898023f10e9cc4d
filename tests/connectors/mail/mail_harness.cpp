#include "connectors/mail/mail_harness.hpp"

#include <postrider/publisher/mail.hpp>

#include "base/base64.hpp"
#include "conformance/packing_publisher.hpp"
#include "connectors/mail/smtp_server.hpp"
#include "support/servers/chaos_proxy.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::testing {
namespace {

std::string mail_of(const Event& event) {
  const nlohmann::json text{event.type, event.content_type, encode_base64(event.payload)};
  const nlohmann::json mail{{"to", "ann@customer.example"},
                            {"subject", event.id.value().to_string()},
                            {"text", text.dump()}};
  return mail.dump();
}

class MailHarness final : public PublisherHarness {
 public:
  std::unique_ptr<Publisher> open_publisher() override {
    MailOptions options;
    options.url = "smtp://127.0.0.1:" + std::to_string(proxy_.port());
    options.from = "shop@shop.example";
    return std::make_unique<PackingPublisher>(make_mail_publisher(options), mail_of);
  }
  std::vector<Received> received() override {
    std::vector<Received> all;
    for (const auto& mail : server_.mails()) {
      const auto text =
          nlohmann::json::parse(mail.at("text").get<std::string>()).get<std::vector<std::string>>();
      all.push_back({mail.at("subject").get<std::string>(),
                     text.at(0),
                     decode_base64(text.at(2)).value(),
                     text.at(1),
                     {}});
    }
    return all;
  }
  bool take_down() override {
    proxy_.tell("leave");
    proxy_.tell("both reset");
    return true;
  }
  bool bring_up() override {
    proxy_.tell("return");
    return true;
  }
  // Silence at an earlier command would be an outage, because the mail is surely not sent then.
  bool freeze() override {
    server_.set_frozen(true);
    return true;
  }
  bool thaw() override {
    server_.set_frozen(false);
    return true;
  }

 private:
  SmtpServer server_{std::vector<std::string>{"brief=1"}};
  ChaosProxy proxy_{server_.port()};
};

}  // namespace

std::unique_ptr<PublisherHarness> make_mail_harness() {
  return need_server(SmtpServer::program) ? std::make_unique<MailHarness>() : nullptr;
}

}  // namespace postrider::testing
