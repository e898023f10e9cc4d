#pragma once
/// \file
/// The checks of `postrider doctor` that are the same on several databases.

#include <set>
#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "store/common/finders/sweep.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

/// Compares the server's clock with `clock`.
Result<void> check_clocks(Session& session, const Clock& clock, const Examination& examination,
                          std::vector<Finding>& findings);

/// Looks for deliveries that contradict their events. It reads the whole table of deliveries.
Result<void> check_contradictions(Session& session, std::vector<Finding>& findings);

/// Reports tables of ours that an operator has partitioned. Requires: a database server.
Result<void> check_partitioning(Session& session, std::vector<Finding>& findings);

/// Looks for further sets of Postrider's tables, under another schema or prefix, in which work
/// waits that nobody serves. It must outlive the session, which keeps its statements.
class OtherTables {
 public:
  Result<void> check(Session& session, std::vector<Finding>& findings);

 private:
  Result<void> check_one(Session& session, const std::string& qualifier,
                         std::vector<Finding>& findings);

  DialectTexts texts_ = shared_statements();
  std::set<std::string> statements_;
};

/// Returns the read marks in `partitions_list` of SQLite and MariaDB.
[[nodiscard]] Result<StoredMarks> read_stored_marks(Session& session);

}  // namespace postrider::store
