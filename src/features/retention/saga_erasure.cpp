#include "features/retention/saga_erasure.hpp"

#include <map>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/fair_turns.hpp"
#include "cli/session.hpp"
#include "saga/code_journal.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t saga_page_rows = 200;

struct SagaPlace {
  std::string id;
  Timestamp started_at = {};
  bool has_text = false;
  std::string progress;  ///< It is empty unless it may name a cause.
};

auto saga_place_columns(SagaPlace& row) {
  return std::tie(row.id, row.started_at, row.has_text, row.progress);
}

bool selects_saga(const maintenance::ErasureFilter& filter, const SagaPlace& saga) {
  if (!saga.has_text || saga.started_at > filter.before.value_or(saga.started_at)) return false;
  if (!filter.aggregate) return true;
  const auto progress = nlohmann::json::parse(saga.progress, nullptr, false);
  const auto cause = progress.find("cause");
  return cause != progress.end() && *cause == filter.cause();
}

/// Erases each saga in a transaction of its own, because a child locks its parent when it ends.
class SagaEraser {
 public:
  SagaEraser(const Session& session, const std::optional<Operator>& who)
      : session_(session), who_(who), database_(session.backend().database()) {}

  Result<SagaErasure> erase_named(const std::string& name, const std::string& key) {
    const auto root = POSTRIDER_TRY(transact(*database_, session_.deadline(), [&](Tables& open) {
      return find_named(open, name, key);
    }));
    return erase_families({root.id}, root.started_at);
  }

  Result<SagaErasure> erase_matching(const maintenance::ErasureFilter& filter) {
    std::vector<std::string> roots;
    std::optional<Timestamp> first_start;
    for (SagaPlace last;; turns_.next()) {
      const auto rows = POSTRIDER_TRY(transact(*database_, session_.deadline(), [&](Tables& open) {
        return open.select(
            "erasure_sagas",
            {{":since", last.started_at},
             {":after", last.id},
             {":limit", saga_page_rows},
             {":text", filter.text},
             {":escaped_text", filter.escaped_text.empty() ? filter.text : filter.escaped_text}},
            saga_place_columns);
      }));
      if (rows.empty()) break;
      for (const auto& row : rows) {
        if (!selects_saga(filter, row)) continue;
        roots.push_back(row.id);
        if (!first_start) first_start = row.started_at;
      }
      last = rows.back();
    }
    if (!first_start) return totals_;
    return erase_families(std::move(roots), *first_start);
  }

  Result<SagaErasure> erase_finished(Timestamp before) {
    POSTRIDER_TRY(for_each_row("journal_finished", Timestamp(), before,
                               {SqlType::text, SqlType::time},
                               [&](const SqlRow& row) -> Result<void> {
                                 POSTRIDER_TRY(erase(as_text(row[0])));
                                 return {};
                               }));
    return totals_;
  }

 private:
  /// The id of a saga that is written as code follows from its key.
  static Result<SagaInstance> find_named(Tables& open, const std::string& name,
                                         const std::string& key) {
    const auto declared = POSTRIDER_TRY(
        open.rows("saga_key_lock", {{":saga", name}, {":key", key}}, {SqlType::text}));
    return saga_sql::SagaTables(open.session(), system_clock())
        .get(declared.empty() ? core::derived_id("saga", name, key)
                              : as_text(declared.front().front()));
  }

  /// `since` is the start of the oldest of them.
  Result<SagaErasure> erase_families(std::vector<std::string> pending, Timestamp since) {
    std::multimap<std::string, std::string> children;
    POSTRIDER_TRY(for_each_row("journal_children", since, {},
                               {SqlType::text, SqlType::text, SqlType::time},
                               [&](const SqlRow& row) -> Result<void> {
                                 children.emplace(as_text(row[1]), as_text(row[0]));
                                 return {};
                               }));
    for (std::set<std::string> seen; !pending.empty();) {
      const auto id = pending.back();
      pending.pop_back();
      if (!seen.insert(id).second) continue;
      const auto is_erased = POSTRIDER_TRY(erase(id));
      if (!is_erased) continue;
      totals_.finished.insert(id);
      for (auto [child, end] = children.equal_range(id); child != end; ++child)
        pending.push_back(child->second);
    }
    return totals_;
  }

  /// Pages through a statement whose first column is an id, and whose last is the time it sorts by.
  template <class Visit>
  Result<void> for_each_row(std::string_view statement, Timestamp since,
                            std::optional<Timestamp> before, const std::vector<SqlType>& columns,
                            const Visit& visit) {
    for (std::string after;;) {
      SqlParameters parameters{{":since", since}, {":after", after}, {":limit", saga_page_rows}};
      if (before) parameters.push_back({":before", *before});
      const auto rows = transact(*database_, session_.deadline(), [&](Tables& open) {
        return open.rows(statement, parameters, columns);
      });
      if (!rows) return rows.error();
      if (rows->empty()) return {};
      for (const auto& row : *rows)
        POSTRIDER_TRY(visit(row));
      after = as_text(rows->back().front());
      since = as_time(rows->back().back());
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
    if (*outcome == Erasure::done) totals_.sagas.erased.add(id);
    if (*outcome == Erasure::not_finished) totals_.sagas.left.add(id);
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
      .erase_named(name_and_key.substr(0, slash), name_and_key.substr(slash + 1));
}

Result<SagaErasure> erase_sagas(const Session& session, const maintenance::ErasureFilter& filter,
                                const std::optional<Operator>& who) {
  SagaEraser eraser(session, who);
  if (filter.aggregate || !filter.text.empty()) return eraser.erase_matching(filter);
  return filter.before ? eraser.erase_finished(*filter.before) : SagaErasure();
}

}  // namespace postrider::cli
