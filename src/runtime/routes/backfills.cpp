#include "runtime/routes/backfills.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/chunks.hpp"
#include "engine/route_member.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_jobs.hpp"
#include "runtime/routes/route_places.hpp"
#include "store/common/event_row.hpp"
#include "store/common/list_parameters.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::runtime {
namespace {

using BackfillPurpose = transfer::Backfill::Purpose;

/// An event only costs a bit here, so a page has this many times the events of other transfers.
constexpr std::size_t backfill_page_factor = 8;
constexpr std::size_t max_deleted_jobs = 2000;

struct RetainedEvent {
  store::EventRow event;
  bool is_routed = false;
  bool is_erased = false;
};

auto retained_columns(RetainedEvent& row) {
  auto& event = row.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.type,
                  event.headers, event.created_at, event.available_at, row.is_routed,
                  row.is_erased);
}

/// The default selects every event that has its content.
struct BackfillSelection {
  Timestamp since = Timestamp::min();
  Timestamp until = Timestamp::max();
  std::string type;
  Aggregate aggregate;
  bool with_erased = false;

  [[nodiscard]] bool has(const Event& event) const {
    if (event.created_at < since || event.created_at > until) return false;
    if (!aggregate.id.empty() && event.aggregate != aggregate) return false;
    if (type.empty()) return true;
    Route type_filter;
    type_filter.events = {type};
    return matches(type_filter, event.type);
  }
};

auto backfill_selection_columns(BackfillSelection& row) {
  return std::tie(row.since, row.until, row.type, row.aggregate.type, row.aggregate.id,
                  row.with_erased);
}

class BackfillPage {
 public:
  BackfillPage(Tables& tables, const RouteRegistry& registry, const Transfer& transfer)
      : tables_(tables),
        registry_(registry),
        backfill_(*transfer.as<transfer::Backfill>()),
        after_(transfer.after_seq),
        jobs_(registry, transfer.from) {}

  Result<core::TransferPage> prepare(std::size_t max_events) {
    std::vector<BackfillSelection> selection(1);
    if (backfill_.purpose == BackfillPurpose::replay) {
      selection = POSTRIDER_TRY(tables_.select(
          "route_backfill_selection", {{":id", backfill_.replay}}, backfill_selection_columns));
    }
    // The replay has been cancelled, or the route forgotten.
    if (selection.empty() || !jobs_.route()) return core::TransferPage();
    POSTRIDER_TRY(find_end(max_events));
    POSTRIDER_TRY(read_events(selection.front()));
    if (page_.events.empty()) return std::move(page_);
    auto rows = POSTRIDER_TRY(jobs_.rows(tables_, after_, page_.searched_up_to));
    const bool replaces_jobs = backfill_.purpose == BackfillPurpose::rebuild ||
                               backfill_.purpose == BackfillPurpose::fresh_start;
    POSTRIDER_TRY(replaces_jobs ? delete_former_jobs(std::move(rows)) : leave_out_taken(rows));
    return std::move(page_);
  }

 private:
  Result<void> find_end(std::size_t max_events) {
    const auto sizes = POSTRIDER_TRY(tables_.select<std::int64_t, std::size_t>(
        "route_backfill_sizes", {{":after", after_},
                                 {":last", backfill_.last_seq},
                                 {":limit", static_cast<std::int64_t>(max_events)}}));
    page_.searched_up_to = backfill_.last_seq;
    for (std::size_t events = 0, bytes = 0; const auto& [seq, size] : sizes) {
      bytes += size;
      if (++events < max_events && bytes < max_page_bytes) continue;
      page_.searched_up_to = seq;
      break;
    }
    page_.has_more = page_.searched_up_to < backfill_.last_seq;
    return {};
  }

  Result<void> read_events(const BackfillSelection& selection) {
    const SqlParameters range{{":after", after_}, {":last", page_.searched_up_to}};
    auto rows = POSTRIDER_TRY(tables_.select("route_backfill_events", range, retained_columns));
    const auto carriers =
        POSTRIDER_TRY(tables_.values<std::int64_t>("route_backfill_carriers", range));
    for (auto& row : rows) {
      const auto seq = row.event.seq;
      if ((row.is_erased && !selection.with_erased) || std::ranges::binary_search(carriers, seq))
        continue;
      auto [event, malformed] = store::read_event(std::move(row.event));
      const bool is_sound = malformed.empty();
      core::WaitingEvent waiting{seq, std::move(event), std::move(malformed)};
      if (!selection.has(*waiting.event) || !core::asks_for(registry_, jobs_.name(), waiting))
        continue;
      if (row.is_routed) {
        if (is_sound || backfill_.purpose != BackfillPurpose::replay)
          page_.events.push_back(std::move(waiting));
      } else if (is_sound && (backfill_.purpose == BackfillPurpose::start ||
                              backfill_.purpose == BackfillPurpose::fresh_start)) {
        // It may be held, and its routed successors would get their jobs before it is released.
        end_before(seq, true);
        break;
      }
    }
    return {};
  }

  Result<void> leave_out_taken(const std::vector<RouteJob>& rows) {
    const auto owed = POSTRIDER_TRY(tables_.select<std::int64_t, std::uint64_t>(
        "route_backfill_owed", {{":route", jobs_.name()},
                                {":first_seq", after_ - after_ % seqs_per_owed_row},
                                {":last", page_.searched_up_to}}));
    const std::map<std::int64_t, std::uint64_t> bits(owed.begin(), owed.end());
    std::erase_if(page_.events, [&](const core::WaitingEvent& each) {
      const auto offset = each.seq % seqs_per_owed_row;
      const auto row = bits.find(each.seq - offset);
      return (row != bits.end() && ((row->second >> static_cast<unsigned>(offset)) & 1U) != 0) ||
             std::ranges::binary_search(rows, each.seq, {}, &RouteJob::seq);
    });
    return {};
  }

  Result<void> delete_former_jobs(std::vector<RouteJob> rows) {
    const auto is_unlisted = [&](const RouteJob& row) {
      return !std::ranges::binary_search(page_.events, row.seq, {}, &core::WaitingEvent::seq);
    };
    std::erase_if(rows, is_unlisted);
    if (rows.size() > max_deleted_jobs)
      end_before(std::max(rows[max_deleted_jobs].seq, rows.front().seq + 1), false);
    std::erase_if(rows, is_unlisted);
    if (const auto running = POSTRIDER_TRY(lock_open_jobs(rows))) end_before(*running, true);
    std::erase_if(rows, is_unlisted);
    if (rows.empty()) return {};
    POSTRIDER_TRY(delete_jobs(tables_, rows));
    return tables_.execute_queued("route_backfill_end_witness", {{":last", page_.searched_up_to}});
  }

  /// Keeps the jobs from being fetched or retried. Returns the first event whose job may run.
  Result<std::optional<std::int64_t>> lock_open_jobs(const std::vector<RouteJob>& rows) {
    auto open = rows;
    std::erase_if(open, [](const RouteJob& row) {
      return !row.is_current ||
             (row.status != "pending" && row.status != "dispatched" && row.status != "failed");
    });
    for (const auto chunk : chunks_of(open, max_page_events)) {
      const auto ids =
          chunk | std::views::transform(&RouteJob::id) | std::ranges::to<std::vector>();
      const auto locked = POSTRIDER_TRY(
          tables_.values<std::string>("route_backfill_lock_jobs", {store::id_list(ids)}));
      const std::set idle(locked.begin(), locked.end());
      for (const auto& row : chunk) {
        if (!idle.contains(row.id)) return std::optional(row.seq);
      }
    }
    return std::optional<std::int64_t>();
  }

  void end_before(std::int64_t seq, bool must_wait) {
    std::erase_if(page_.events, [&](const core::WaitingEvent& each) { return each.seq >= seq; });
    page_.searched_up_to = seq - 1;
    page_.has_more = true;
    page_.must_wait = must_wait;
  }

  Tables& tables_;
  const RouteRegistry& registry_;
  const transfer::Backfill& backfill_;
  const std::int64_t after_;
  const RouteJobs jobs_;
  core::TransferPage page_;
};

Error unstored_job_route(const std::string& route) {
  return {
      ErrorCode::invalid_argument, Disposition::reject,
      fmt::format("the job route {} is not stored yet. Start a relay that has it, and try again.",
                  route),
      "routes", ""};
}

}  // namespace

Result<core::TransferPage> prepare_backfill_page(Tables& tables, const RouteRegistry& registry,
                                                 const Transfer& transfer, std::size_t max_events) {
  if (transfer.to.empty()) return core::TransferPage();
  return BackfillPage(tables, registry, transfer).prepare(max_events * backfill_page_factor);
}

Result<void> record_replay_progress(Tables& tables, const core::TransferStep& step) {
  constexpr milliseconds shown_as_running_for{10'000};
  const SqlParameter id{":id", step.backfill.value().replay};
  const auto now = POSTRIDER_TRY(tables.now());
  POSTRIDER_TRY(tables.execute_queued("route_backfill_progress",
                                      {id,
                                       {":done_seq", step.reached_seq},
                                       {":events", std::int64_t{std::ssize(step.moves)}},
                                       {":leased_until", Timestamp(now + shown_as_running_for)}}));
  return step.is_last ? tables.execute_queued("route_backfill_complete", {id}) : Result<void>();
}

Result<void> begin_backfill(const Session& session, const std::string& route,
                            const BackfillDecision& decide) {
  return transact(session, [&](Tables& tables) {
    return change_registry(tables, {}, [&](RouteRegistry& registry, auto& open) -> Result<void> {
      const auto found = registry.routes.find(route);
      if (found == registry.routes.end() || !found->second.route().job)
        return unstored_job_route(route);
      POSTRIDER_TRY(open.revoke_lease(route));
      const auto request = POSTRIDER_TRY(decide(tables, registry));
      if (!request) return {};
      core::begin_backfill(registry, route, request->backfill, request->after_seq);
      return open.fence_readers();
    });
  });
}

Result<std::optional<Transfer>> advance_backfills(const Session& session,
                                                  const std::string& route) {
  std::optional<Transfer> left;
  engine::RouteMemberOptions options{{}, {}, false};
  options.policy.term = route_policy(session.settings(), program_relays).term;
  options.policy.unrouted = session.settings().relay.unrouted;
  options.on_look = [&](const RouteRegistry& registry, const auto& /*changes*/) {
    const auto found = std::ranges::find_if(registry.transfers, [&](const Transfer& each) {
      return each.is<transfer::Backfill>() && each.from == route;
    });
    if (found != registry.transfers.end()) left = *found;
  };
  std::optional<Error> failure;
  options.on_transfer_failed = [&](const std::string& place, const Error& error) {
    if (place == route) failure = error;
  };
  const auto store = registry_store_of(session, program_relays);
  engine::RouteMember visitor(*store, system_clock(), std::move(options));
  POSTRIDER_TRY(visitor.visit(session.deadline()));
  if (failure) return *failure;
  return left;
}

}  // namespace postrider::runtime
