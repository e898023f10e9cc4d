// Read by events of the parser, as a document would let repeated members pass.

#include "runner/exec/result_line.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/duration.hpp"
#include "base/utf8.hpp"
#include "values/handler_faults.hpp"

namespace postrider::runner {
namespace {

using Members = std::map<std::string, std::string, std::less<>>;

Error bad_line(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "result", ""};
}

// nlohmann's interface of a SAX parser; a function that returns false ends the parse.
class LineReader {
 public:
  using number_integer_t = nlohmann::json::number_integer_t;
  using number_unsigned_t = nlohmann::json::number_unsigned_t;
  using number_float_t = nlohmann::json::number_float_t;
  using string_t = nlohmann::json::string_t;
  using binary_t = nlohmann::json::binary_t;

  bool null() { return wrong_type(); }
  bool boolean(bool) { return wrong_type(); }
  bool number_integer(number_integer_t) { return wrong_type(); }
  bool number_unsigned(number_unsigned_t) { return wrong_type(); }
  bool number_float(number_float_t, const string_t&) { return wrong_type(); }
  bool binary(binary_t&) { return wrong_type(); }
  bool start_array(std::size_t) { return wrong_type(); }
  bool end_array() { return true; }
  bool start_object(std::size_t) { return inside_ ? wrong_type() : (inside_ = true); }
  bool end_object() { return true; }

  bool key(string_t& name) {
    constexpr std::array known{"outcome", "code", "detail", "delay", "result"};
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      return fail("A field is unknown; write outcome, code, detail, delay and result only.");
    }
    member_ = name;
    return members_.count(name) == 0 || fail(name + " is given twice; remove one.");
  }
  bool string(string_t& text) {
    if (!inside_) return wrong_type();
    members_[member_] = std::move(text);
    return true;
  }
  bool parse_error(std::size_t position, const std::string&, const nlohmann::json::exception&) {
    return fail(
        fmt::format("It is not valid JSON at byte {}; write one object on one line.", position));
  }

  [[nodiscard]] const std::string& fault() const { return fault_; }
  [[nodiscard]] const Members& members() const { return members_; }

 private:
  bool wrong_type() {
    return fail(inside_ ? member_ + " is not a string; give a string."
                        : "It is not a JSON object; write one.");
  }
  bool fail(std::string fault) {
    fault_ = std::move(fault);
    return false;
  }

  bool inside_ = false;
  std::string member_;
  Members members_;
  std::string fault_;
};

// A bare number is refused, because handlers count in seconds or in milliseconds.
std::optional<milliseconds> parse_delay(std::string_view text) {
  const auto delay = parse_duration(text);
  const bool has_unit = text.find_first_not_of("0123456789 \t\r\n") != std::string_view::npos;
  if (!delay || !has_unit || delay->count() < 1 || *delay > JobOutcome::most_delay)
    return std::nullopt;
  return delay;
}

class Words {
 public:
  explicit Words(const Members& members) : members_(members) {}

  [[nodiscard]] std::string_view of(std::string_view member) const {
    const auto found = members_.find(member);
    return found == members_.end() ? std::string_view() : found->second;
  }
  [[nodiscard]] bool has(std::string_view member) const { return members_.count(member) != 0; }
  [[nodiscard]] bool has_any(std::initializer_list<std::string_view> members) const {
    return std::any_of(members.begin(), members.end(), [&](auto each) { return has(each); });
  }

 private:
  const Members& members_;
};

Result<JobOutcome> failure_of(const Words& words) {
  const auto [code, detail] = failure_words(words.of("code"), words.of("detail"));
  auto outcome = words.of("outcome") == "retry" ? JobOutcome::retry(code, detail)
                                                : JobOutcome::fail(code, detail);
  if (!words.has("delay")) return outcome;
  if (outcome.kind == JobOutcome::Kind::fail) {
    return bad_line("fail does not take a delay; use retry, or remove the delay.");
  }
  outcome.delay = parse_delay(words.of("delay"));
  if (!outcome.delay)
    return bad_line("delay must be a duration of at most 30 days, such as \"30s\".");
  return outcome;
}

Result<JobOutcome> outcome_of(const Words& words) {
  const auto outcome = words.of("outcome");
  if (words.has("result") && outcome != "done") return bad_line("Only done takes a result.");
  if (outcome == "retry" || outcome == "fail") return failure_of(words);
  if (outcome == "snooze") {
    const auto delay = parse_delay(words.of("delay"));
    if (words.has_any({"code", "detail"}) || !delay) {
      return bad_line("snooze takes only a delay, of at most 30 days, such as \"30s\".");
    }
    return JobOutcome::snooze(*delay);
  }
  if (outcome != "done" && outcome != "cancelled") {
    return bad_line("outcome is unknown; write done, retry, fail, snooze or cancelled.");
  }
  if (words.has_any({"code", "detail", "delay"})) {
    return bad_line(fmt::format("{} takes no other fields; remove them.", outcome));
  }
  if (words.has("result")) return JobOutcome::done_with(words.of("result"));
  return outcome == "done" ? JobOutcome::done() : JobOutcome::cancelled();
}

}  // namespace

Result<JobOutcome> parse_result_line(std::string_view line) {
  if (line.size() > most_result_line_bytes)
    return bad_line("It is too long; the maximum is 16 KiB.");
  if (line.ends_with('\n')) line.remove_suffix(1);
  if (line.find('\n') != std::string_view::npos) {
    return bad_line("There are several lines; write one.");
  }
  LineReader reader;
  // Bytes that are no UTF-8 would be no JSON, and the code beside them would be lost.
  nlohmann::json::sax_parse(clean_text(line, line.size()), &reader);
  if (!reader.fault().empty()) return bad_line(reader.fault());
  return outcome_of(Words(reader.members()));
}

}  // namespace postrider::runner
