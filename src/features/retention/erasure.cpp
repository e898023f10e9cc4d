#include "features/retention/erasure.hpp"

#include <functional>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/job.hpp>

#include "store/common/list_parameters.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::int64_t erasure_slice_rows = 1000;

/// An event has one such row, or one for each of its unfinished deliveries.
struct Candidate {
  std::int64_t seq = 0;
  std::string id;
  std::string type;
  std::optional<Timestamp> routed_at;
  bool passes_filter = false;  ///< apart from the aggregate
  bool has_aggregate = false;
  std::string headers;
  bool has_content = false;
  bool has_output = false;  ///< A job or a delivery may have copied something from it.
  std::string open_status;
  std::string open_delivery;

  [[nodiscard]] bool is_finished() const { return routed_at && open_status.empty(); }
};

auto candidate_columns(Candidate& row) {
  return std::tie(row.seq, row.id, row.type, row.routed_at, row.passes_filter, row.has_aggregate,
                  row.headers, row.has_content, row.has_output, row.open_status, row.open_delivery);
}

std::string stored_header(const std::string& headers, std::string_view name) {
  const auto parsed = nlohmann::json::parse(headers, nullptr, false);
  const auto value = parsed.find(name);
  return value != parsed.end() && value->is_string() ? value->get<std::string>() : std::string();
}

bool is_selected(const Candidate& row, const EventSelection& selection) {
  if (!selection.saga_ids.empty() &&
      selection.saga_ids.contains(stored_header(row.headers, "saga-id"))) {
    return true;
  }
  if (!row.passes_filter || (selection.seqs && !selection.seqs->contains(row.seq))) return false;
  const auto cause = selection.filter.value_or(ErasureFilter()).cause();
  return cause.empty() || row.has_aggregate || stored_header(row.headers, cause_header) == cause;
}

Result<std::vector<Candidate>> find_candidates(Tables& tables, const EventSelection& selection,
                                               Seq after, Seq last) {
  const auto filter = selection.filter.value_or(ErasureFilter());
  const auto aggregate = filter.aggregate.value_or(Aggregate{});
  auto rows = POSTRIDER_TRY(tables.select("erasure_candidates",
                                          {{":after", after.value()},
                                           {":last", last.value()},
                                           {":by_filter", selection.filter ? "yes" : ""},
                                           {":by_saga", selection.saga_ids.empty() ? "" : "yes"},
                                           {":by_time", filter.before ? "yes" : ""},
                                           {":before", filter.before.value_or(Timestamp())},
                                           {":type", filter.type},
                                           {":text", filter.text},
                                           {":escaped_text", filter.escaped_text},
                                           {":aggregate_type", aggregate.type},
                                           {":aggregate_id", aggregate.id}},
                                          candidate_columns));
  std::erase_if(rows, [&](const Candidate& row) {
    return !(row.has_content || row.has_output) || !is_selected(row, selection);
  });
  return rows;
}

/// What an unfinished event no longer needs goes at once, and the rest when it is finished.
Result<void> clear_events(Tables& tables, const std::vector<Candidate>& events) {
  const auto clear = [&](std::initializer_list<std::string_view> statements,
                         const auto& applies) -> Result<void> {
    std::vector<std::int64_t> seqs;
    for (const auto& event : events) {
      if (applies(event)) seqs.push_back(event.seq);
    }
    if (seqs.empty()) return {};
    for (const auto statement : statements)
      POSTRIDER_TRY(tables.execute_queued(statement, {store::seq_list(seqs)}));
    return {};
  };
  POSTRIDER_TRY(
      clear({"erasure_delete_results", "erasure_delete_errors", "erasure_delete_excerpts"},
            [](const Candidate& event) { return event.has_output; }));
  POSTRIDER_TRY(clear({"erasure_clear_events"}, [](const Candidate& event) {
    return event.is_finished() && event.has_content;
  }));
  POSTRIDER_TRY(
      clear({"erasure_clear_deliveries", "erasure_clear_failures"},
            [](const Candidate& event) { return event.is_finished() && event.has_output; }));
  return clear({"erasure_clear_keys"}, std::mem_fn(&Candidate::is_finished));
}

std::string event_name(const Candidate& event) {
  const auto name = fmt::format("{} ({}", event.id, event.type);
  if (event.is_finished()) return name + ")";
  return fmt::format("{}, {})", name, event.routed_at ? event.open_status : "not routed yet");
}

}  // namespace

Result<ErasureSlice> erase_slice(Database& database, const EventSelection& selection, Seq after,
                                 const std::optional<Operator>& who, Deadline deadline) {
  return transact(database, deadline, [&](Tables& tables) -> Result<ErasureSlice> {
    const auto last = POSTRIDER_TRY(tables.first<std::int64_t>(
        "erasure_slice_end", {{":after", after.value()}, {":limit", erasure_slice_rows}}));
    ErasureSlice slice;
    if (!last) return slice;
    slice.last = Seq(*last);
    const auto candidates = POSTRIDER_TRY(find_candidates(tables, selection, after, Seq(*last)));
    std::int64_t previous = 0;
    for (const auto& row : candidates) {
      const auto delivery = Uuid::parse(row.open_delivery);
      if (delivery && row.open_status == "failed") slice.dead_letters.emplace_back(*delivery);
      if (std::exchange(previous, row.seq) == row.seq) continue;
      (row.is_finished() ? slice.events.erased : slice.events.left).add(event_name(row));
    }
    if (who) POSTRIDER_TRY(clear_events(tables, candidates));
    const auto erased = slice.events.erased.count();
    if (!who || erased == 0) return slice;
    const auto cause = selection.filter.value_or(ErasureFilter()).cause();
    POSTRIDER_TRY(tables.audit(*who, "erase", cause.empty() ? "events" : cause,
                               fmt::format("{} events", erased)));
    return slice;
  });
}

}  // namespace postrider::maintenance
