#pragma once
/// \file
/// Groups failed jobs by cause. Jobs have the same cause if their names and failure codes are
/// equal, and their last errors differ only in numbers, ids and email addresses.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "features/common/fields.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

struct JobCause {
  std::string job;
  std::string code;
  std::string detail;   ///< In this and in `message`, an asterisk replaces each word that varies.
  std::string message;  ///< It is confidential, as is `id()`, with which a guess can be checked.

  /// Returns the value for `--cause`, which is a digest of the fields.
  [[nodiscard]] std::string id() const;
};

/// Returns the cause of each failed job of the events `low` to `high`, by the id of its row.
[[nodiscard]] Result<std::map<std::string, JobCause>> read_job_causes(Tables& tables,
                                                                      std::int64_t low,
                                                                      std::int64_t high,
                                                                      bool with_messages);

class CauseCounts {
 public:
  /// The first job of each cause becomes its example.
  void add(const JobCause& cause, const std::string& job_id);
  /// Returns a row for each cause, the most frequent first.
  [[nodiscard]] std::vector<Fields> rows(bool with_ids) const;

 private:
  struct Group {
    JobCause cause;
    std::string example;
    std::int64_t jobs = 0;
  };
  std::map<std::string, Group> groups_;
};

}  // namespace postrider::cli
