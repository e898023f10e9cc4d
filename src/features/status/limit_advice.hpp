#pragma once
/// \file
/// Says what to do about the counts and ages that `check` and `doctor` judge. The features'
/// backlogs bring their own advice.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "cli/session.hpp"
#include "features/common/readers.hpp"

namespace postrider::cli {

/// What the role may not read only makes the advice less exact.
///
/// Ownership: borrows both arguments. Thread safety: one thread at a time.
class LimitAdvice {
 public:
  LimitAdvice(const Session& session, const Status& status) : session_(session), status_(status) {}

  /// Returns lines about one row of `check` that is exceeded, or nothing if others explain it.
  [[nodiscard]] std::string of_exceeded(std::string_view check) const;
  /// These two return lines, or nothing if there is no such problem.
  [[nodiscard]] std::string of_held_events() const;
  [[nodiscard]] std::string of_missing_reader(const Console& console) const;

  /// Makes the findings of `diagnose_work` name this database's types and processes.
  void refine(std::vector<Finding>& findings) const;

 private:
  struct Held {
    std::string problem;
    std::string remedy;
  };

  struct Named {
    std::string subject;  ///< It begins a sentence.
    std::string word;     ///< the route in a command line
    std::string listing;  ///< the command that shows why its work has failed
  };

  [[nodiscard]] const StoredRoutes& stored() const;
  [[nodiscard]] Readers readers() const;
  [[nodiscard]] Named named(const std::string& route) const;
  [[nodiscard]] Held held() const;
  [[nodiscard]] std::string of_due_work() const;
  [[nodiscard]] std::string of_dead_letters() const;
  [[nodiscard]] std::string of_moved_types(const std::string& route) const;
  [[nodiscard]] std::string of_jobs_behind(const std::string& route,
                                           const std::vector<std::string>& types) const;

  const Session& session_;
  const Status& status_;
  mutable std::optional<StoredRoutes> stored_;  // It is read only if there is a problem.
};

}  // namespace postrider::cli
