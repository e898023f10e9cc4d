#include "connectors/http/http_answer.hpp"

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "base/text.hpp"

namespace postrider::http {
namespace {

constexpr int service_unavailable = 503;
/// Of an endpoint that says "too many requests" and not for how long.
constexpr milliseconds usual_pause{5'000};

bool is_redirect(int status) {
  return status >= 300 && status < 400;
}

// What a person can do about it.
std::string_view advice(int status) {
  if (is_redirect(status)) return "Redirects are not followed; correct the URL of the route.";
  switch (status) {
    case 401:
    case 403:
      return "Check the secret and the headers of the route.";
    case 402:
      return "Check the plan and the bills of the account at the endpoint.";
    case 404:
      return "Check the path of the route's URL.";
    case 410:
      return "Ask the owner of the endpoint; then correct the URL, or remove the route.";
    default:
      return "Ask the owner of the endpoint if this repeats.";
  }
}

}  // namespace

// 521 to 523 are Cloudflare's statuses for an origin that it cannot connect to.
bool reports_outage(int status) noexcept {
  return (status >= 502 && status <= 504) || (status >= 521 && status <= 523);
}

// Frameworks also label a plain "OK" or an empty body as HTML.
bool Answer::is_html_page(bool is_whole) const {
  const auto start = body_.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
  return is_labelled_html_ && (start != std::string::npos ? body_[start] == '<' : !is_whole);
}

void Answer::Field::take(std::string_view text) {
  // Two of them contradict each other, and neither counts.
  value = ++times == 1 ? text : std::string_view();
}

bool Answer::take_header(std::string_view line) {
  header_bytes_ += line.size();
  if (header_bytes_ > most_header_bytes) return false;
  has_all_headers_ = line == "\r\n" || line == "\n";
  if (line.starts_with("HTTP/")) {  // an interim answer was before
    retry_after_ = {};
    date_ = {};
    is_labelled_html_ = false;
    return true;
  }
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return true;
  const auto name = lower_case(line.substr(0, colon));
  if (name == "retry-after") retry_after_.take(trimmed(line.substr(colon + 1)));
  if (name == "content-type") {
    const auto type = lower_case(trimmed(line.substr(colon + 1)));
    is_labelled_html_ = type.starts_with("text/html") || type.starts_with("application/xhtml");
  }
  if (name == "date") date_.take(trimmed(line.substr(colon + 1)));
  return true;
}

bool Answer::take_body(std::string_view bytes) {
  truncated_ = truncated_ || body_.size() + bytes.size() > max_body_bytes_;
  if (truncated_) return false;
  body_ += bytes;
  return true;
}

std::optional<milliseconds> asked_pause(const Answer& answer, Timestamp now, milliseconds most) {
  const auto said = parse_http_date(answer.date());
  return parse_retry_after(answer.retry_after(), said.value_or(now), most);
}

Outcome judge_status(int status, std::optional<milliseconds> pause, const StatusTable& table,
                     std::string_view authority) {
  const auto kind = table.kind_of(status);
  if (kind == OutcomeKind::confirmed) return Outcome::confirmed();
  const auto code =
      is_redirect(status) ? std::string("redirect_refused") : fmt::format("http_{}", status);
  const auto detail = fmt::format("{} answered {}. {}", authority, status, advice(status));
  switch (kind) {
    case OutcomeKind::refused:
      return Outcome::refused(code, detail);
    case OutcomeKind::rejected:
      return Outcome::rejected(code, detail);
    case OutcomeKind::unavailable:
      return Outcome::unavailable(code, detail);
    case OutcomeKind::throttled:
      return Outcome::throttled(pause.value_or(usual_pause), detail);
    case OutcomeKind::gone:
      return Outcome::gone(detail);
    case OutcomeKind::confirmed:
    case OutcomeKind::unknown:
      break;
  }
  if (status == service_unavailable && pause) return Outcome::throttled(*pause, detail);
  auto outcome = Outcome::answered_unknown(code, detail);
  outcome.connection_lost = reports_outage(status);
  return outcome;
}

}  // namespace postrider::http
