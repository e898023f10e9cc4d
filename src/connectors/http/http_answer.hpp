#pragma once
/// \file
/// What an endpoint answered, as far as it counts: two headers and a bounded body, which is
/// a third party's text and never goes into an outcome.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/outcome.hpp>

#include "connectors/http/http_statuses.hpp"

namespace postrider::http {

class Answer {
 public:
  /// Of all header lines, those of interim answers (100, 103) included.
  static constexpr std::size_t most_header_bytes = 64U << 10U;
  static constexpr std::size_t most_body_bytes = 64U << 10U;

  Answer() = default;
  /// For responses whose body may be longer than `most_body_bytes`.
  explicit Answer(std::size_t max_body_bytes) : max_body_bytes_(max_body_bytes) {}

  /// False when the answer has become too large: the connection is closed then.
  bool take_header(std::string_view line);
  bool take_body(std::string_view bytes);

  /// Whether the blank line has arrived that ends the last header block.
  [[nodiscard]] bool has_all_headers() const noexcept { return has_all_headers_; }
  /// Of the last header that was begun. Empty when the endpoint did not say it, or twice.
  [[nodiscard]] const std::string& retry_after() const noexcept { return retry_after_.value; }
  [[nodiscard]] const std::string& date() const noexcept { return date_.value; }
  [[nodiscard]] const std::string& body() const noexcept { return body_; }
  /// The beginning of the body, for `Outcome::excerpt`.
  [[nodiscard]] std::string excerpt() const { return body_.substr(0, max_excerpt_bytes); }
  /// Whether the body was longer than the limit. Then `body` is only its beginning.
  [[nodiscard]] bool truncated() const noexcept { return truncated_; }
  [[nodiscard]] bool is_labelled_html() const noexcept { return is_labelled_html_; }
  /// `is_whole` says whether the body has arrived up to its end.
  [[nodiscard]] bool is_html_page(bool is_whole) const;

 private:
  struct Field {
    std::string value;
    int times = 0;
    void take(std::string_view text);
  };

  std::size_t max_body_bytes_ = most_body_bytes;
  std::size_t header_bytes_ = 0;
  bool has_all_headers_ = false;
  bool truncated_ = false;
  bool is_labelled_html_ = false;
  std::string body_;
  Field retry_after_;
  Field date_;
};

/// Whether a proxy answers with this status for an endpoint that is down.
[[nodiscard]] bool reports_outage(int status) noexcept;

/// How long the endpoint asks to be left alone. A date counts from the answer's own `Date`, so that
/// it does not matter whose clock is wrong; without one from `now`. At most `most`.
[[nodiscard]] std::optional<milliseconds> asked_pause(const Answer& answer, Timestamp now,
                                                      milliseconds most);

/// What a status, 200 or above, means. `pause` is what `asked_pause` found.
///
/// A status by which a gateway reports that the endpoint is down gives an `unknown` outcome with
/// both `answered` and `connection_lost`.
[[nodiscard]] Outcome judge_status(int status, std::optional<milliseconds> pause,
                                   const StatusTable& table, std::string_view authority);

}  // namespace postrider::http
