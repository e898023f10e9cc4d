#include "features/jobs/job_causes.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <span>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"

namespace postrider::cli {
namespace {

// Only the first 400 characters of a message are read. A pattern is shorter, so that the lengths
// of the replaced words do not decide where it ends.
constexpr std::size_t error_pattern_bytes = 160;

/// Tells whether `word` is a number such as that of "HTTP 503", which distinguishes causes.
bool is_status_number(std::string_view word, std::string previous) {
  constexpr std::array labels{"http", "status", "code", "error", "errno", "sqlstate"};
  for (char& c : previous)
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  constexpr std::array endings{"状态码", "错误码", "错误代码"};
  const auto is_ending = [&](std::string_view ending) { return previous.ends_with(ending); };
  return word.size() <= 5 &&
         (std::ranges::count(labels, previous) > 0 || std::ranges::any_of(endings, is_ending));
}

/// Chinese, Japanese and Thai have no spaces, and Korean has none after a number. So a word also
/// ends where characters of three or more bytes, which include all of these, begin or end.
std::string_view up_to_other_script(std::string_view word) {
  const auto is_wide = [](char lead) { return static_cast<unsigned char>(lead) >= 0xE0U; };
  const auto is_other = [&](char byte) {
    const bool continues = (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
    return !continues && is_wide(byte) != is_wide(word.front());
  };
  return {word.begin(), std::ranges::find_if(word, is_other)};
}

/// Returns the first line, with an asterisk for each word that has a digit or an at sign.
std::string error_pattern(std::string_view text) {
  text = text.substr(0, text.find('\n'));
  std::string pattern;
  std::string previous;
  while (!text.empty()) {
    auto word = up_to_other_script(text.substr(0, text.find_first_of(" \t\"'`()[]{}<>,;:=/?&")));
    word = word.substr(0, word.find_last_not_of('.') + 1);
    if (word.empty()) {
      pattern += text.front();
      text.remove_prefix(1);
      continue;
    }
    const bool varies = word.find_first_of("0123456789@") != std::string_view::npos;
    pattern += varies && !is_status_number(word, previous) ? "*" : word;
    previous = word;
    text.remove_prefix(word.size());
  }
  return clean_text(utf8_prefix(pattern, error_pattern_bytes), error_pattern_bytes);
}

}  // namespace

std::string JobCause::id() const {
  const auto digest = sha256({job, "\n", code, "\n", detail, "\n", message});
  return fmt::format("{:02x}", fmt::join(std::span(digest).first(6), ""));
}

Result<std::map<std::string, JobCause>> read_job_causes(Tables& tables, std::int64_t low,
                                                        std::int64_t high, bool with_messages) {
  const SqlParameters range{{":low", low}, {":high", high}};
  const auto failures = POSTRIDER_TRY(
      tables.select<std::string, std::string, std::string, std::string>("job_causes", range));
  std::map<std::string, JobCause> causes;
  for (const auto& [row, job, code, detail] : failures) {
    const bool is_type_name = code == "exception" && detail.find(' ') == std::string::npos;
    causes[row] = {job, code, is_type_name ? detail : error_pattern(detail), ""};
  }
  if (!with_messages) return causes;
  const auto messages =
      POSTRIDER_TRY(tables.select<std::string, std::string>("job_cause_messages", range));
  for (const auto& [row, message] : messages) {
    if (causes.contains(row)) causes[row].message = error_pattern(message);
  }
  return causes;
}

void CauseCounts::add(const JobCause& cause, const std::string& job_id) {
  ++groups_.try_emplace(cause.id(), Group{cause, job_id}).first->second.jobs;
}

std::vector<Fields> CauseCounts::rows(bool with_ids) const {
  std::multimap<std::int64_t, const Group*, std::greater<>> by_size;
  for (const auto& [id, group] : groups_)
    by_size.emplace(group.jobs, &group);
  std::vector<Fields> rows;
  for (const auto& [jobs, group] : by_size) {
    const auto& cause = group->cause;
    auto& fields = rows.emplace_back();
    fields.add("cause", cause.id()).null_if(!with_ids);
    fields.add("jobs", jobs).add("job", cause.job).add("failure_code", cause.code);
    fields.add_or_null("failure_detail", cause.detail).add_or_null("error_message", cause.message);
    fields.add("example_id", group->example);
  }
  return rows;
}

}  // namespace postrider::cli
