// What refusals mean: the table of replies, and what earlier refusals add to it.

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "conformance/publisher_builders.hpp"
#include "connectors/mail/connection_limit.hpp"
#include "connectors/mail/refusal_history.hpp"

namespace postrider::mail {
namespace {

using enum OutcomeKind;

SendResult result_of(const std::string& command, const std::string& reply) {
  Dialogue dialogue;
  dialogue.on_command(command + "\r\n");
  dialogue.on_reply(reply + "\r\n");
  return dialogue.result(Ending::other, "mail.example:25");
}

TEST(SmtpReplies, A_refused_login_blames_the_password_only_without_another_cause) {
  const std::vector<std::pair<std::string, std::string>> table{
      {"451 Authentication failed: Maximum credits exceeded", "quota is used up"},
      {"554 Sending suspended for this account", "may not send now"},
      {"454 4.7.0 Temporary authentication failure", "not accepting mail now"},
      {"550 5.7.30 Basic authentication is not supported for Client Submission.", "OAuth"},
      {"535 5.7.139 Authentication unsuccessful, basic authentication is disabled.", "oauth_"},
      {"535 5.7.8 Authentication failed", "Check user and password"}};
  for (const auto& [reply, advice] : table) {
    Dialogue dialogue;
    dialogue.on_command("AUTH PLAIN\r\n");
    dialogue.on_reply(reply + "\r\n");

    const auto outcome = dialogue.result(Ending::login_failed, "mail.example:25").outcome;

    EXPECT_EQ(outcome.kind, unavailable) << reply;
    EXPECT_EQ(outcome.code, "auth_failed") << reply;
    EXPECT_THAT(outcome.detail, ::testing::HasSubstr(advice)) << reply;
  }
}

TEST(SmtpReplies, The_account_is_told_from_the_mail_at_every_command) {
  const std::vector<std::pair<std::string, OutcomeKind>> table{
      {"550 5.4.5 Daily user sending limit exceeded.", unavailable},
      {"554 5.7.1 <a@x>: Sender address rejected: Access denied", unavailable},
      {"504 5.5.2 <pod>: Helo command rejected: need fully-qualified hostname", unavailable},
      {"454 4.7.1 <a@x>: Relay access denied", unavailable},
      {"554 5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException.Mapi", unavailable},
      {"554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", unavailable},
      {"550 5.2.252 Sender throttled due to continuous send as denied errors.", unavailable},
      {"554 5.2.2 Submission quota exceeded", unavailable},
      {"550 5.7.620 Access denied, banned sending IP [192.0.2.1]", unavailable},
      {"450 4.2.1 Peak SMTP relay limit exceeded for customer.", throttled},
      {"451 4.7.650 Access denied, please try again later", throttled},
      {"432 4.3.2 STOREDRV.ClientSubmit; sender thread limit exceeded", throttled},
      {"432 4.3.2 STOREDRV.Deliver; recipient thread limit exceeded", refused},
      {"550 5.4.1 Recipient address rejected: Access denied", rejected},
      {"454 Throttling failure: Daily message quota exceeded", unavailable},
      {"554 Message rejected: Email address is not verified.", unavailable},
      {"454 Throttling failure: Maximum sending rate exceeded", throttled},
      {"432 4.3.2 Concurrent connections limit exceeded.", throttled},
      {"450 4.7.1 Error: too much mail from 192.0.2.1", throttled},
      {"550 5.1.1 <a@x>: Recipient address rejected: User unknown", rejected},
      {"550 5.1.10 RESOLVER.ADR.RecipientNotFound", rejected},
      {"552 5.3.4 Message size exceeds fixed limit", rejected},
      {"450 4.2.1 The user is receiving mail at a rate limit", refused},
      {"450 4.2.0 <a@x>: Recipient address rejected: Greylisted", refused}};
  for (const auto& [reply, kind] : table) {
    for (const auto* command : {"RCPT TO:<a@x>", "DATA"}) {
      const auto result = result_of(command, reply);
      EXPECT_EQ(result.outcome.kind, kind) << reply;
      EXPECT_NE(result.cause, Cause::unlisted) << reply;
    }
  }
}

class MailRefusals : public ::testing::Test {
 protected:
  OutcomeKind refuse(std::size_t mail, const std::string& recipient = "") {
    return judge(result_of("DATA", "554 5.7.1 Policy 17"), mail, recipient).kind;
  }
  void confirm(std::size_t mail) { (void)judge({Outcome::confirmed()}, mail); }
  Outcome judge(const SendResult& result, std::size_t mail, const std::string& recipient = "") {
    return history_.judge(result, events_.at(mail)->id, recipient, now_);
  }

  std::vector<testing::EventPtr> events_ = testing::sendables(5);
  RefusalHistory history_;
  Instant now_;
};

TEST_F(MailRefusals, An_unlisted_refusal_of_one_mail_is_final_the_second_time) {
  EXPECT_EQ(refuse(0), refused);
  confirm(1);
  EXPECT_EQ(refuse(2), refused);

  EXPECT_EQ(refuse(0), rejected);
  EXPECT_EQ(refuse(2), rejected);
}

TEST_F(MailRefusals, The_same_refusal_of_unrelated_mails_is_an_outage_and_makes_no_dead_letter) {
  EXPECT_EQ(refuse(0), refused);
  EXPECT_EQ(refuse(1), refused);
  EXPECT_EQ(refuse(0), refused);
  EXPECT_EQ(refuse(2), unavailable);
  EXPECT_EQ(refuse(0), unavailable);

  confirm(3);

  EXPECT_EQ(refuse(0), refused) << "a rolling quota lets single mails through";
}

TEST_F(MailRefusals, Mails_to_one_refused_recipient_are_related) {
  for (std::size_t mail = 0; mail < 4; ++mail)
    EXPECT_EQ(refuse(mail, "ann@x"), refused);
}

TEST_F(MailRefusals, A_full_mailbox_concerns_only_its_mail_and_an_unlisted_reply_may_not) {
  EXPECT_TRUE(judge(result_of("RCPT TO:<a@x>", "452 4.2.2 Mailbox full"), 0).target_only);
  EXPECT_FALSE(judge(result_of("RCPT TO:<b@x>", "450 Not now"), 1).target_only);
}

TEST_F(MailRefusals, Throttling_backs_off_and_a_mail_that_is_always_throttled_steps_aside) {
  const auto slow_down = result_of("DATA", "451 4.7.500 Server busy");
  EXPECT_EQ(judge(slow_down, 0).after, std::chrono::seconds(1));
  now_ += std::chrono::seconds(20);
  EXPECT_EQ(judge(slow_down, 0).after, std::chrono::seconds(10));

  EXPECT_FALSE(judge(slow_down, 0).target_only);
  EXPECT_TRUE(judge(slow_down, 0).target_only);
}

TEST(MailConnections, The_limit_falls_to_what_was_open_and_grows_slowly) {
  ConnectionLimit limit(8);
  const Instant start;
  limit.on_refused(3, start);
  limit.on_confirmed(start + std::chrono::seconds(1));
  EXPECT_EQ(limit.value(), 3U);

  limit.on_confirmed(start + ConnectionLimit::growth_interval);
  EXPECT_EQ(limit.value(), 4U);

  limit.on_refused(0, start);
  EXPECT_EQ(limit.value(), 1U);
}

}  // namespace
}  // namespace postrider::mail
