#include "features/events/replay_history.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "runtime/replay/event_reader.hpp"
#include "runtime/replay/replay_table.hpp"

namespace postrider::inspect {
namespace {

using replay::Replay;

/// If several replays have selected an event, the highest of their effects gives its state.
enum class ReplayEffect : std::uint8_t { none, failed, unknown, pending, sent };

/// `own` is what the route has done without a replay, or null if it did not match the event then.
ReplayEffect effect_of(const Replay& replay, const EventSummary& event, const TimelineEntry* own,
                       std::optional<Timestamp> erased_at) {
  using enum ReplayEffect;
  // A replay leaves an event out until the route has finished with it, and after its erasure.
  auto ready_at = event.routed_at.value_or(Timestamp::max());
  if (own != nullptr) {
    const bool is_discarded = own->state == "discarded";
    if (own->is_job || own->state == "waiting" || own->state == "running" || own->state == "failed")
      return none;
    if (is_discarded && own->delivery && !replay.selection.with_discarded) return none;
    ready_at = std::max(ready_at, own->at.value_or(ready_at));
  }
  const auto ready_until =
      replay.selection.with_empty ? Timestamp::max() : erased_at.value_or(Timestamp::max());

  const auto& progress = replay.progress;
  const bool is_named = progress.detail.contains(event.id.value().to_string());
  if (event.seq.value() > progress.done_seq) {
    if (replay.state == replay::state::failed && is_named) return failed;
    const bool will_send = replay.state == replay::state::running && ready_until > replay.now;
    return will_send ? pending : none;
  }
  if (ready_at > replay.updated_at || ready_until < replay.created_at) return none;
  if (progress.failed > 0 && (is_named || progress.sent == 0)) return failed;
  if (progress.sent == 0) return none;
  const bool was_always_ready = ready_at <= replay.created_at && ready_until > replay.updated_at;
  return was_always_ready && progress.failed == 0 ? sent : unknown;
}

Reason replay_reason(const Replay& replay, ReplayEffect effect, bool is_repeat) {
  const auto which = fmt::format("replay {}, which {} started at {}{}", replay.id,
                                 replay.created_by, time_in_words(replay.created_at),
                                 replay.reason.empty() ? "" : " (" + replay.reason + ")");
  const std::vector show{fmt::format("postrider replay show {}", replay.id)};
  if (effect == ReplayEffect::sent)
    return {"replayed", fmt::format("It was delivered{} by {}.", is_repeat ? " again" : "", which)};
  if (effect == ReplayEffect::pending)
    return {"replay_pending", "It waits for " + which + ".", show};
  if (effect == ReplayEffect::failed)
    return {"replay_failed", "It could not be delivered by " + which + ".", show};
  return {"replay_unknown",
          fmt::format("It may have been delivered by {}.{}", which,
                      replay.progress.failed == 0
                          ? ""
                          : " Some events failed, and the relay has logged their ids."),
          show};
}

/// What the replays of one route have done with an event.
struct ReplayOutcome {
  ReplayEffect effect = ReplayEffect::none;
  std::optional<Timestamp> at;
  std::string address;
  Reasons reasons;

  void add(const Replay& replay, ReplayEffect of_replay, bool is_repeat) {
    effect = std::max(effect, of_replay);
    reasons.push_back(replay_reason(replay, of_replay, is_repeat));
    // A replay stores the time of its last progress, and none for each event.
    if (of_replay == ReplayEffect::sent && replay.total == 1 &&
        replay.state == replay::state::completed)
      at = replay.updated_at;
  }

  void apply_to(TimelineEntry& entry) const {
    entry.reasons.insert(entry.reasons.begin(), reasons.begin(), reasons.end());
    if (entry.state == "delivered" || effect == ReplayEffect::failed) return;
    if (entry.delivery && entry.at) {
      entry.reasons.push_back(
          {"discarded_before",
           fmt::format("Before that, it was discarded at {}.", time_in_words(*entry.at))});
    }
    entry.at = at;
    entry.state = effect == ReplayEffect::pending ? "waiting" : "unknown";
    if (effect == ReplayEffect::sent) entry.state = "delivered";
  }
};

}  // namespace

Result<ReplayHistory> ReplayHistory::read(Tables& tables, Seq min_seq,
                                          RecordedRoutes current_routes) {
  ReplayHistory history(tables, std::move(current_routes));
  auto replays = replay::list_replays(tables, {.min_last_seq = min_seq.value()});
  if (!replays && !is_table_unavailable(replays.error())) return replays.error();
  if (replays) history.replays_ = *std::move(replays);
  return history;
}

std::vector<const Replay*> ReplayHistory::selecting(const EventSummary& event) const {
  std::vector<const Replay*> found;
  if (!event.routed_at) return found;
  const auto matched = event_to_match(event);
  for (const auto& replay : replays_) {
    if (event.seq.value() <= replay.last_seq && replay::selects(replay.selection, matched))
      found.push_back(&replay);
  }
  return found;
}

Result<std::optional<RecordedRoute>> ReplayHistory::route_of(const Replay& replay) {
  if (const auto known = routes_by_replay_.find(replay.id); known != routes_by_replay_.end())
    return known->second;
  auto routes = POSTRIDER_TRY(routes_at(*tables_, replay.updated_at)).value_or(RecordedRoutes());
  routes.insert(routes.end(), current_routes_.begin(), current_routes_.end());
  const auto found = std::ranges::find_if(
      routes, [&](const RecordedRoute& each) { return each.route.name == replay.route; });
  auto& route = routes_by_replay_[replay.id];
  if (found != routes.end()) route = *found;
  return route;
}

Result<void> ReplayHistory::apply(const EventSummary& event, std::vector<TimelineEntry>& entries) {
  const auto replays = selecting(event);
  if (replays.empty()) return {};
  const auto stored = POSTRIDER_TRY(read_headers(*tables_, event.seq));
  const auto matched = event_to_match(event, stored.headers);
  std::map<std::string, ReplayOutcome> outcomes;
  for (const auto* const replay : replays) {
    auto& outcome = outcomes[replay->route];
    if (outcome.effect == ReplayEffect::sent) continue;  // Older replays add nothing to that.
    const auto entry = std::ranges::find(entries, replay->route, &TimelineEntry::route);
    const auto* const own = entry == entries.end() ? nullptr : &*entry;
    const auto effect = effect_of(*replay, event, own, stored.erased_at);
    if (effect == ReplayEffect::none) continue;
    const auto recorded = POSTRIDER_TRY(route_of(*replay));
    // A replay to a job route leaves a job, which has an entry of its own.
    if (recorded ? recorded->route.job || !matches(recorded->route, matched) : own == nullptr)
      continue;
    outcome.add(*replay, effect, own != nullptr && own->state == "delivered");
    if (recorded) outcome.address = recorded->address;
  }
  for (const auto& [route, outcome] : outcomes) {
    if (outcome.effect == ReplayEffect::none) continue;
    auto entry = std::ranges::find(entries, route, &TimelineEntry::route);
    if (entry == entries.end()) entry = entries.insert(entry, {.route = route, .state = "failed"});
    if (entry->address.empty()) entry->address = outcome.address;
    outcome.apply_to(*entry);
  }
  return {};
}

Result<DeliverySummary> ReplayHistory::summary_of_discarded(const EventSummary& event) {
  if (selecting(event).empty()) return DeliverySummary::discarded;
  const auto rows = POSTRIDER_TRY(tables_->select<std::string, std::string, Timestamp>(
      "deliveries_given_up", {{":seq", event.seq.value()}}));
  std::vector<TimelineEntry> entries;
  for (const auto& [route, kind, finished_at] : rows)
    entries.push_back({route, "", kind == "job", "discarded", finished_at, Delivery()});
  POSTRIDER_TRY(apply(event, entries));
  entries.resize(rows.size());  // The other routes do not matter here.
  const auto count = [&](const char* state) {
    return std::ranges::count(entries, state, &TimelineEntry::state);
  };
  if (count("waiting") > 0) return DeliverySummary::waiting;
  return count("delivered") == std::ssize(entries) ? DeliverySummary::done
                                                   : DeliverySummary::discarded;
}

Result<void> summarize_replayed(Tables& tables, std::span<FoundEvent> events) {
  std::vector<FoundEvent*> discarded;
  for (auto& event : events) {
    if (event.delivery == DeliverySummary::discarded) discarded.push_back(&event);
  }
  if (discarded.empty()) return {};
  const auto seq_of = [](const FoundEvent* event) { return event->summary.seq; };
  auto history = POSTRIDER_TRY(
      ReplayHistory::read(tables, seq_of(std::ranges::min(discarded, {}, seq_of)), {}));
  for (auto* const event : discarded)
    event->delivery = POSTRIDER_TRY(history.summary_of_discarded(event->summary));
  return {};
}

}  // namespace postrider::inspect
