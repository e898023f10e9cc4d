#pragma once
/// \file
/// The audit log. A line is written in the transaction of the change that it describes.

#include <string>
#include <string_view>

#include <postrider/operations.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

struct AuditLine {
  const Operator& who;
  std::string_view action;
  std::string object;
  std::string detail = {};
};

inline Result<void> write_audit(Session& session, const AuditLine& line, Timestamp now) {
  auto row = session.named("audit_insert");
  row.bind(":now", now).bind(":who", line.who.name).bind(":reason", line.who.reason);
  return row.bind(":action", line.action)
      .bind(":object", line.object)
      .bind(":detail", line.detail)
      .run_queued();
}

/// Runs `change` in a transaction. It is given the time and returns whether it changed anything.
/// Only then is `line` written.
template <class Change>
Result<bool> change_with_audit(Connection& connection, const AuditLine& line,
                               std::optional<Timestamp> now, Deadline deadline, Change change) {
  return connection.write_at(now, deadline, [&](Timestamp at) -> Result<bool> {
    if (Result<bool> changed = change(at); !changed || !*changed) return changed;
    if (auto written = write_audit(connection, line, at); !written) return written.error();
    return true;
  });
}

}  // namespace postrider::store
