#include "connectors/mail/smtp_replies.hpp"

#include <algorithm>
#include <array>

#include "base/http_fields.hpp"

namespace postrider::mail {
namespace {

constexpr ReplyMeaning of_mail{Cause::mail, ""};
constexpr ReplyMeaning too_fast{Cause::rate,
                                "It limits the rate of mails. If this persists, set interval."};
constexpr ReplyMeaning too_many{
    Cause::connections, "It limits concurrent connections. If this persists, lower connections."};
constexpr ReplyMeaning over_quota{Cause::account,
                                  "The account's quota is used up. Wait, or have it raised."};
constexpr ReplyMeaning bad_sender{
    Cause::account, "It refuses the sender. Check from, and that the account may send as it."};
constexpr ReplyMeaning bad_ehlo{Cause::account, "It refuses the name in EHLO. Set ehlo_name."};
constexpr ReplyMeaning no_relay{
    Cause::account,
    "It does not take mail from this client. Check the login and its access rules."};
constexpr ReplyMeaning blocked{Cause::account,
                               "The account may not send now. See the provider's console."};
constexpr ReplyMeaning unproven{
    Cause::account,
    "The sender's domain failed a check. Check its SPF, DKIM, DMARC and PTR records."};
constexpr ReplyMeaning no_passwords{
    Cause::account, "It no longer accepts a login by password. Log in with OAuth instead."};
constexpr ReplyMeaning server_trouble{Cause::account, "The server has a fault. See its log."};

struct ReplyRow {
  std::string_view status;  ///< x stands for 4 or 5, and * for any end; empty matches every reply
  std::string_view phrase;  ///< in lower case; empty matches every reply
  const ReplyMeaning* meaning;
};

// The first row that matches decides. A phrase is needed where a server sends no enhanced status
// code, or uses one for several causes. Each phrase has a space or a colon, so that it cannot come
// from an address that the reply quotes. docs/internals/failures.md names the sources.
constexpr auto reply_table = std::to_array<ReplyRow>({
    // Postfix reports what it has against the client, its name and the sender only at RCPT.
    {"", "sender address rejected", &bad_sender},
    {"", "helo command rejected", &bad_ehlo},
    {"", "client host rejected", &no_relay},
    {"", "; client host [", &no_relay},
    {"", "relay access denied", &no_relay},
    {"4.7.1", "too much mail from", &too_fast},
    {"4.7.1", "too many recipients from", &too_fast},
    {"4.3.0", "queue file write error", &server_trouble},
    {"5.5.2", "need fully-qualified address", &of_mail},
    // Microsoft 365 and Gmail give 5.7.30 different meanings.
    {"", "basic authentication is", &no_passwords},
    // Gmail
    {"5.4.5", "", &over_quota},
    {"4.7.28", "", &too_fast},
    {"5.7.28", "", &blocked},
    {"x.7.30", "", &unproven},
    {"4.2.1", "relay limit exceeded", &too_fast},
    {"", "relay limit exceeded", &over_quota},
    {"", "mail relay denied", &no_relay},
    {"", "invalid credentials for relay", &no_relay},
    {"", "mail sending denied", &blocked},
    {"5.7.0", "security issue", &of_mail},
    {"5.7.14", "", &no_relay},
    // Microsoft 365 and Exchange
    {"4.3.2", "concurrent connections", &too_many},
    {"4.3.2", "sender thread limit", &too_many},
    {"4.3.2", "recipient thread limit", &of_mail},
    {"4.4.2", "submission rate", &too_fast},
    {"4.7.500", "", &too_fast},
    {"4.7.*", "access denied, please try again later", &too_fast},
    {"", ":submissionquotaexceeded", &over_quota},
    {"", "submission.exception:quotaexceeded", &over_quota},
    {"", ":sendasdenied", &bad_sender},
    {"", ":outboundspam", &blocked},
    {"5.1.8", "bad outbound sender", &blocked},
    {"5.1.90", "", &over_quota},
    {"5.2.2", "submission quota exceeded", &over_quota},
    {"5.2.121", "", &of_mail},
    {"5.2.122", "", &of_mail},
    {"5.2.251", "", &blocked},
    {"5.2.252", "", &bad_sender},
    {"5.2.253", "", &blocked},
    {"5.2.254", "", &blocked},
    {"5.2.255", "", &blocked},
    {"5.4.1", "recipient address rejected", &of_mail},
    {"5.7.54", "", &no_relay},
    {"5.7.57", "", &no_relay},
    {"5.7.60", "", &bad_sender},
    {"5.7.64", "", &no_relay},
    {"5.7.232", "", &over_quota},
    {"5.7.233", "", &over_quota},
    {"5.7.501", "", &blocked},
    {"5.7.504", "", &of_mail},
    {"5.7.505", "", &of_mail},
    {"5.7.506", "", &bad_ehlo},
    {"5.7.509", "", &unproven},
    {"5.7.*", "access denied, banned send", &blocked},
    {"5.7.705", "", &blocked},
    {"5.7.708", "", &blocked},
    {"5.7.750", "", &bad_sender},
    // Amazon SES
    {"", "daily message quota", &over_quota},
    {"", "throttling failure", &too_fast},
    {"", "address is not verified", &bad_sender},
    {"", "sending paused", &blocked},
    {"", "sending suspended", &blocked},
    {"", "not authorized to perform", &blocked},
    {"", "temporary service failure", &server_trouble},
    // Other servers
    {"", "sending limit", &over_quota},
    {"", "sending quota", &over_quota},
    {"", "sender address is not allowed", &bad_sender},
    {"", "credits exceeded", &over_quota},
    {"", "verified sender identity", &bad_sender},
    {"", "sender verify failed", &bad_sender},
    {"", "relay not permitted", &no_relay},
    {"", "relaying denied", &no_relay},
    {"", "unable to relay", &no_relay},
    {"", "too many connections", &too_many},
    {"", "too many concurrent", &too_many},
    // The standard's codes
    {"x.1.7", "", &bad_sender},
    {"x.1.8", "", &bad_sender},
    {"4.3.1", "", &server_trouble},
    {"x.3.2", "", &server_trouble},
    {"x.3.5", "", &server_trouble},
    {"x.7.8", "", &no_relay},
    {"x.7.9", "", &no_relay},
    {"x.7.23", "", &unproven},
    {"x.7.24", "", &unproven},
    {"x.7.25", "", &unproven},
    {"x.7.26", "", &unproven},
    {"x.7.27", "", &unproven},
    {"x.1.1", "", &of_mail},
    {"x.1.2", "", &of_mail},
    {"x.1.3", "", &of_mail},
    {"x.1.6", "", &of_mail},
    {"x.1.10", "", &of_mail},
    {"x.2.1", "", &of_mail},
    {"x.2.2", "", &of_mail},
    {"x.2.3", "", &of_mail},
    {"x.3.4", "", &of_mail},
    {"x.5.3", "", &of_mail},
    {"x.6.*", "", &of_mail},
    // Common wordings
    {"", "rate limit", &too_fast},
    {"", "too many messages", &too_fast},
    {"", "too many emails", &too_fast},
    {"", " greylist", &of_mail},
    {"", "user unknown", &of_mail},
    {"", "unknown user", &of_mail},
    {"", "no such user", &of_mail},
    {"", "no such mailbox", &of_mail},
    {"", "no such recipient", &of_mail},
    {"", "unknown recipient", &of_mail},
    {"", "user not found", &of_mail},
    {"", "mailbox not found", &of_mail},
    {"", "recipient not found", &of_mail},
    {"", "mailbox does not exist", &of_mail},
    {"", "unrouteable address", &of_mail},
    {"", "invalid recipient", &of_mail},
    {"", "mailbox full", &of_mail},
    {"", "message is too long", &of_mail},
    {"", "too much mail data", &of_mail},
    {"", "message size exceeds", &of_mail},
});

bool status_matches(std::string_view pattern, std::string_view status) {
  if (pattern.empty()) return true;
  if (status.empty() || (pattern.front() != 'x' && pattern.front() != status.front())) return false;
  pattern.remove_prefix(1);
  status.remove_prefix(1);
  return pattern.ends_with('*') ? status.starts_with(pattern.substr(0, pattern.size() - 1))
                                : status == pattern;
}

}  // namespace

ReplyMeaning meaning_of_reply(std::string_view status, std::string_view text) {
  const auto lower = lower_case(text);
  const auto* const row = std::ranges::find_if(reply_table, [&](const ReplyRow& one) {
    return status_matches(one.status, status) && lower.find(one.phrase) != lower.npos;
  });
  return row == reply_table.end() ? ReplyMeaning() : *row->meaning;
}

}  // namespace postrider::mail
