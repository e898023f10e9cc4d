#include "features/status/gathered_reads.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace postrider::cli {
namespace {

/// What a longer chain still needs is asked query by query.
constexpr int max_gathered_rounds = 8;

std::string identity_of(const SqlCall& call) {
  std::string identity(call.text);
  for (const auto& [name, value] : call.parameters) {
    std::string text;
    if (const auto* number = std::get_if<std::int64_t>(&value)) text = std::to_string(*number);
    if (const auto* string = std::get_if<std::string>(&value)) text = *string;
    if (const auto* raw = std::get_if<SqlBytes>(&value)) text = raw->bytes;
    if (const auto* time = std::get_if<Timestamp>(&value))
      text = std::to_string(time->time_since_epoch().count());
    identity += fmt::format(" {} {} {} {}", name, value.index(), text.size(), text);
  }
  return identity;
}

class GatheringReader {
 public:
  explicit GatheringReader(Database& reader) : reader_(reader) {}

  Result<SqlAnswer> select(const SqlCall& call, Deadline deadline) {
    const Error postponed{ErrorCode::busy, Disposition::retry,
                          "it has not been read yet. Try again.", "cli", ""};
    const auto [known, is_new] = answers_.try_emplace(identity_of(call), postponed);
    if (is_new && rounds_ < max_gathered_rounds) {
      noted_.push_back(call);
    } else if (is_new) {
      known->second = reader_.select(call, deadline);
    }
    return known->second;
  }

  /// Returns false if no query was noted.
  bool answer_noted(milliseconds timeout) {
    if (noted_.empty()) return false;
    ++rounds_;
    const auto calls = std::exchange(noted_, {});
    auto answers = reader_.select_all(calls, Deadline::after(timeout));
    for (std::size_t i = 0; i < calls.size(); ++i) {
      auto& answer = answers_.at(identity_of(calls[i]));
      if (answers) {
        answer = std::move(answers->at(i));
      } else if (calls.size() == 1 || answers.error().code == ErrorCode::unavailable) {
        answer = answers.error();
      } else {  // A table that is missing, denied or locked must not hide the others.
        answer = reader_.select(calls[i], Deadline::after(timeout));
      }
    }
    return true;
  }

 private:
  Database& reader_;
  std::map<std::string, Result<SqlAnswer>> answers_;
  std::vector<SqlCall> noted_;
  int rounds_ = 0;
};

}  // namespace

void gather_reads(Tables& tables, const std::function<void(Tables&)>& read) {
  if (tables.is_diverted() || tables.dialect() == SqlDialect::sqlite) return read(tables);
  GatheringReader reader(tables.database());
  auto gathered = tables.diverted_to(std::bind_front(&GatheringReader::select, &reader));
  read(gathered);
  while (reader.answer_noted(tables.timeout()))
    read(gathered);
}

}  // namespace postrider::cli
