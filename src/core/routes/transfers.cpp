#include "core/routes/transfers.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/routes/places.hpp"
#include "values/saga_reply.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// Such a route is never owed events.
bool feeds_handlers(const RouteRegistry& registry, const std::string& name) {
  return registry.routes.contains(name) && find_in_force(registry, name) == nullptr;
}

std::optional<Route> job_route_of(const RouteRegistry& registry, const Transfer& transfer) {
  if (const auto* const jobs = transfer.as<transfer::MakeJobs>())
    return jobs->retired_route ? jobs->retired_route : registry.routes.at(transfer.from).route();
  if (transfer.is<transfer::Backfill>() && feeds_handlers(registry, transfer.from))
    return registry.routes.at(transfer.from).route();
  if (!transfer.reads_deliveries) return std::nullopt;
  const auto* const next = find_in_force(registry, transfer.to.front());
  if (next == nullptr || !next->route().job) return std::nullopt;
  // Between two job routes, a job keeps its name and queue.
  if (!is_subscriber(next->route()) && !transfer.from.starts_with(subscriber_prefix))
    return std::nullopt;
  return next->route();
}

/// Tells whether the route is new, but has inherited the filters of an earlier one with its name.
bool has_forgotten_name(const transfer::Offer& offer, const std::string& name) {
  return std::ranges::any_of(offer.former_filters, [&](const KnownFilter& each) {
    return each.route.name != name && Place::parse(each.route.name).route == name;
  });
}

/// An offer finds out how much of a backlog each new route has really missed.
std::int64_t* missed_by_new_route(RouteRegistry& registry, const Transfer& offer,
                                  const std::string& name) {
  const auto is_own = [&](const KnownFilter& each) { return each.route.name == name; };
  const auto record = registry.routes.find(name);
  if (record == registry.routes.end() ||
      std::ranges::any_of(offer.as<transfer::Offer>()->former_filters, is_own))
    return nullptr;
  return &record->second.missed_up_to[offer.from];
}

/// Such an offer has a filter that is named as a side place of the route that it reads.
bool is_to_former_target(const transfer::Offer& offer, const std::string& from) {
  if (offer.former_filters.empty()) return false;
  const auto place = Place::parse(offer.former_filters.front().route.name);
  return place.is_beside_route() && place.route == from;
}

/// Decides where one event goes. There is one rule for each kind of transfer.
class EventRule {
 public:
  EventRule(RouteRegistry& registry, const Transfer& transfer, EventMove& move)
      : registry_(registry), transfer_(transfer), move_(move), waiting_(move.waiting) {}

  void operator()(const transfer::HandOver& /*kind*/) { send(); }
  void operator()(const transfer::MoveJobs& /*kind*/) { send(); }
  void operator()(const transfer::Retire& kind) { keep_if_untaken(kind.unrouted); }

  // The worker of a subscriber sees to its types.
  void operator()(const transfer::MakeJobs& kind) {
    move_.leaves = true;
    if (kind.retired_route || !waiting_.event) return;
    const auto& record = registry_.routes.at(transfer_.from);
    if (!is_subscriber(record.route()) && !is_asked_for_by(transfer_.from))
      move_.to = {side_place(transfer_.from, whole_target_of(record))};
  }

  void operator()(const transfer::LateHandOver& kind) {
    const auto& next = transfer_.to.front();
    const bool is_wanted = waiting_.seq <= kind.wanted_up_to || is_asked_for_by(next);
    if (transfer_.reads_deliveries || (is_wanted && got_by(next) != Got::yes)) return send();
    move_.leaves = true;
    keep_if_untaken(kind.unrouted);
  }

  // A job stays in its queue, so it waits as a dead letter. That of a former target is left to run.
  void operator()(const transfer::SetAside& /*kind*/) {
    if (is_asked_for_by(transfer_.from)) return;
    if (!waiting_.is_job) return send();
    const auto* const record = find_in_force(registry_, transfer_.from);
    move_.fails = record != nullptr && waiting_.event && !is_subscriber(record->route()) &&
                  Place::parse(transfer_.to.front()).is_kept_for(target_of(*record));
  }

  void operator()(const transfer::Collect& /*kind*/) {
    if (is_asked_for_by(transfer_.to.front())) send();
  }

  // The event stays where it is, so a route that may have got it loses nothing by being left out.
  // A former target was owed the event, so it is left out only if it has certainly got it. The same
  // holds for a new route, which later counts as having had its offer.
  void operator()(const transfer::Offer& kind) {
    if (waiting_.seq > kind.last_seq) return;
    const bool is_held = transfer_.from == held_place;
    const bool is_debt = is_to_former_target(kind, transfer_.from);
    const bool is_untaken =
        is_held || is_debt || (waiting_.seq > kind.wanted_up_to && got_by(any_route) != Got::yes);
    const auto lacks_it = [&](const std::string& name) {
      if (is_held) return true;
      const auto got = got_by(name);
      return is_debt || has_forgotten_name(kind, name) ? got != Got::yes : got == Got::no;
    };
    for (const auto& name : transfer_.to) {
      if (is_untaken && is_asked_for_by(name) && lacks_it(name)) {
        move_.to.push_back(name);
      } else if (!waiting_.owed_to.contains(name)) {
        if (auto* const missed = missed_by_new_route(registry_, transfer_, name))
          *missed = std::max(*missed, waiting_.seq);
      }
    }
    move_.leaves = is_held && !move_.to.empty();
  }

  void operator()(const transfer::Backfill& /*kind*/) {
    for (const auto& name : transfer_.to) {
      if (waiting_.owed_to.contains(name) || !is_asked_for_by(name)) continue;
      move_.leaves = feeds_handlers(registry_, transfer_.from);
      if (!move_.leaves) move_.to.push_back(name);
    }
  }

 private:
  [[nodiscard]] bool is_asked_for_by(const std::string& route) const {
    return asks_for(registry_, route, waiting_);
  }

  [[nodiscard]] Got got_by(const std::string& route) const {
    return has_got(registry_, route, transfer_.from, waiting_);
  }

  void send() {
    move_.to = transfer_.to;
    move_.leaves = true;
    // A subscriber's worker checks the type of each job, but that of a job route would run it.
    const auto& next = transfer_.to.front();
    move_.fails = waiting_.is_job && waiting_.event &&
                  transfer_.from.starts_with(subscriber_prefix) &&
                  !next.starts_with(subscriber_prefix) && !is_asked_for_by(next);
  }

  /// An event that is about to lose its last place follows `relay.unrouted`.
  void keep_if_untaken(Unrouted unrouted) {
    if (!waiting_.event || waiting_.owed_to.size() > 1 || got_by(any_route) == Got::yes) return;
    if (unrouted == Unrouted::discard && !is_saga_reply(waiting_.event->type)) return;
    move_.leaves = true;
    move_.fails = unrouted == Unrouted::fail;
    if (!move_.fails) move_.to = {held_place};
  }

  RouteRegistry& registry_;
  const Transfer& transfer_;
  EventMove& move_;
  const WaitingEvent& waiting_;
};

void begin_transfer(RouteRegistry& registry, const Transfer& transfer) {
  if (transfer.reads_deliveries) registry.sides_with_deliveries.erase(transfer.from);
  const auto* const offer = transfer.as<transfer::Offer>();
  if (offer == nullptr) return;
  for (const auto& name : transfer.to) {
    auto* const missed = missed_by_new_route(registry, transfer, name);
    if (missed != nullptr && *missed <= offer->last_seq) *missed = 0;
  }
}

/// Remembers what the tables do not tell about the event's new places, or about its old one.
void keep_track(RouteRegistry& registry, const Transfer& transfer, const EventMove& move) {
  if (transfer.reads_deliveries) {
    const auto& place = move.leaves ? move.to.front() : transfer.from;
    if (Place::parse(place).is_beside_route()) registry.sides_with_deliveries.insert(place);
    return;
  }
  for (auto& [name, record] : registry.routes) {
    auto& missed = record.missed_up_to;
    if (!missed.contains(transfer.from) || missed.at(transfer.from) < move.waiting.seq ||
        std::ranges::count(move.to, name) > 0)
      continue;
    for (const auto& place : move.to)
      missed[place] = std::max(missed[place], move.waiting.seq);
  }
}

}  // namespace

std::optional<Transfer> next_transfer(const RouteRegistry& registry, std::set<std::string> blocked,
                                      const std::string& last_moved) {
  const auto is_blocked = [&](const std::string& place) { return blocked.contains(place); };
  for (const auto& each : registry.transfers) {
    if (!is_blocked(each.from) && std::ranges::none_of(each.to, is_blocked)) return each;
    blocked.insert(each.from);
    blocked.insert(each.to.begin(), each.to.end());
    if (each.may_drop_events()) blocked.insert(held_place);
  }
  std::optional<Transfer> first;
  for (const auto& [place, last_seq] : registry.owed) {
    const auto* const record = find_in_force(registry, place);
    if (record == nullptr || !record->route().job || is_blocked(place)) continue;
    if (record->is_absent() || is_reserved_from(*record)) continue;
    if (place > last_moved) return Transfer{transfer::MakeJobs{}, place};
    if (!first) first = Transfer{transfer::MakeJobs{}, place};
  }
  return first;
}

void begin_backfill(RouteRegistry& registry, const std::string& name,
                    const transfer::Backfill& backfill, std::int64_t after_seq) {
  auto& record = registry.routes.at(name);
  record.history_at = registry.now;
  if (backfill.purpose == transfer::Backfill::Purpose::rebuild) record.rebuilt_at = registry.now;
  record.owes_jobs = !feeds_handlers(registry, name);
  registry.transfers.push_back({backfill, name, {name}, after_seq});
}

TransferStep advance(RouteRegistry& registry, Transfer& transfer, TransferPage page) {
  TransferStep step{transfer.from, transfer.reads_deliveries};
  step.job_route = job_route_of(registry, transfer);
  if (transfer.after_seq == 0) begin_transfer(registry, transfer);
  for (auto& waiting : page.events) {
    transfer.after_seq = waiting.seq;
    EventMove move{std::move(waiting)};
    std::visit(EventRule(registry, transfer, move), transfer.kind);
    keep_track(registry, transfer, move);
    if (move.leaves || move.fails || !move.to.empty()) step.moves.push_back(std::move(move));
  }
  transfer.after_seq = std::max(transfer.after_seq, page.searched_up_to);
  if (const auto* const backfill = transfer.as<transfer::Backfill>()) step.backfill = *backfill;
  step.reached_seq = transfer.after_seq;
  const auto* const offer = transfer.as<transfer::Offer>();
  if (page.has_more && (offer == nullptr || transfer.after_seq < offer->last_seq)) return step;
  const bool moves_deliveries =
      transfer
          .is<transfer::HandOver, transfer::LateHandOver, transfer::Collect, transfer::SetAside>();
  step.is_last = transfer.reads_deliveries || !moves_deliveries;
  if (const auto* const retirement = transfer.as<transfer::Retire>())
    step.discards_after = retirement->kept_up_to;
  transfer.reads_deliveries = true;
  transfer.after_seq = 0;
  return step;
}

}  // namespace postrider::core
