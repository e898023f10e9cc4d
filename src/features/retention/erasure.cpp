#include "features/retention/erasure.hpp"

#include <array>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "runtime/excerpts/excerpts.hpp"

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

/// The parameters by which a statement selects the events in (`after`, `last`] that fit `filter`.
Result<SqlParameters> erasure_selection(Tables& tables, const ErasureFilter& filter, Seq after,
                                        Seq last) {
  const auto now = tables.now();
  if (!now) return now.error();
  const auto aggregate = filter.aggregate.value_or(Aggregate{});
  return SqlParameters{{":after", after.value()},
                       {":last", last.value()},
                       {":before", *now - filter.older_than.value_or(any_age)},
                       {":aggregate_type", aggregate.type},
                       {":aggregate_id", aggregate.id}};
}

Result<Candidates> find_candidates(Tables& tables, const ErasureFilter& filter, Seq after,
                                   Seq last) {
  auto selection = erasure_selection(tables, filter, after, last);
  if (!selection) return selection.error();
  selection->push_back({":with_headers", std::int64_t{filter.saga_ids ? 1 : 0}});
  const auto found =
      tables.select<std::int64_t, std::optional<Timestamp>, std::string, std::string, std::string>(
          "erasure_candidates", std::move(selection).value());
  if (!found) return found.error();

  Candidates candidates;
  for (const auto& [seq, routed_at, status, delivery_id, headers] : *found) {
    if (filter.saga_ids && !names_one_of(*filter.saga_ids, headers)) continue;
    (routed_at && status.empty() ? candidates.finished : candidates.unfinished).insert(seq);
    const auto delivery = Uuid::parse(delivery_id);
    if (delivery && status == "failed") candidates.dead_letters.emplace_back(*delivery);
  }
  return candidates;
}

Result<void> clear_content(Tables& tables, const std::set<std::int64_t>& seqs,
                           const ErasureFilter& filter, const Operator& who) {
  for (const auto seq : seqs) {
    for (const auto* statement : {"erasure_clear_event", "erasure_clear_checkpoints"}) {
      if (auto done = tables.execute_queued(statement, {{":seq", seq}}); !done) return done.error();
    }
  }
  const auto& aggregate = filter.aggregate;
  return tables.audit(who, "erase",
                      aggregate ? fmt::format("{}/{}", aggregate->type, aggregate->id) : "events",
                      fmt::format("{} events", seqs.size()));
}

/// Data that handlers have produced.
struct JobOutput {
  const char* find;
  const char* erase;
};
constexpr std::array job_outputs{JobOutput{"erasure_results", "erasure_delete_result"},
                                 JobOutput{"erasure_errors", "erasure_delete_errors"}};

Result<void> delete_job_outputs(Tables& tables, const ErasureFilter& filter, Seq after, Seq last) {
  auto selection = POSTRIDER_TRY(erasure_selection(tables, filter, after, last));
  selection.push_back({":with_headers", std::int64_t{filter.saga_ids ? 1 : 0}});
  for (const auto& output : job_outputs) {
    const auto rows =
        POSTRIDER_TRY((tables.select<std::string, std::string>(output.find, selection)));
    for (const auto& [id, headers] : rows) {
      if (filter.saga_ids && !names_one_of(*filter.saga_ids, headers)) continue;
      POSTRIDER_TRY(tables.execute_queued(output.erase, {{":id", id}}));
    }
  }
  return {};
}

/// Deletes the excerpts of the events in (`after`, `last`] that `filter` selects, finished or not.
Result<void> erase_excerpts(Database& database, const ErasureFilter& filter, Seq after, Seq last,
                            Deadline deadline) {
  return delete_excerpts(database, deadline, [&](Tables& tables) -> Result<void> {
    const auto selection = POSTRIDER_TRY(erasure_selection(tables, filter, after, last));
    POSTRIDER_TRY(tables.execute("excerpts_erase", selection));
    return {};
  });
}

}  // namespace

Result<ErasureSlice> erase_slice(Database& database, const ErasureFilter& filter, Seq after,
                                 const std::optional<Operator>& who, Deadline deadline) {
  // To the statement an empty id means all aggregates, and an unset shell variable makes one.
  if (filter.aggregate && filter.aggregate->id.empty()) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "the aggregate's id is empty. Write TYPE/ID, such as order/1.", "erase", ""};
  }
  std::set<std::int64_t> cleared;
  const auto work = [&](Tables& tables) -> Result<ErasureSlice> {
    const auto last = POSTRIDER_TRY(tables.first<std::int64_t>(
        "erasure_slice_end", {{":after", after.value()}, {":limit", erasure_slice_rows}}));
    if (!last) return ErasureSlice{};
    const auto found = find_candidates(tables, filter, after, Seq(*last));
    if (!found) return found.error();
    cleared = found->finished;
    if (who) POSTRIDER_TRY(delete_job_outputs(tables, filter, after, Seq(*last)));
    if (who && !found->finished.empty()) {
      if (auto done = clear_content(tables, found->finished, filter, *who); !done)
        return done.error();
    }
    return ErasureSlice{std::ssize(found->finished), std::ssize(found->unfinished),
                        found->dead_letters, Seq(*last)};
  };
  auto slice = transact(database, deadline, work);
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
