#pragma once
/// \file
/// What a native error of a broker means. The broker's own text is never passed on: it may quote a
/// payload or a password.

#include <string>
#include <string_view>
#include <utility>

#include <postrider/outcome.hpp>
#include <postrider/result.hpp>

namespace postrider::broker {

struct ErrorRow {
  ErrorCode code;
  Disposition disposition;
  std::string_view reason;    ///< the code of an outcome
  std::string_view sentence;  ///< ends with what to do

  [[nodiscard]] Error error(std::string origin, std::string native_code = {}) const {
    return {code, disposition, std::string(sentence), std::move(origin), std::move(native_code)};
  }

  /// As the broker's answer to one message.
  [[nodiscard]] Outcome outcome() const {
    if (disposition == Disposition::reject) return Outcome::rejected(reason, sentence);
    if (disposition == Disposition::in_doubt) return Outcome::answered_unknown(reason, sentence);
    return Outcome::unavailable(reason, sentence);
  }
};

}  // namespace postrider::broker
