// examples/python/mail, from an order's transaction to the mail server.

#include <filesystem>

#include <gmock/gmock.h>

#include "connectors/mail/smtp_server.hpp"
#include "support/program.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

TEST(MailExample, An_order_is_confirmed_by_mail_and_a_wrong_address_is_a_dead_letter) {
  if (!need_server(SmtpServer::program)) return;
  const std::string example = POSTRIDER_TEST_SOURCE_DIR "/examples/python/mail/";
  const SmtpServer server;
  Workshop shop;
  std::filesystem::copy(example + "postrider.toml", shop.path("postrider.toml"));
  shop.variables["SMTP_URL"] = server.url();
  const auto order = [&](const std::string& address, const std::string& quantity) {
    return shop
        .run_program({POSTRIDER_TEST_PYTHON, example + "place_order.py", "Zoë", address, quantity})
        .code;
  };
  ASSERT_EQ(shop.run({"migrate"}).code, 0);
  ASSERT_EQ(order("rcpt-550@customer.example", "1"), 0);
  ASSERT_EQ(order("zoe@customer.example", "2"), 0);
  ASSERT_NE(order("zoe@customer.example", "0"), 0) << "an order that is rolled back";

  const auto relay = shop.run({"relay"});

  const auto mails = server.mails();
  ASSERT_THAT(mails, SizeIs(1)) << relay.out << relay.err;
  EXPECT_EQ(mails[0].at("subject"), "Order 2 is confirmed");
  EXPECT_EQ(mails[0].at("addresses").at("To").at(0).at(0), "Zoë");
  EXPECT_THAT(shop.run({"dead", "list"}).out, AllOf(HasSubstr("smtp_550"), Not(HasSubstr("@"))));
}

}  // namespace
}  // namespace postrider::testing
