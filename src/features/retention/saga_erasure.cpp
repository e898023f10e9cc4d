#include "features/retention/saga_erasure.hpp"

#include <map>
#include <vector>

#include <fmt/format.h>

#include "cli/fair_turns.hpp"
#include "cli/session.hpp"
#include "saga/code_journal.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t saga_page_rows = 200;

/// Erases each saga in a transaction of its own, because a child locks its parent when it ends.
class SagaEraser {
 public:
  SagaEraser(const Session& session, const std::optional<Operator>& who)
      : session_(session), who_(who), database_(session.backend().saga_store()) {}

  Result<SagaErasure> erase_family(const std::string& name, const std::string& key) {
    const auto root = transact(*database_, session_.deadline(), [&](Tables& open) {
      return saga_sql::SagaTables(open.session(), system_clock())
          .get(core::derived_id("saga", name, key));
    });
    if (!root) return root.error();
    std::multimap<std::string, std::string> children;
    const auto listed = for_each_row(
        "journal_children", root->started_at, {}, {SqlType::text, SqlType::text, SqlType::time},
        [&](const SqlRow& row) -> Result<void> {
          children.emplace(saga_sql::as_text(row[1]), saga_sql::as_text(row[0]));
          return {};
        });
    if (!listed) return listed.error();
    for (std::vector pending{root->id}; !pending.empty();) {
      const auto id = pending.back();
      pending.pop_back();
      const auto is_erased = POSTRIDER_TRY(erase(id));
      if (!is_erased) continue;
      totals_.finished.insert(id);
      for (auto [child, end] = children.equal_range(id); child != end; ++child)
        pending.push_back(child->second);
    }
    return totals_;
  }

  Result<SagaErasure> erase_older_than(milliseconds age) {
    const auto now =
        transact(*database_, session_.deadline(), [](Tables& open) { return open.now(); });
    if (!now) return now.error();
    const auto listed =
        for_each_row("journal_finished", Timestamp(), *now - age, {SqlType::text, SqlType::time},
                     [&](const SqlRow& row) -> Result<void> {
                       const auto done = erase(saga_sql::as_text(row[0]));
                       return done ? Result<void>() : done.error();
                     });
    if (!listed) return listed.error();
    return totals_;
  }

 private:
  /// Pages through a statement whose first column is an id, and whose last is the time it sorts by.
  template <class Visit>
  Result<void> for_each_row(std::string_view statement, Timestamp since,
                            std::optional<Timestamp> before, const std::vector<SqlType>& columns,
                            const Visit& visit) {
    for (std::string after;;) {
      saga_sql::Parameters parameters{
          {":since", since}, {":after", after}, {":limit", saga_page_rows}};
      if (before) parameters.push_back({":before", *before});
      const auto rows = transact(*database_, session_.deadline(), [&](Tables& open) {
        return saga_sql::query(open.session(), statement, parameters, columns);
      });
      if (!rows) return rows.error();
      if (rows->empty()) return {};
      for (const auto& row : *rows)
        POSTRIDER_TRY(visit(row));
      after = saga_sql::as_text(rows->back().front());
      since = saga_sql::as_time(rows->back().back());
      turns_.next();
    }
  }

  /// False if the saga still needs its data.
  Result<bool> erase(const std::string& id) {
    using saga_sql::Erasure;
    const auto outcome =
        transact(*database_, session_.deadline(), [&](Tables& open) -> Result<Erasure> {
          saga_sql::SagaTables tables(open.session(), system_clock());
          auto done = saga_sql::CodeJournal(tables).erase(id, !who_);
          if (!done && done.error().code == ErrorCode::not_found) return Erasure::done_before;
          if (!done || !who_ || *done != Erasure::done) return done;
          POSTRIDER_TRY(open.audit(*who_, "erase", id, "1 saga"));
          return done;
        });
    if (!outcome) return outcome.error();
    if (*outcome == Erasure::done) ++totals_.erased;
    if (*outcome == Erasure::not_finished) ++totals_.unfinished;
    return *outcome != Erasure::not_finished;
  }

  const Session& session_;
  const std::optional<Operator>& who_;
  std::unique_ptr<Database> database_;
  FairTurns turns_{system_clock()};
  SagaErasure totals_;
};

}  // namespace

Result<SagaErasure> erase_saga(const Session& session, const std::string& name_and_key,
                               const std::optional<Operator>& who) {
  const auto slash = name_and_key.find('/');
  if (slash == std::string::npos) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "--saga is not NAME/KEY. Write it like place_order/17.", "erase", ""};
  }
  return SagaEraser(session, who)
      .erase_family(name_and_key.substr(0, slash), name_and_key.substr(slash + 1));
}

Result<SagaErasure> erase_old_sagas(const Session& session, milliseconds age,
                                    const std::optional<Operator>& who) {
  return SagaEraser(session, who).erase_older_than(age);
}

}  // namespace postrider::cli
