#pragma once
/// \file
/// Says what to do about the counts and ages that `check` and `doctor` judge. The features'
/// backlogs bring their own advice.

#include <string>
#include <string_view>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "cli/session.hpp"
#include "features/common/readers.hpp"

namespace postrider::cli {

/// What the role may not read only makes the advice less exact.
///
/// Ownership: borrows both arguments.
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

  [[nodiscard]] Readers readers() const;
  [[nodiscard]] Held held() const;
  [[nodiscard]] std::string of_due_work() const;
  [[nodiscard]] std::string of_dead_letters() const;

  const Session& session_;
  const Status& status_;
};

}  // namespace postrider::cli
