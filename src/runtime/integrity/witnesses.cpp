#include "runtime/integrity/witnesses.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

#include <fmt/format.h>

#include <postrider/relay_values.hpp>

#include "runtime/routes/stored_routes.hpp"

namespace postrider::integrity {
namespace {

/// Returns false if it cannot tell.
bool has_only_job_routes(Evidence& evidence) {
  if (!evidence.may_read_routes) return false;
  const auto stored = runtime::read_stored_routes(evidence.tables);
  if (!stored || stored->empty()) return false;
  return std::ranges::all_of(definitions_in_force(*stored),
                             [](const Route& each) { return each.job.has_value(); });
}

std::string repair_of_deliveries(Evidence& evidence, const std::string& route, Timestamp since) {
  std::string text = "`postrider verify` lists the jobs that can be made again.";
  if (route.empty() && has_only_job_routes(evidence)) return text;
  return fmt::format("{} For each route that sends events, run {}, which can repeat events.", text,
                     replay_command(route.empty() ? "NAME" : route, since, false));
}

Loss describe_lost(Evidence& evidence, const Witness& witness, Timestamp since) {
  const auto& name = witness.name;
  if (witness.subject == subject::owed) {
    return {"owed_events_missing",
            name,
            fmt::format("The backlog of the route {} is missing from outbox_owed. It began near "
                        "event {}.",
                        name, witness.first_seq + 1),
            fmt::format("Run {}, which can repeat events.",
                        replay_command(name, since, witness.detail.empty())),
            witness.first_seq,
            std::numeric_limits<std::int64_t>::max(),
            name,
            witness.noted_at};
  }
  if (witness.subject == subject::deliveries) {
    const auto route = witness.detail == unrouted_route ? std::string() : witness.detail;
    return {
        "deliveries_missing",
        name,
        fmt::format("All jobs, retries and dead letters of the events {} to {} are missing from "
                    "outbox_deliveries, among them {}.",
                    witness.first_seq, witness.last_seq,
                    witness.detail.empty() ? "a job" : "one of the route " + witness.detail),
        repair_of_deliveries(evidence, route, since),
        witness.first_seq,
        witness.last_seq,
        route,
        witness.noted_at};
  }
  if (witness.subject == subject::messages) {
    return {
        "messages_missing", name,
        fmt::format("Retries or dead letters of the consumer {} are missing from inbox_messages.",
                    name),
        "Rewind the consumer, or have the sender replay its events. The inbox skips what it "
        "has processed."};
  }
  if (witness.subject == subject::routes) {
    return {"routes_missing", name,
            "The stored routes were missing from outbox_stored_routes. The routes and subscribers "
            "that outbox_route_history lists have been restored, but it lacks job routes, the "
            "handlers of C++ apps, and recent changes.",
            "Start every relay, worker and app, and use `postrider replay` for those that have "
            "missed events since the restore."};
  }
  if (witness.subject == subject::replays) {
    return {"replays_missing", name,
            fmt::format("The replay {} of the route {} is missing from outbox_replays.",
                        witness.last_seq, witness.detail),
            "Start it again with `postrider replay`."};
  }
  return {"schedules_missing", name,
          fmt::format("Schedules that were set at run time, such as {}, are missing from "
                      "outbox_job_schedules.",
                      witness.item),
          "Have the application set them again."};
}

/// Returns a time if the witness is lost: that of the first event that it stands for, if any.
Result<std::optional<Timestamp>> judge_witness(const runtime::Session& session, Evidence& evidence,
                                               const Witness& witness) {
  using Verdict = std::optional<Timestamp>;
  const auto& about = witness.subject;
  auto& tables = evidence.tables;
  const SqlParameters name{{":name", witness.name}};
  const auto ask = [&](const std::string& statement) {
    return unless_unavailable(tables.first<Timestamp>(statement, name));
  };
  if (about == subject::routes) return Verdict(witness.noted_at);
  if (about == subject::deliveries && evidence.may_read_events)
    return ask("witness_lost_deliveries");
  if (about == subject::owed && evidence.may_read_routes) return ask("witness_lost_owed");
  if (about != subject::messages && about != subject::replays && about != subject::schedules)
    return Verdict();
  const auto granted = POSTRIDER_TRY(tables.first<std::int64_t>("witness_granted_" + about));
  if (!granted) return Verdict();
  const auto lost = POSTRIDER_TRY(ask("witness_lost_" + about));
  if (!lost || about != subject::messages || witness.is_lost) return lost;
  // The message's receipt may have been purged, unless an older one is still there.
  if (*lost <= witness.noted_at) return lost;
  const auto age = std::chrono::ceil<milliseconds>(evidence.now - witness.noted_at);
  const auto kept_for = session.settings().relay.retention.receipts;
  if (kept_for.count() > 0 && kept_for <= age) return Verdict();
  const auto unpurged = POSTRIDER_TRY(unless_unavailable(tables.first<std::int64_t>(
      "witness_receipts_unpurged",
      {{":since", witness.noted_at}, {":age_ms", std::int64_t{age.count()}}})));
  return unpurged ? lost : Verdict();
}

Result<std::vector<Witness>> choose_message(const runtime::Session& session) {
  InboxFilter oldest;
  oldest.limit = 10;
  const auto entries =
      POSTRIDER_TRY(session.backend().inbox_operations()->list(oldest, session.deadline()));
  for (const auto& entry : entries) {
    if (entry.type.empty() || entry.failure_code == inbox_code::undecodable) continue;  // no id yet
    const auto& scoped = entry.place.receipt_source;
    return std::vector<Witness>{{std::string(subject::messages), entry.consumer, entry.id, entry.id,
                                 entry.message_id, scoped.empty() ? entry.source : scoped}};
  }
  return std::vector<Witness>();
}

auto chosen_columns(Witness& row) {
  return std::tie(row.name, row.first_seq, row.last_seq, row.item, row.detail);
}

}  // namespace

Result<Losses> judge_witnesses(const runtime::Session& session, Evidence& evidence, bool records) {
  Losses all;
  for (auto& witness : evidence.witnesses) {
    const auto since = POSTRIDER_TRY(judge_witness(session, evidence, witness));
    Losses found;
    if (since) found.push_back(describe_lost(evidence, witness, *since));
    // Only a role that can confirm a route's loss may replace its witness.
    const bool is_undecided = since && !found.front().route.empty() && !evidence.may_read_routes;
    POSTRIDER_TRY(evidence.confirm(found));
    if (records && !found.empty() && !witness.is_lost) {
      POSTRIDER_TRY(unless_unavailable(transact(session, [&](Tables& tables) {
        return tables.execute("witness_set_lost", key_of(witness));
      })));
    }
    witness.is_lost = !found.empty() || is_undecided;
    all.insert(all.end(), found.begin(), found.end());
  }
  return all;
}

Result<std::vector<Witness>> choose_witnesses(const runtime::Session& session, Tables& tables,
                                              std::string_view about) {
  if (about == subject::messages) return choose_message(session);
  auto rows =
      POSTRIDER_TRY(tables.select(fmt::format("witness_choose_{}", about), {}, chosen_columns));
  std::vector<Witness> chosen;
  for (auto& row : rows) {
    row.subject = about;
    if (std::ranges::count(chosen, row.name, &Witness::name) == 0) chosen.push_back(std::move(row));
  }
  return chosen;
}

Result<void> store_witnesses(const runtime::Session& session, const Evidence& evidence,
                             const std::vector<Witness>& chosen) {
  std::vector<Witness> fresh;
  for (auto witness : chosen) {
    const auto* const stored = evidence.find(witness.subject, witness.name);
    witness.noted_at = evidence.now;
    if (stored == nullptr || !stored->is_lost) fresh.push_back(std::move(witness));
  }
  if (fresh.empty() || !evidence.may_read_witnesses) return {};
  return transact(*session.backend().database(), Deadline::after(evidence.tables.timeout()),
                  [&](Tables& tables) -> Result<void> {
                    for (const auto& witness : fresh)
                      POSTRIDER_TRY(put_witness(tables, witness));
                    return {};
                  });
}

Result<void> put_witness(Tables& tables, const Witness& witness) {
  // The trigger that withdraws this witness must not have run yet.
  if (witness.subject == subject::schedules) {
    const auto locked = POSTRIDER_TRY(
        tables.first<std::int64_t>("witness_lock_schedule", {{":name", witness.item}}));
    if (!locked) return {};
  }
  auto row = key_of(witness);
  row.insert(row.end(), {{":first_seq", witness.first_seq},
                         {":last_seq", witness.last_seq},
                         {":item", witness.item},
                         {":detail", witness.detail},
                         {":noted_at", witness.noted_at}});
  return tables.execute_queued("witness_put", std::move(row));
}

SqlParameters key_of(const Witness& witness) {
  return {{":subject", witness.subject}, {":name", witness.name}};
}

}  // namespace postrider::integrity
