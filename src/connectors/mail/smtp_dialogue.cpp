#include "connectors/mail/smtp_dialogue.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>

#include "base/http_fields.hpp"

namespace postrider::mail {
namespace {

constexpr int login_accepted = 235;
constexpr int service_closing = 421;
constexpr int first_permanent_failure = 500;
constexpr int login_required = 530;
constexpr int wrong_login = 535;
constexpr int too_large = 552;

struct EndingRow {
  Ending ending;
  std::string_view code;
  std::string_view sentence;  ///< follows the server's host and port
};

constexpr auto outages = std::to_array<EndingRow>({
    {Ending::host_not_found, "host_not_found", "its name does not resolve. Check the URL."},
    {Ending::unreachable, "unavailable", "the connection failed. Check the URL and network."},
    {Ending::timeout, "timeout",
     "it did not answer in time. Check the port: 465 needs smtps://, and 25 and 587 smtp://."},
    {Ending::tls_missing, "tls_missing",
     "it does not offer STARTTLS. Use its TLS port, or plain_text for a test server."},
    {Ending::tls_untrusted, "tls_untrusted",
     "its certificate is expired, for another host or not trusted. Check the URL and ca_file."},
    {Ending::tls_ca_file, "tls_ca_file", "the CA certificates cannot be read. Check ca_file."},
    {Ending::tls_failed, "tls_failed",
     "the TLS handshake failed. Check the port: 465 needs smtps://, and 25 and 587 smtp://."},
    {Ending::login_failed, "auth_failed",
     "it refused the login. Check user and password, or the oauth_ keys."},
});

}  // namespace

void Dialogue::on_command(std::string_view line) {
  has_quit_ = has_quit_ || line == "QUIT\r\n";
  if (has_quit_) return;
  reply_ = 0;
  refusal_.clear();
  tried_login_ = tried_login_ || line.starts_with("AUTH ");
  if (line.starts_with("MAIL FROM:")) stage_ = Stage::sender;
  if (line.starts_with("RCPT TO:")) {
    stage_ = Stage::recipient;
    ++recipient_;
  }
  if (line == "DATA\r\n") stage_ = Stage::content;
}

void Dialogue::on_reply(std::string_view line) {
  constexpr std::size_t code_bytes = 3;
  constexpr std::size_t max_status_bytes = 9;
  if (has_quit_ || line.size() <= code_bytes) return;
  std::from_chars(line.data(), line.data() + code_bytes, reply_);
  if (stage_ == Stage::connecting) {
    logged_in_ = logged_in_ || reply_ == login_accepted;
    offers_utf8_ = offers_utf8_ || lower_case(line.substr(code_bytes + 1)).starts_with("smtputf8");
  }
  if (was_refused()) refusal_ += line.substr(0, max_excerpt_bytes - refusal_.size());
  auto status = line.substr(code_bytes + 1, max_status_bytes);
  status = status.substr(0, status.find_first_not_of("0123456789."));
  const bool is_status =
      std::ranges::count(status, '.') == 2 && status[0] == line[0] && status[1] == '.';
  status_ = is_status ? status : std::string_view();
}

void Dialogue::on_content(bool is_last) {
  stage_ = is_last ? Stage::content_sent : Stage::content;
  reply_ = 0;
}

SendResult Dialogue::result(Ending ending, std::string_view authority) const {
  if (ending == Ending::success) return {Outcome::confirmed()};
  if (!was_refused()) return {outcome_of_ending(ending, authority)};
  auto result = result_of_refusal(authority);
  const bool is_throttled = result.outcome.kind == OutcomeKind::throttled;
  if (ending != Ending::other && stage_ == Stage::connecting && !is_throttled) {
    auto outcome = outcome_of_ending(ending, authority);
    // A right password is refused too when the server has a fault or the account may not send.
    const bool has_other_cause =
        reply_ < first_permanent_failure ||
        (reply_ != wrong_login && meaning_of_reply(status_, refusal_).cause == Cause::account);
    if (ending == Ending::login_failed && has_other_cause) outcome.detail = result.outcome.detail;
    result.outcome = outcome;
  }
  result.outcome.excerpt = refusal_;
  return result;
}

Outcome Dialogue::outcome_of_ending(Ending ending, std::string_view authority) const {
  if (ending == Ending::utf8_missing) {
    return Outcome::rejected("smtputf8_missing",
                             fmt::format("{} does not offer SMTPUTF8, which an address needs that "
                                         "has a non-ASCII local part. Use another address.",
                                         authority));
  }
  if (stage_ == Stage::content_sent) {
    const auto detail =
        fmt::format("{} got the whole mail and did not confirm it. See its log.", authority);
    return ending == Ending::timeout ? Outcome::unknown("timeout", detail)
                                     : Outcome::lost_connection(detail);
  }
  for (const auto& row : outages) {
    if (row.ending != ending) continue;
    return Outcome::unavailable(row.code, fmt::format("{}: {}", authority, row.sentence));
  }
  return Outcome::unavailable(
      "connection_lost",
      fmt::format("{} closed the connection or does not speak SMTP. The mail was not sent.",
                  authority));
}

SendResult Dialogue::result_of_refusal(std::string_view authority) const {
  const auto code = fmt::format("smtp_{}", reply_);
  const auto codes = fmt::format("{}{}{}", reply_, status_.empty() ? "" : " ", status_);
  const auto detail = [&](std::string_view rest) {
    return fmt::format("{} answered {}{}", authority, codes, rest);
  };
  const auto outage = [](std::string_view reason, const std::string& text) {
    return SendResult{Outcome::unavailable(reason, text), Cause::account};
  };
  const auto [cause, advice] = meaning_of_reply(status_, refusal_);
  const auto advised = detail(fmt::format(". {}", advice));
  if (reply_ == login_required) {
    return outage("auth_failed", detail(" and requires a login or TLS. Check the URL."));
  }
  if (cause == Cause::rate || cause == Cause::connections) {
    return {Outcome::throttled(milliseconds(0), advised), cause};
  }
  if (cause == Cause::account) return outage(code, advised);
  if (stage_ == Stage::connecting || reply_ == service_closing) {
    return outage(code, detail(" and is not accepting mail now. See its log if this persists."));
  }
  // Mails share their sender, so only its size is the fault of this one.
  if (stage_ == Stage::sender && reply_ != too_large) {
    return outage(code, detail(" to the sender. Check from and the account's limits."));
  }
  const auto recipient = stage_ == Stage::recipient ? recipient_ : 0;
  const auto refusal =
      recipient > 0 ? detail(fmt::format(" to recipient {}. Nobody got the mail.", recipient))
                    : detail(" to the mail. Check its size and content.");
  return {reply_ >= first_permanent_failure ? Outcome::rejected(code, refusal)
                                            : Outcome::refused(code, refusal),
          stage_ == Stage::sender ? Cause::mail : cause,
          fmt::format("{} to {}", codes, recipient > 0 ? "RCPT" : "DATA"), recipient};
}

}  // namespace postrider::mail
