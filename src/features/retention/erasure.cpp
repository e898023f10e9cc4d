#include "features/retention/erasure.hpp"

#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "features/common/statements.hpp"
#include "features/excerpts/excerpts.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::int64_t erasure_slice_rows = 1000;
// Without an age, also what a writer has dated into the future is selected.
constexpr milliseconds any_age = -std::chrono::years(200);

struct Candidates {
  std::set<std::int64_t> finished;
  std::set<std::int64_t> unfinished;
  std::vector<DeliveryId> dead_letters;
};

bool names_one_of(const std::set<std::string>& saga_ids, const std::string& headers) {
  const auto parsed = nlohmann::json::parse(headers, nullptr, false);
  const auto id = parsed.find("saga-id");
  return id != parsed.end() && id->is_string() && saga_ids.contains(id->get<std::string>());
}

Result<Candidates> find_candidates(SqlSession& session, const ErasureFilter& filter, Seq after,
                                   Seq last) {
  auto selection = erasure_selection(session, filter, after, last);
  if (!selection) return selection.error();
  selection->push_back({":with_headers", std::int64_t{filter.saga_ids ? 1 : 0}});
  const auto found =
      run(session, "erasure_candidates", std::move(selection).value(),
          {SqlType::integer, SqlType::time, SqlType::text, SqlType::text, SqlType::text});
  if (!found) return found.error();
  Candidates candidates;
  for (const auto& row : found->rows) {
    if (filter.saga_ids && !names_one_of(*filter.saga_ids, text_of(row[4]))) continue;
    const auto status = text_of(row[2]);
    const bool finished = nullable<Timestamp>(row[1]) && status.empty();
    (finished ? candidates.finished : candidates.unfinished).insert(std::get<std::int64_t>(row[0]));
    const auto delivery = Uuid::parse(text_of(row[3]));
    if (delivery && status == "failed") candidates.dead_letters.emplace_back(*delivery);
  }
  return candidates;
}

Result<void> clear_content(SqlSession& session, const std::set<std::int64_t>& seqs,
                           const ErasureFilter& filter, const Operator& who) {
  for (const auto seq : seqs) {
    for (const auto* statement : {"erasure_clear_event", "erasure_clear_checkpoints"}) {
      if (auto done = run(session, statement, {{":seq", seq}}); !done) return done.error();
    }
  }
  const auto& aggregate = filter.aggregate;
  return write_audit(session, who, "erase",
                     aggregate ? fmt::format("{}/{}", aggregate->type, aggregate->id) : "events",
                     fmt::format("{} events", seqs.size()));
}

Result<void> delete_results(SqlSession& session, const ErasureFilter& filter, Seq after, Seq last) {
  auto found = run(session, "has_job_results_and_schedules", {}, {SqlType::integer});
  if (found && !found->rows.empty()) {
    auto selection = erasure_selection(session, filter, after, last);
    if (!selection) return selection.error();
    found = run(session, "erasure_results", std::move(selection).value(), {SqlType::text});
  }
  if (!found) return found.error();
  for (const auto& row : found->rows) {
    const auto done = run(session, "erasure_delete_result", {{":id", row[0]}});
    if (!done) return done.error();
  }
  return {};
}

}  // namespace

Result<std::vector<SqlParameter>> erasure_selection(SqlSession& session,
                                                    const ErasureFilter& filter, Seq after,
                                                    Seq last) {
  const auto now = database_time(session);
  if (!now) return now.error();
  const auto aggregate = filter.aggregate.value_or(Aggregate{});
  return std::vector<SqlParameter>{{":after", after.value()},
                                   {":last", last.value()},
                                   {":before", *now - filter.older_than.value_or(any_age)},
                                   {":aggregate_type", aggregate.type},
                                   {":aggregate_id", aggregate.id}};
}

Result<ErasureSlice> erase_slice(SagaStore& database, const ErasureFilter& filter, Seq after,
                                 const std::optional<Operator>& who, Deadline deadline) {
  // To the statement an empty id means all aggregates, and an unset shell variable makes one.
  if (filter.aggregate && filter.aggregate->id.empty()) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "the aggregate's id is empty. Write TYPE/ID, such as order/1.", "erase", ""};
  }
  std::set<std::int64_t> cleared;
  const auto work = [&](SqlSession& session) -> Result<ErasureSlice> {
    const auto end =
        run(session, "erasure_slice_end",
            {{":after", after.value()}, {":limit", erasure_slice_rows}}, {SqlType::integer});
    if (!end) return end.error();
    const auto last = nullable<std::int64_t>(end->rows.at(0).at(0));
    if (!last) return ErasureSlice{};
    const auto found = find_candidates(session, filter, after, Seq(*last));
    if (!found) return found.error();
    cleared = found->finished;
    if (who && session.dialect() == SqlDialect::sqlite) {
      if (auto set = run(session, "overwrite_freed_pages"); !set) return set.error();
    }
    if (who) {
      if (auto done = delete_results(session, filter, after, Seq(*last)); !done)
        return done.error();
    }
    if (who && !found->finished.empty()) {
      if (auto done = clear_content(session, found->finished, filter, *who); !done)
        return done.error();
    }
    return ErasureSlice{std::ssize(found->finished), std::ssize(found->unfinished),
                        found->dead_letters, Seq(*last)};
  };
  auto slice = in_transaction<ErasureSlice>(database, deadline, work);
  if (!slice || !who) return slice;
  if (filter.saga_ids && slice->last) {
    for (const auto seq : cleared) {
      if (auto done = erase_excerpts(database, filter, Seq(seq - 1), Seq(seq), deadline); !done)
        return done.error();
    }
    return slice;
  }
  // Nobody can tell whose event an orphaned excerpt quotes, so all of them go at the end.
  const auto erased = slice->last ? erase_excerpts(database, filter, after, *slice->last, deadline)
                                  : delete_orphaned_excerpts(database, deadline);
  if (!erased) return erased.error();
  return slice;
}

}  // namespace postrider::maintenance
