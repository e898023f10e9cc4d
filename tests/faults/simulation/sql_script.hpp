#pragma once
/// \file
/// Plays a script of up to three sessions on the SQL model and on a real database, side by side.
///
/// A script is "A add 1; B lock 1; A commit": session, verb, key. The table t(k, v) starts with the
/// rows (1, 10) and (2, 20). A session's first statement begins its transaction.

#include <cstddef>
#include <string>

#include "simulator/sql_database.hpp"

namespace postrider::testing {

inline constexpr std::size_t scripted_sessions = 3;

struct ScriptedStatement {
  std::size_t session = 0;
  std::string verb;
  int key = 0;
};

class ScriptedDatabase {
 public:
  virtual ~ScriptedDatabase() = default;
  /// Puts back the table and the sequence.
  virtual void reset() = 0;
  /// Blocks. Returns what was read, or the name of a `SqlStatus`. Called on a thread per session.
  virtual std::string execute(const ScriptedStatement& statement) = 0;
  /// Whether the database itself says that the session waits for a lock.
  virtual bool waits(std::size_t session) = 0;
};

/// Expects equal answers and the same sessions waiting after every step, and equal rows in the end.
void expect_same_results(simulation::Dialect dialect, ScriptedDatabase& real,
                         const std::string& script);

}  // namespace postrider::testing
