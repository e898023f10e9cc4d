#include "features/retention/erasure.hpp"

#include <set>

#include <fmt/format.h>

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

Result<Candidates> find_candidates(SqlSession& session, const ErasureFilter& filter, Seq after,
                                   Seq last) {
  auto selection = erasure_selection(session, filter, after, last);
  if (!selection) return selection.error();
  const auto found = run(session, "erasure_candidates", std::move(selection).value(),
                         {SqlType::integer, SqlType::time, SqlType::text, SqlType::text});
  if (!found) return found.error();
  Candidates candidates;
  for (const auto& row : found->rows) {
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
  if (session.dialect() == SqlDialect::sqlite) {
    if (auto set = run(session, "overwrite_freed_pages"); !set) return set.error();
  }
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
  const auto work = [&](SqlSession& session) -> Result<ErasureSlice> {
    const auto end =
        run(session, "erasure_slice_end",
            {{":after", after.value()}, {":limit", erasure_slice_rows}}, {SqlType::integer});
    if (!end) return end.error();
    const auto last = nullable<std::int64_t>(end->rows.at(0).at(0));
    if (!last) return ErasureSlice{};
    const auto found = find_candidates(session, filter, after, Seq(*last));
    if (!found) return found.error();
    if (who && !found->finished.empty()) {
      if (auto done = clear_content(session, found->finished, filter, *who); !done)
        return done.error();
    }
    return ErasureSlice{std::ssize(found->finished), std::ssize(found->unfinished),
                        found->dead_letters, Seq(*last)};
  };
  auto slice = in_transaction<ErasureSlice>(database, deadline, work);
  if (!slice || !who) return slice;
  // Nobody can tell whose event an orphaned excerpt quotes, so all of them go at the end.
  const auto erased = slice->last ? erase_excerpts(database, filter, after, *slice->last, deadline)
                                  : delete_orphaned_excerpts(database, deadline);
  if (!erased) return erased.error();
  return slice;
}

}  // namespace postrider::maintenance
