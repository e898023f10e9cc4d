#pragma once
/// \file
/// Judges a refusal by what the server has said to other mails.
///
/// A reply that the table lacks may be about the mail or about the account. It is final only when
/// the mail draws it a second time, and it is an outage when unrelated mails draw it in a row.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/outcome.hpp>

#include "connectors/mail/smtp_dialogue.hpp"

namespace postrider::mail {

class RefusalHistory {
 public:
  /// So many unrelated mails with the same refusal in a row are an outage.
  static constexpr std::size_t outage_streak = 3;

  /// `recipient` is the address that was refused, if any.
  [[nodiscard]] Outcome judge(const SendResult& result, const EventId& event,
                              const std::string& recipient, Instant now);

 private:
  struct Record {
    /// The value of `confirmations_` at its first unlisted refusal.
    std::optional<std::uint64_t> refused_at;
    bool in_outage = false;
    unsigned throttles = 0;
  };

  [[nodiscard]] Outcome judge_unlisted(const SendResult& result, const std::string& event,
                                       const std::string& recipient);
  [[nodiscard]] Outcome judge_throttle(const SendResult& result, Record& record, Instant now);

  std::map<std::string, Record> records_;  ///< by the event's id
  std::uint64_t confirmations_ = 0;
  // The remaining fields are about the time since the last confirmation.
  std::string signature_;
  std::map<std::string, std::string> streak_;  ///< event ids, by what makes mails unrelated
  std::optional<Instant> throttled_since_;
};

}  // namespace postrider::mail
