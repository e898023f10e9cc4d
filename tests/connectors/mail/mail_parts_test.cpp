// What needs no server: payloads, options, and the page that describes them.

#include <gmock/gmock.h>

#include <postrider/publisher/mail.hpp>

#include "connectors/mail/mail_options.hpp"
#include "connectors/mail/mail_payload.hpp"

namespace postrider::mail {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

MailOptions options_for(std::string url) {
  MailOptions options;
  options.url = std::move(url);
  options.from = "Shop <shop@shop.example>";
  return options;
}

std::string fault_of(const std::string& payload) {
  const auto mail = parse_payload(payload);
  if (mail) return "accepted";
  EXPECT_EQ(mail.error().disposition, Disposition::reject);
  EXPECT_THAT(mail.error().message, Not(HasSubstr("c4n4ry")));
  return mail.error().message;
}

TEST(MailAddress, A_string_is_one_mailbox_and_never_a_list) {
  EXPECT_EQ(parse_mailbox(" o'neil+shop@a-b.example ").value().address, "o'neil+shop@a-b.example");
  EXPECT_EQ(parse_mailbox("Doe, Jane <j@x.example>").value().name, "Doe, Jane");
  EXPECT_EQ(parse_mailbox(R"("J \"D\" <a@b>" <j@x.example>)").value().name, R"(J "D" <a@b>)");
  for (const auto* text : {"", "ann", "@x", "a@", "a@b@c", "a..b@x", "a b@x", "a@x, b@x", "a@x;b@x",
                           "a@x, B <b@x>", "A <a@x>, B <b@x>", R"("A" <a@x>, "B" <b@x>)",
                           "a@x>\r\nRCPT TO:<b@x", "a@x\n", "<a@x> b", "=?utf-8?q?b?=@x"}) {
    EXPECT_FALSE(parse_mailbox(text)) << text;
  }
}

TEST(MailAddress, A_name_in_encoded_words_is_decoded) {
  const auto name_in = [](const std::string& name) {
    return parse_mailbox(name + " <j@x.example>").value().name;
  };
  EXPECT_EQ(name_in("=?utf-8?q?J=C3=BCrgen_100%?="), "Jürgen 100%");
  EXPECT_EQ(name_in("Dr. =?UTF-8?B?SsO8cg==?= =?UTF-8?Q?gen?= Roth"), "Dr. Jürgen Roth");
  for (const auto* plain : {"=?utf-8?q?=", "=?utf-8?q?=FF?=", "=?utf-8?b?*?=", "=?x?q?a?="})
    EXPECT_EQ(name_in(plain), plain);
  EXPECT_EQ(name_in(R"("=?utf-8?q?a?=")"), "=?utf-8?q?a?=");
}

TEST(MailPayload, A_fault_names_the_field_and_does_not_quote_it) {
  const std::string start = R"({"to":"a@x","subject":"c4n4ry","text":"c4n4ry",)";
  const auto attached = [&](const std::string& fields) {
    return start + R"("attachments":[{"filename":"c4n4ry",)" + fields + "}]}";
  };
  for (const auto& [payload, expected] : std::vector<std::pair<std::string, std::string>>{
           {"c4n4ry", "must be a JSON object"},
           {"[]", "must be a JSON object"},
           {start + R"("sender":"c4n4ry@x"})", "no other fields than to, cc"},
           {start + R"("from":"c4n4ry@x"})", "allowed_senders"},
           {start + R"("headers":{"c4n4ry":"1"}})", "allowed_headers"},
           {start + R"("cc":"a@x\uff1e.example"})", "Entry 1 of cc"},
           {R"({"to":[],"subject":"","text":""})", "to is missing"},
           {R"({"to":"a@x","text":""})", "subject is missing"},
           {R"({"to":"a@x","subject":"s"})", "text is missing"},
           {start + R"("html":7})", "html must be a string"},
           {start + R"("bcc":["b@x","c4n4ry"]})", "Entry 2 of bcc"},
           {start + R"("cc":{"name":"c4n4ry"}})", "Entry 1 of cc"},
           {start + R"("attachments":{}})", "JSON array"},
           {attached(R"("content_base64":"c4n4ry")"), "content_base64"},
           {attached(R"("content_base64":"","content_type":"a/b;\r\nc4n4ry: 1")"), "content_type"},
           {std::string(100'000, '['), "more than 10000 JSON values"},
           {start + R"("cc":null,"html":null,"attachments":null})", "accepted"},
           {R"({"to":"a@x","subject":"","html":"<p>"})", "accepted"}}) {
    EXPECT_THAT(fault_of(payload), HasSubstr(expected));
  }
}

TEST(MailPayload, A_mail_has_100_recipients_at_most) {
  std::string copies = R"("c@x")";
  for (int i = 1; i < 99; ++i)
    copies += R"(,"c@x")";
  const auto start = R"({"to":"a@x","subject":"","text":"","bcc":[)" + copies + "]";

  EXPECT_EQ(fault_of(start + "}"), "accepted");
  EXPECT_THAT(fault_of(start + R"(,"cc":"d@x"})"), HasSubstr("more than 100 recipients"));
}

TEST(MailSettings, TLS_is_required_except_on_loopback) {
  for (const auto* url : {"smtp://mail.example", "smtp://127.example", "smtp://10.0.0.1:587",
                          "smtp://localhost.example", "smtps://localhost"}) {
    EXPECT_TRUE(settings_of(options_for(url))->tls) << url;
  }
  for (const auto* url : {"smtp://localhost", "smtp://127.0.0.2:1025", "smtp://[::1]"})
    EXPECT_FALSE(settings_of(options_for(url))->tls) << url;
}

TEST(MailSettings, Plain_text_is_allowed_on_request_but_not_for_a_password) {
  auto options = options_for("smtp://mail.example");
  options.plain_text = true;
  EXPECT_FALSE(settings_of(options)->tls);

  options.url = "smtp://me:c4n4ry@mail.example";

  EXPECT_THAT(validate(options),
              ElementsAre(AllOf(HasSubstr("unencrypted"), Not(HasSubstr("c4n4ry")))));
}

TEST(MailSettings, A_payload_cannot_be_allowed_to_set_recipients_or_structure) {
  auto options = options_for("smtp://mail.example");
  options.allowed_headers = {"List-Id", "BCC", "Content-Type", "a: b"};
  options.allowed_senders = {"@shop.example", "shop.example"};
  options.ehlo_name = "a\r\nQUIT";

  EXPECT_THAT(validate(options), SizeIs(5));
}

TEST(MailSettings, A_token_and_its_secrets_need_TLS) {
  auto options = options_for("smtp://mail.example");
  options.plain_text = true;
  options.oauth_token_url = "http://login.example/token";
  options.oauth_client_id = "id";
  options.oauth_client_secret = "c4n4ry";

  EXPECT_THAT(validate(options), ElementsAre(HasSubstr("unencrypted"), HasSubstr("https://")));
}

TEST(MailSettings, All_faults_are_reported_at_once) {
  auto options = options_for("smtp://one,two");
  options.from = "";
  options.connections = 0;
  options.interval = std::chrono::hours(1);

  EXPECT_THAT(validate(options), SizeIs(4));
  EXPECT_EQ(make_mail_publisher(options)->submit({}, Deadline::after({})).error().code,
            ErrorCode::config_invalid);
}

}  // namespace
}  // namespace postrider::mail
