// The mail publisher against a real SMTP server.

#include <ctime>
#include <optional>
#include <set>
#include <sstream>

#include <postrider/publisher/mail.hpp>

#include "base/base64.hpp"
#include "conformance/publisher_builders.hpp"
#include "connectors/mail/mail_harness.hpp"
#include "connectors/mail/smtp_server.hpp"
#include "support/servers/http_endpoint.hpp"
#include "support/servers/need_server.hpp"
#include "support/servers/test_authority.hpp"

namespace postrider::testing {
namespace {

using Json = nlohmann::json;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

INSTANTIATE_TEST_SUITE_P(Mail, PublisherConformance,
                         ::testing::Values(PublisherCase{"smtp", make_mail_harness}), case_name);

Json mail_to(Json to) {
  return {{"to", std::move(to)}, {"subject", "Order 17"}, {"text", "c4n4ry"}};
}

class MailPublishing : public ::testing::Test {
 protected:
  void SetUp() override { (void)need_server(SmtpServer::program); }

  void serve(std::vector<std::string> settings = {}) {
    server_.emplace(std::move(settings));
    options_.url = server_->url();
    options_.from = "Shop <shop@shop.example>";
  }
  void serve_tls(const std::string& kind, const CertificateWish& wish = {{"localhost"}, {}}) {
    const auto files = authority_.issue("server", wish);
    serve({kind + "=1", "certificate=" + files.certificate_file, "key=" + files.key_file,
           "password=c4n4ry/+"});
    options_.url = (kind == "smtps" ? kind : "smtp") +
                   "://relay@shop.example:c4n4ry/+@localhost:" + std::to_string(server_->port());
    options_.ca_file = authority_.ca_file();
  }
  /// Makes a publisher with the options as they are now.
  void open() {
    publisher_ = make_mail_publisher(options_);
    sender_.emplace(*publisher_);
  }
  /// Returns the outcome's kind and code.
  std::string send(const EventPtr& event) {
    if (!publisher_) open();
    const auto outcome = sender_->try_send({event}).at(0);
    detail_ = outcome.detail;
    EXPECT_THAT(detail_, Not(::testing::ContainsRegex("c4n4ry|@")));
    return std::string(to_string(outcome.kind)) + (outcome.code.empty() ? "" : " " + outcome.code);
  }
  std::string send(const Json& mail = mail_to("ann@customer.example")) {
    return send(sendable(mail.dump()));
  }
  /// Sends `mail`, and returns it as the server has parsed it.
  Json deliver(const Json& mail) {
    if (!server_) serve();
    EXPECT_EQ(send(mail), "confirmed") << detail_;
    auto arrived = server_->mails().at(server_->mails().size() - 1);
    EXPECT_EQ(arrived["defects"], Json::array());
    std::istringstream raw(arrived["raw"].get<std::string>());
    for (std::string line; std::getline(raw, line);)
      EXPECT_TRUE(line.size() <= 999 && line.ends_with('\r')) << line.size();
    return arrived;
  }

  TemporaryFolder folder_{"mail"};
  TestAuthority authority_{folder_.path(), "trusted"};
  std::optional<SmtpServer> server_;
  MailOptions options_;
  std::unique_ptr<Publisher> publisher_;
  std::optional<Sender> sender_;
  std::string detail_;
};

TEST_F(MailPublishing, Every_field_arrives_and_blind_copies_are_in_no_header) {
  auto mail = deliver(Json::parse(R"({
    "to": ["Ann <ann@customer.example>", {"name": "Иван, 山田", "address": "ivan@customer.example"}],
    "cc": "cc@customer.example", "bcc": "blind@shop.example", "reply_to": "help@shop.example",
    "subject": "Заказ 17 подтверждён 📦 — ご注文ありがとうございます", "text": "Grüße\n", "html": "<p>Grüße</p>",
    "attachments": [
      {"filename": "счёт \"17\".pdf", "content_type": "application/pdf",
       "content_base64": "AP8N\nCg=="},
      {"filename": "empty.bin", "content_base64": ""}]})"));

  EXPECT_EQ(mail["sender"], "shop@shop.example");
  EXPECT_EQ(mail["recipients"], Json({"ann@customer.example", "ivan@customer.example",
                                      "cc@customer.example", "blind@shop.example"}));
  EXPECT_EQ(mail["addresses"], Json::parse(R"({"From": [["Shop", "shop@shop.example"]],
    "To": [["Ann", "ann@customer.example"], ["Иван, 山田", "ivan@customer.example"]],
    "Cc": [["", "cc@customer.example"]], "Reply-To": [["", "help@shop.example"]]})"));
  EXPECT_THAT(mail["raw"].get<std::string>(), Not(HasSubstr("blind")));
  EXPECT_EQ(mail["subject"], "Заказ 17 подтверждён 📦 — ご注文ありがとうございます");
  EXPECT_EQ(mail["bodies"], Json({{"plain", "Grüße\r\n"}, {"html", "<p>Grüße</p>"}}));
  EXPECT_EQ(mail["attachments"], Json::parse(R"([["счёт \"17\".pdf", "application/pdf", "00ff0d0a"],
                                                 ["empty.bin", "application/octet-stream", ""]])"));
  EXPECT_NEAR(mail["date"].get<double>(), static_cast<double>(std::time(nullptr)), 600);
}

TEST_F(MailPublishing, A_long_name_is_not_cut_inside_a_word) {
  const std::string name = "Société Générale de Dépannage Technical Support, Inc. & Co";

  auto mail = deliver(mail_to({{"name", name}, {"address", "ann@customer.example"}}));

  EXPECT_EQ(mail["addresses"]["To"][0][0], name);
}

TEST_F(MailPublishing, Text_adds_no_header_recipient_part_or_command) {
  const std::string text =
      "a\r\n.\r\nMAIL FROM:<eve@x>\r\n--=_postrider_alternative--\r\n=41 \r\n\r" +
      std::string(3000, '.');
  auto hostile =
      mail_to({{"name", "\" <eve@x>,\r\nCc: eve@x"}, {"address", "ann@customer.example"}});
  hostile["subject"] = "=?utf-8?q?x?=\r\nBcc: eve@x";
  hostile["text"] = hostile["html"] = text;

  auto mail = deliver(hostile);

  EXPECT_EQ(mail["recipients"], Json::array({"ann@customer.example"}));
  EXPECT_EQ(mail["addresses"]["To"].size(), 1U);
  EXPECT_EQ(mail["header_names"], Json({"Date", "Message-ID", "From", "To", "Subject",
                                        "Auto-Submitted", "MIME-Version", "Content-Type"}));
  EXPECT_EQ(mail["subject"], "=?utf-8?q?x?=  Bcc: eve@x");
  EXPECT_EQ(mail["bodies"], Json({{"plain", text}, {"html", text}}));
}

TEST_F(MailPublishing, A_long_subject_an_empty_text_and_an_international_address_arrive) {
  auto sent = mail_to("иван@customer.example");
  sent["subject"] = std::string(2000, 's');
  sent["text"] = "";

  auto mail = deliver(sent);

  EXPECT_EQ(mail["recipients"], Json::array({"иван@customer.example"}));
  EXPECT_EQ(mail["subject"], sent["subject"]);
  EXPECT_EQ(mail["bodies"]["plain"], "");
}

TEST_F(MailPublishing, Without_SMTPUTF8_only_the_domain_may_be_international) {
  serve({"ascii=1"});

  EXPECT_EQ(deliver(mail_to("ann@Bücher.example"))["recipients"][0], "ann@xn--bcher-kva.example");
  EXPECT_EQ(send(mail_to("иван@customer.example")), "rejected smtputf8_missing");
  EXPECT_EQ(send(), "confirmed");
}

TEST_F(MailPublishing, An_attached_message_is_readable_as_a_message_or_else_as_a_file) {
  const std::string saved = "Subject: a\n\n.\n--=_postrider_mixed--\n";
  auto sent = mail_to("ann@customer.example");
  for (const auto& content : {saved, saved + "ü"}) {
    sent["attachments"].push_back({{"filename", "a.eml"},
                                   {"content_type", "message/rfc822"},
                                   {"content_base64", encode_base64(content)}});
  }

  auto mail = deliver(sent);

  ASSERT_THAT(mail["attachments"], SizeIs(2));
  EXPECT_EQ(mail["attachments"][0][1], "message/rfc822");
  EXPECT_THAT(mail["raw"].get<std::string>(),
              HasSubstr("Subject: a\r\n\r\n.\r\n--=_postrider_mixed--\r\n"));
  EXPECT_EQ(mail["attachments"][1][1], "application/octet-stream");
}

TEST_F(MailPublishing, A_payload_chooses_the_sender_and_the_headers_that_the_route_allows) {
  serve();
  options_.allowed_senders = {"@news.example"};
  options_.allowed_headers = {"list-unsubscribe", "X-Note"};
  const auto links = "<https://news.example/" + std::string(800, 'x') +
                     ">, <mailto:" + std::string(300, 'y') + "@news.example>";
  auto sent = mail_to("ann@customer.example");
  sent["from"] = "News <weekly@News.example>";
  sent["headers"] = {{"List-Unsubscribe", links}, {"X-Note", "Grüße"}};

  auto mail = deliver(sent);

  EXPECT_EQ(mail["sender"], "weekly@News.example");
  EXPECT_EQ(mail["addresses"]["From"][0][0], "News");
  EXPECT_EQ(mail["headers"]["List-Unsubscribe"], links);
  EXPECT_EQ(mail["headers"]["X-Note"], "Grüße");
  sent["headers"]["X-Note"] = "a\r\nBcc: eve@x";
  EXPECT_EQ(send(sent), "rejected invalid_argument");
  sent["headers"] = nullptr;
  sent["from"] = "a@othernews.example";
  EXPECT_EQ(send(sent), "rejected invalid_argument");
}

TEST_F(MailPublishing, List_headers_keep_their_structure_when_they_are_not_ASCII) {
  serve();
  options_.allowed_headers = {"List-Id", "List-Unsubscribe"};
  auto sent = mail_to("ann@customer.example");
  sent["headers"] = {{"List-Id", "Grüße <news.example>"},
                     {"List-Unsubscribe", "<https://news.example/ü>"}};

  auto mail = deliver(sent);

  EXPECT_EQ(mail["headers"]["List-Id"], "Grüße <news.example>");
  const auto raw = mail["raw"].get<std::string>();
  EXPECT_THAT(raw, HasSubstr(" <news.example>\r\n"));
  EXPECT_THAT(raw, HasSubstr("List-Unsubscribe: <https://news.example/%C3%BC>\r\n"));
}

TEST_F(MailPublishing, EHLO_has_a_full_name_or_the_one_of_the_route) {
  EXPECT_THAT(deliver(mail_to("ann@customer.example"))["ehlo"].get<std::string>(), HasSubstr("."));

  options_.ehlo_name = "[IPv6:2001:db8::1]";
  open();

  EXPECT_EQ(deliver(mail_to("ann@customer.example"))["ehlo"], options_.ehlo_name);
}

TEST_F(MailPublishing, The_password_is_used_beside_Kerberos_and_the_check_tells_whether_it_was) {
  const auto check = [&](std::vector<std::string> settings) {
    serve(std::move(settings));
    options_.url = "smtp://relay@shop.example:c4n4ry@" + server_->address();
    return make_mail_publisher(options_)->check_destination(nullptr, soon()).value();
  };

  EXPECT_THAT(check({"password=c4n4ry", "token=t"}), HasSubstr("accepted the login"));
  EXPECT_EQ(send(), "confirmed");
  EXPECT_THAT(check({}), HasSubstr("offers no login"));
}

TEST_F(MailPublishing, A_refused_token_is_replaced_by_means_of_the_newest_refresh_token) {
  const auto answer = [](int status, const std::string& body) {
    auto reply = Reply::of(status);
    reply.body = body;
    return reply;
  };
  HttpEndpoint provider({answer(400, R"({"error":"invalid_grant","error_description":"c4n4ry"})"),
                         answer(200, R"({"access_token":"revoked","refresh_token":"second"})"),
                         answer(200, R"({"access_token":"c4n4ry","expires_in":3600})")});
  serve({"password=other", "token=c4n4ry"});
  options_.oauth_token_url = provider.url("/token");
  options_.oauth_client_id = "id";
  options_.oauth_refresh_token = "first";
  options_.oauth_user = "relay@shop.example";

  EXPECT_EQ(send(), "unavailable auth_failed");
  EXPECT_THAT(detail_, HasSubstr("invalid_grant"));
  EXPECT_EQ(send(), "unavailable auth_failed");
  EXPECT_EQ(send(), "confirmed");
  EXPECT_EQ(send(), "confirmed");

  ASSERT_THAT(provider.requests(), SizeIs(3));
  EXPECT_EQ(provider.requests()[2].body,
            "grant_type=refresh_token&refresh_token=second&client_id=id");
}

TEST_F(MailPublishing, A_lost_answer_is_unknown_and_the_retry_has_the_same_Message_ID) {
  serve();
  const auto event = sendable(mail_to("cut@customer.example").dump());

  for (int attempt = 0; attempt < 2; ++attempt)
    EXPECT_EQ(send(event), "unknown connection_lost");

  ASSERT_THAT(server_->mails(), SizeIs(2));
  for (const auto& mail : server_->mails())
    EXPECT_EQ(mail.at("message_id"), "<" + event->id.value().to_string() + "@shop.example>");
}

TEST_F(MailPublishing, Each_reply_has_its_outcome_and_the_next_mail_goes_on) {
  serve({"size=10000"});
  for (const auto& [address, expected] : Headers{{"rcpt-450@x", "refused smtp_450"},
                                                 {"rcpt-550@x", "rejected smtp_550"},
                                                 {"rcpt-421@x", "unavailable smtp_421"},
                                                 {"rcpt-530@x", "unavailable auth_failed"},
                                                 {"data-451@x", "refused smtp_451"},
                                                 {"data-554@x", "rejected smtp_554"}}) {
    EXPECT_EQ(send(mail_to(address)), expected);
    EXPECT_EQ(send(), "confirmed");
  }
  auto large = mail_to("ann@customer.example");
  large["text"] = std::string(20'000, 'x');
  EXPECT_EQ(send(large), "rejected smtp_552");
  EXPECT_THAT(server_->mails(), SizeIs(6));
}

TEST_F(MailPublishing, One_refused_recipient_is_named_by_position_and_nobody_gets_the_mail) {
  serve();

  EXPECT_EQ(send(mail_to({"ann@customer.example", "rcpt-550@x", "bob@x"})), "rejected smtp_550");

  EXPECT_THAT(detail_, HasSubstr("550 5.1.1 to recipient 2"));
  EXPECT_THAT(server_->mails(), IsEmpty());
}

TEST_F(MailPublishing, A_refused_sender_is_an_outage) {
  serve();
  options_.from = "from-553@shop.example";

  EXPECT_EQ(send(), "unavailable smtp_553");
}

TEST_F(MailPublishing, A_connection_is_reused_and_replaced_silently_when_the_server_ends_it) {
  serve({"per_connection=3"});
  std::set<int> ports;

  for (int i = 0; i < 7; ++i)
    ports.insert(deliver(mail_to("ann@customer.example"))["client_port"].get<int>());

  EXPECT_THAT(ports, SizeIs(3));
}

TEST_F(MailPublishing, Mails_of_different_aggregates_are_sent_at_once_and_close_ends_them) {
  serve();
  server_->set_frozen(true);
  open();
  std::vector<EventPtr> events;
  for (const auto* id : {"1", "2", "3"}) {
    auto event = std::make_shared<Event>(*sendable(mail_to("ann@customer.example").dump()));
    event->aggregate = Aggregate{"order", id};
    events.push_back(event);
  }
  const auto attempts = sender_->submit(events);
  const auto deadline = soon();
  while (server_->mails().size() < 3 && !deadline.passed())
    sender_->poll(Deadline::after(milliseconds(10)));

  sender_->close();

  EXPECT_THAT(server_->mails(), SizeIs(3));
  for (const auto attempt : attempts)
    EXPECT_EQ(sender_->outcome_of(attempt).code, "closed");
}

TEST_F(MailPublishing, An_interval_spreads_the_mails) {
  serve();
  options_.interval = milliseconds(100);
  const auto start = std::chrono::steady_clock::now();

  for (int i = 0; i < 4; ++i)
    EXPECT_EQ(send(), "confirmed");

  EXPECT_GE(std::chrono::steady_clock::now() - start, milliseconds(300));
}

TEST_F(MailPublishing, An_interval_holds_for_all_publishers_of_a_group) {
  serve();
  options_.interval = milliseconds(200);
  options_.rate_group = "mail";
  const auto other = make_mail_publisher(options_);
  const auto start = std::chrono::steady_clock::now();

  for (int i = 0; i < 4; ++i) {
    open();
    EXPECT_EQ(send(), "confirmed");
  }

  EXPECT_GE(std::chrono::steady_clock::now() - start, milliseconds(600));
}

TEST_F(MailPublishing, STARTTLS_and_smtps_carry_the_login_and_a_wrong_one_is_an_outage) {
  for (const auto* kind : {"starttls", "smtps"}) {
    serve_tls(kind);
    open();
    EXPECT_EQ(deliver(mail_to("ann@customer.example"))["tls"], true) << kind;

    options_.url.insert(options_.url.find("c4n4ry"), "wrong");
    open();
    EXPECT_EQ(send(), "unavailable auth_failed") << kind;
  }
}

TEST_F(MailPublishing, F74_nothing_is_sent_without_TLS_or_to_a_certificate_of_another_host) {
  serve_tls("starttls", {{"elsewhere.example"}, {}});
  EXPECT_EQ(send(), "unavailable tls_untrusted");
  EXPECT_THAT(server_->mails(), IsEmpty());

  serve();
  open();
  EXPECT_EQ(send(), "unavailable tls_missing");
  EXPECT_THAT(server_->mails(), IsEmpty());
}

}  // namespace
}  // namespace postrider::testing
