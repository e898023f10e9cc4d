#include "runtime/routes/registry_tables.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/urgent_scope.hpp"
#include "core/routes/places.hpp"
#include "core/routes/succession.hpp"
#include "runtime/routes/backfills.hpp"
#include "runtime/routes/route_history.hpp"
#include "runtime/routes/route_places.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "tables/backlog_tables.hpp"
#include "values/registry_codec.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

Result<void> read_registry_head(Tables& tables, RouteRegistry& registry) {
  const auto rows =
      POSTRIDER_TRY(tables.select<Timestamp, std::int64_t, std::string, std::string, std::size_t>(
          "registry_head"));
  const auto& [now, last_seq, routes, states, subscribers] = rows.at(0);
  registry.subscriber_rows = subscribers;
  registry.now = now;
  registry.last_seq = last_seq;
  const auto stored = POSTRIDER_TRY(decode_stored_routes(routes));
  return decode_registry(stored, states, registry);
}

Result<void> read_registry_leases(Tables& tables, RouteRegistry& registry) {
  const auto rows = POSTRIDER_TRY(tables.select<std::string, std::string>("registry_leases"));
  for (const auto& [route, process] : rows) {
    if (route.empty()) {
      registry.readers.insert(process);
    } else {
      registry.route_leases[route] = process;
    }
  }
  return {};
}

Result<void> read_holders(Tables& tables, RouteRegistry& registry) {
  const auto rows = POSTRIDER_TRY(
      tables.select<std::string, std::string, std::string, Timestamp, Timestamp, bool>(
          "holders_list"));
  for (const auto& row : rows) {
    auto& holder = registry.holders.emplace_back();
    std::string definition;
    std::tie(holder.process, holder.destination, definition, holder.started_at, holder.expires_at,
             holder.has_ended) = row;
    POSTRIDER_TRY(decode_definition(definition, holder));
  }
  return {};
}

Result<void> read_absences(Tables& tables, RouteRegistry& registry) {
  const auto rows =
      POSTRIDER_TRY(tables.select<std::string, milliseconds, Timestamp>("absences_list"));
  for (const auto& [route, length, counted_at] : rows) {
    if (registry.routes.contains(route)) registry.routes.at(route).absence = {length, counted_at};
  }
  return {};
}

Result<void> read_owed_places(Tables& tables, RouteRegistry& registry) {
  registry.owed = POSTRIDER_TRY(last_owed_events(tables));
  return {};
}

// A process has its holders before it takes a lease, so the leases are read first.
constexpr std::array registry_parts{read_registry_head, read_registry_leases, read_holders,
                                    read_absences, read_owed_places};

Result<RouteRegistry> read_registry_parts(Tables& tables) {
  RouteRegistry registry;
  for (const auto read : registry_parts)
    POSTRIDER_TRY(read(tables, registry));
  return registry;
}

std::optional<Absence> absence_of(const RouteRegistry& registry, const std::string& route) {
  return registry.routes.contains(route) ? registry.routes.at(route).absence : std::nullopt;
}

Result<void> write_registry_rows(Tables& tables, const RouteRegistry& before,
                                 const RouteRegistry& after) {
  for (const auto& each : before.holders) {
    if (std::ranges::count(after.holders, each.process, &RouteHolder::process) > 0) continue;
    const SqlParameters row{
        {":process", each.process}, {":route", each.route.name}, {":expires_at", each.expires_at}};
    POSTRIDER_TRY(tables.execute_queued("holders_delete", row));
  }
  for (const auto& [route, record] : before.routes) {
    if (record.absence && !absence_of(after, route))
      POSTRIDER_TRY(tables.execute_queued("absences_delete", {{":route", route}}));
  }
  for (const auto& [route, record] : after.routes) {
    if (!record.absence || record.absence == absence_of(before, route)) continue;
    const SqlParameters row{{":route", route},
                            {":absent_ms", std::int64_t{record.absence->length.count()}},
                            {":now", record.absence->counted_at}};
    POSTRIDER_TRY(tables.execute_queued("absences_set", row));
  }
  return tables.execute_queued("registry_set_states", {{":states", encode_route_states(after)}});
}

class SqlRegistryTransaction final : public engine::RegistryTransaction {
 public:
  SqlRegistryTransaction(Tables& tables, const Operator& who, const RouteRegistry& registry,
                         std::size_t page_events)
      : tables_(tables), who_(who), registry_(registry), page_events_(page_events) {}

  Result<core::TransferPage> read_page(const Transfer& transfer) override {
    if (transfer.is<transfer::Backfill>() && !transfer.from.empty())
      return prepare_backfill_page(tables_, registry_, transfer, page_events_);
    return read_waiting_events(tables_, transfer, page_events_);
  }

  Result<void> apply(const core::TransferStep& step, RouteRegistry& registry) override {
    POSTRIDER_TRY(move_waiting_events(tables_, step));
    if (step.backfill && step.backfill->replay != 0)
      POSTRIDER_TRY(record_replay_progress(tables_, step));
    if (step.discards_after)
      POSTRIDER_TRY(discard_owed(tables_, step.from, *step.discards_after, who_));
    return read_owed_places(tables_, registry);
  }

  Result<void> record(const core::RouteChange& change) override {
    using enum core::RouteChange::Kind;
    if (change.kind == renamed) return rename(change.former_name, change.route);
    if (change.kind == redirected) return audit_new_destination(change.route);
    if (change.kind != retired && change.kind != lapsed) return {};
    POSTRIDER_TRY(tables_.execute_queued("registry_end_lease", {{":route", change.route}}));
    const Operator who{who_.name, change.kind == retired
                                      ? "the configuration has retired it"
                                      : "no process has had it for retention.removed_routes"};
    return tables_.audit(who, change.kind == retired ? "route_forget" : "route_lapse", change.route,
                         "");
  }

  Result<void> revoke_lease(const std::string& route) override {
    return tables_.execute_queued("registry_revoke_lease", {{":route", route}});
  }

  Result<void> fence_readers() override { return tables_.execute_queued("stored_routes_fence"); }
  Result<void> alert_readers() override { return tables_.execute_queued("partitions_bump"); }

 private:
  Result<void> rename(const std::string& former, const std::string& name) {
    const auto pauses =
        POSTRIDER_TRY(tables_.select<std::string, std::string, std::string, std::string, Timestamp>(
            "routes_paused"));
    for (const auto& [route, kind, paused_by, reason, paused_at] : pauses) {
      if (route != former) continue;
      for (const auto& each : {former, name})
        POSTRIDER_TRY(tables_.execute_queued("registry_end_pause", {{":route", each}}));
      const SqlParameters row{{":route", name},
                              {":kind", kind},
                              {":paused_by", paused_by},
                              {":reason", reason},
                              {":paused_at", paused_at}};
      POSTRIDER_TRY(tables_.execute_queued("registry_add_pause", row));
    }
    POSTRIDER_TRY(tables_.execute_queued("registry_end_lease", {{":route", former}}));
    const SqlParameters names{{":route", name}, {":former", former}};
    POSTRIDER_TRY(tables_.execute_queued("registry_rename_replays", names));
    return tables_.audit(who_, "route_rename", name, "was " + former);
  }

  Result<void> audit_new_destination(const std::string& route) {
    const auto unrouted = POSTRIDER_TRY(tables_.first<std::int64_t>("registry_first_unrouted"));
    const auto owed = POSTRIDER_TRY(owed_extent(tables_, route, 0));
    auto detail = fmt::format("the new destination gets the events from seq {} on",
                              unrouted.value_or(registry_.last_seq + 1));
    if (owed.events > 0)
      detail += fmt::format(", and a backlog from seq {} to {}", owed.first_seq, owed.last_seq);
    return tables_.audit(who_, "route_redirect", route, detail);
  }

  Tables& tables_;
  const Operator& who_;
  const RouteRegistry& registry_;
  std::size_t page_events_;
};

// The row is never deleted, so the history can prove that it has been lost. A relay of 0.4.0 or
// earlier has stored no routes, and an app that comes before its successor must not read past them.
Result<void> restore_from_history(Tables& tables, RouteRegistry& registry, bool is_relay) {
  if (!registry.routes.empty() || POSTRIDER_TRY(tables.first<std::string>("stored_routes_get")))
    return {};
  const bool is_lost = POSTRIDER_TRY(inspect::had_stored_routes(tables));
  if (!is_lost && is_relay) return {};
  const auto last = POSTRIDER_TRY(inspect::routes_at(tables, registry.now));
  for (auto [route, address] : last.value_or(inspect::RecordedRoutes())) {
    // The history lacks the options of jobs, but an absent subscriber makes none.
    if (route.job && route.name.starts_with(subscriber_prefix)) {
      route.job->job = route.name.substr(subscriber_prefix.size());
      route.job->queue = "default";
      route = job_route(route.name, route.events, *route.job);
    }
    if (route.job && (!is_subscriber(route) || !validate(route).empty())) continue;
    const auto* const owner = route.job ? subscribers_owner : program_relays;
    core::store_route(registry, owner, route, "").registered_by = "history";
  }
  return is_lost ? tables.execute_queued("registry_note_loss") : Result<void>();
}

Result<void> change_in_pages(Tables& tables, const Operator& who, bool is_relay,
                             const engine::RouteRegistryStore::Work& work,
                             std::size_t page_events) {
  RouteRegistry before;
  RouteRegistry after;
  std::vector<StoredSubscriber> subscribers;
  POSTRIDER_TRY(change_stored_routes(tables, [&](StoredRoutes& stored) -> Result<void> {
    subscribers = POSTRIDER_TRY(end_all_reservations(tables));
    after = before = POSTRIDER_TRY(read_registry_parts(tables));
    POSTRIDER_TRY(restore_from_history(tables, after, is_relay));
    SqlRegistryTransaction transaction(tables, who, after, page_events);
    POSTRIDER_TRY(work(after, transaction));
    stored = stored_routes_of(after);
    return {};
  }));
  POSTRIDER_TRY(store_subscribers(tables, subscribers, core::subscribers_of(after)));
  return write_registry_rows(tables, before, after);
}

class SqlRegistryStore final : public engine::RouteRegistryStore {
 public:
  SqlRegistryStore(const Session& session, std::string owner)
      : session_(session), owner_(std::move(owner)) {}

  Result<RouteRegistry> read(Deadline deadline) override {
    const auto urgent = ahead_of_background_work();
    Tables tables(session_.backend().database(), deadline.remaining());
    return read_registry_parts(tables);
  }

  // A page that is too large for a slow database would fail for ever, with all partitions locked.
  Result<void> change(const Work& work, Deadline deadline) override {
    const auto allowed = deadline.remaining();
    auto changed = write(deadline, [&](Tables& tables) {
      const auto with_more_facts = [&](RouteRegistry& registry, auto& open) -> Result<void> {
        const auto& settings = session_.settings();
        if (!settings.retired_routes.empty() || settings.removed_routes.count() > 0) {
          const auto first = POSTRIDER_TRY(tables.first<std::int64_t>("registry_first_unrouted"));
          registry.first_unread_seq = first.value_or(highest_seq);
        }
        return work(registry, open);
      };
      return change_in_pages(tables, {session_.settings().relay.name, ""}, owner_ == program_relays,
                             with_more_facts, page_events_);
    });
    const auto taken = allowed - deadline.remaining();
    if (taken > allowed / 4) {
      page_events_ = std::max(page_events_ / 4, min_page_events);
    } else if (changed && taken < allowed / 10) {
      page_events_ = std::min(page_events_ + page_events_ / 2, max_page_events);
    }
    return changed;
  }

  Result<void> announce(const std::vector<RouteHolder>& holders, Deadline deadline) override {
    const auto urgent = ahead_of_background_work();
    return write(deadline, [&](Tables& tables) -> Result<void> {
      for (const auto& each : holders) {
        const SqlParameters row{
            {":process", each.process},         {":route", each.route.name},
            {":destination", each.destination}, {":definition", encode_definition(each)},
            {":started_at", each.started_at},   {":expires_at", each.expires_at}};
        POSTRIDER_TRY(tables.execute_queued("holders_set", row));
      }
      return {};
    });
  }

  Result<bool> renew(const std::string& process, milliseconds term, Deadline deadline) override {
    const auto urgent = ahead_of_background_work();
    std::int64_t rows = 0;
    const auto renewed = write(deadline, [&](Tables& tables) -> Result<void> {
      rows = POSTRIDER_TRY(tables.execute(
          "holders_renew", {{":process", process}, {":term_ms", std::int64_t{term.count()}}}));
      return {};
    });
    if (!renewed) return renewed.error();
    return rows > 0;
  }

  Result<void> end(const std::string& process, Deadline deadline) override {
    return write(deadline, [&](Tables& tables) {
      return tables.execute_queued("holders_end", {{":process", process}});
    });
  }

 private:
  /// A relay delivers nothing during these short calls, so they must not wait behind the background
  /// work of all other stores.
  [[nodiscard]] UrgentScope ahead_of_background_work() const {
    return UrgentScope(session_.settings().pool.serves_many_stores);
  }

  Result<void> write(Deadline deadline, const std::function<Result<void>(Tables&)>& work) const {
    return transact(*session_.backend().database(), deadline, work);
  }

  const Session& session_;
  const std::string owner_;
  static constexpr std::size_t min_page_events = 16;
  std::size_t page_events_ = max_page_events;
};

}  // namespace

// Each part is tried even if another has failed, so that `gather_reads` sends them together.
Result<RouteRegistry> read_registry(Tables& tables) {
  RouteRegistry registry;
  Result<void> all;
  for (const auto read : registry_parts) {
    if (auto part = read(tables, registry); all) all = std::move(part);
  }
  if (!all) return all.error();
  return registry;
}

Result<void> change_registry(Tables& tables, const Operator& who,
                             const engine::RouteRegistryStore::Work& work) {
  return change_in_pages(tables, who, false, work, max_page_events);
}

std::unique_ptr<engine::RouteRegistryStore> registry_store_of(const Session& session,
                                                              std::string owner) {
  return std::make_unique<SqlRegistryStore>(session, std::move(owner));
}

}  // namespace postrider::runtime
