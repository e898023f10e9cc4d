#pragma once
/// \file
/// Connects a command's session with the code that reads and explains events.

#include <memory>
#include <string>

#include "cli/session.hpp"
#include "features/events/reasons.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// The connections that explanations need. Ownership: borrows the session.
class Inspection {
 public:
  explicit Inspection(const Session& session)
      : session_(session), tables_(tables_of(session)), jobs_(session.backend().job_operations()) {}

  [[nodiscard]] Tables& tables() { return tables_; }
  /// The result borrows from this object.
  Result<inspect::Explainer> explainer();
  Result<inspect::Reasons> reasons_of(const ListedDelivery& listed);

 private:
  const Session& session_;
  Tables tables_;
  std::unique_ptr<JobOperations> jobs_;
};

}  // namespace postrider::cli
