#include "faults/simulation/sql_script.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <future>
#include <list>
#include <sstream>
#include <stdexcept>
#include <utility>

#include <gtest/gtest.h>

#include "simulator/sql_table.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using namespace simulation;

/// In the order of `SqlStatus`.
constexpr std::array status_names{"ok",        "no_row",   "waits",    "busy",
                                  "duplicate", "deadlock", "conflict", "aborted"};

bool ends_transaction(const std::string& verb) {
  return verb == "commit" || verb == "rollback" || verb == "die";
}

class ScriptedModel {
 public:
  explicit ScriptedModel(Dialect dialect) : sql_(dialect) {
    const auto id = sql_.begin();
    (void)table_.insert(id, 1, 10);
    (void)table_.insert(id, 2, 20);
    first_xid_ = sql_.xid(id);
    sql_.commit(id);
  }

  std::string execute(const ScriptedStatement& statement) {
    const auto& verb = statement.verb;
    auto& id = transactions_.at(statement.session);
    if (verb == "begin" || verb == "repeatable") {
      id = sql_.begin(verb == "begin" ? Isolation::read_committed : Isolation::repeatable_read);
      return "ok";
    }
    if (ends_transaction(verb)) {
      verb == "commit" ? (void)sql_.commit(id) : sql_.roll_back(id);
      return "ok";
    }
    if (!sql_.is_open(id)) return "aborted";
    if (verb == "select") return select(id);
    if (verb == "nextval") return std::to_string(sql_.next_value()) + " ";
    if (verb == "xid") return xid_text(sql_.xid(id));
    if (verb == "snapshot") return snapshot();
    return status_names.at(static_cast<std::size_t>(write(id, verb, statement.key)));
  }

 private:
  SqlStatus write(TransactionId id, const std::string& verb, int key) {
    if (verb == "insert") return table_.insert(id, key, 0);
    if (verb == "claim") return table_.insert(id, key, 0, IfDuplicate::ignore);
    if (verb == "add") return table_.update(id, key, [](int& value) { return ++value > 0; });
    if (verb == "swap") return table_.update(id, key, [](int& value) { return value++ == 10; });
    if (verb == "delete") return table_.erase(id, key);
    if (verb == "share") return table_.lock(id, key, LockMode::share);
    if (verb == "lock") return table_.lock(id, key, LockMode::exclusive);
    if (verb == "nowait") return table_.lock(id, key, LockMode::exclusive, IfLocked::nowait);
    if (verb == "skip") return table_.lock(id, key, LockMode::exclusive, IfLocked::skip);
    if (verb == "advisory") return sql_.acquire(id, advisory_, LockMode::exclusive);
    throw std::invalid_argument("unknown verb: " + verb);
  }

  std::string select(TransactionId id) const {
    std::string text;
    table_.scan(id, [&](auto key, int value) {
      text += std::to_string(key) + "|" + std::to_string(value) + " ";
    });
    return text;
  }

  /// Those in progress, then xmax.
  std::string snapshot() const {
    const auto taken = sql_.snapshot();
    std::string text;
    for (const auto xid : taken.in_progress)
      text += xid_text(xid);
    return text + xid_text(taken.xmax);
  }

  std::string xid_text(std::uint64_t xid) const { return std::to_string(xid - first_xid_) + " "; }

  SqlDatabase sql_;
  SqlTable<int> table_{sql_};
  SqlLock advisory_;
  std::uint64_t first_xid_ = 0;
  std::array<TransactionId, scripted_sessions> transactions_{};
};

class SideBySide {
 public:
  SideBySide(Dialect dialect, ScriptedDatabase& real) : model_(dialect), real_(real) {}

  void step(const ScriptedStatement& statement) {
    ASSERT_FALSE(is_waiting(statement.session)) << "the script uses a session that waits";
    const bool was_open =
        std::exchange(open_.at(statement.session), !ends_transaction(statement.verb));
    if (!was_open && statement.verb != "repeatable") send({statement.session, "begin"});
    send(statement);
  }

  void commit_all() {
    for (std::size_t turn = 0; turn < scripted_sessions * scripted_sessions; ++turn) {
      const auto session = turn % scripted_sessions;
      if (open_.at(session) && !is_waiting(session)) step({session, "commit"});
    }
  }

 private:
  struct Pending {
    ScriptedStatement statement;
    std::future<std::string> answer;
  };

  // The new statement first; then those that it may have set free, the longest waiting first.
  void send(const ScriptedStatement& statement) {
    Pending sent{statement, std::async(std::launch::async,
                                       [this, statement] { return real_.execute(statement); })};
    const bool answered = compare(sent);
    waiting_.remove_if([&](Pending& pending) { return compare(pending); });
    if (!answered) waiting_.push_back(std::move(sent));
  }

  /// True when the real database has answered. A wait counts only where the model expects one or
  /// after the deadline, as a database may also wait for a moment, before it detects a deadlock.
  bool compare(Pending& pending) {
    const auto& [session, verb, key] = pending.statement;
    const auto expected = model_.execute(pending.statement);
    const auto deadline = std::chrono::steady_clock::now() + 60s;
    while (pending.answer.wait_for(1ms) != std::future_status::ready) {
      if (expected == "waits" && real_.waits(session)) return false;
      if (std::chrono::steady_clock::now() < deadline) continue;
      ADD_FAILURE() << verb << " gets no answer; the model says " << expected;
      return false;
    }
    EXPECT_EQ(pending.answer.get(), expected)
        << "session " << session << ": " << verb << " " << key;
    return true;
  }

  bool is_waiting(std::size_t session) const {
    return std::ranges::any_of(
        waiting_, [&](const Pending& pending) { return pending.statement.session == session; });
  }

  ScriptedModel model_;
  ScriptedDatabase& real_;
  std::array<bool, scripted_sessions> open_{};
  std::list<Pending> waiting_;
};

}  // namespace

void expect_same_results(Dialect dialect, ScriptedDatabase& real, const std::string& script) {
  SCOPED_TRACE(script);
  real.reset();
  SideBySide both(dialect, real);
  std::istringstream steps(script);
  for (std::string text; std::getline(steps, text, ';');) {
    char session = 'A';
    ScriptedStatement statement;
    std::istringstream(text) >> session >> statement.verb >> statement.key;
    statement.session = static_cast<std::size_t>(session - 'A');
    both.step(statement);
  }
  both.commit_all();
  both.step({0, "select"});
  both.commit_all();
}

}  // namespace postrider::testing
