#include "core/routes/transfers.hpp"

#include <algorithm>
#include <utility>

#include "core/routes/places.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

// As in the relay, an event whose headers cannot be read fails on every route of its type.
bool asks_for(const Route& route, const WaitingEvent& waiting) {
  if (!waiting.event) return false;
  return waiting.malformed.empty() ? matches(route, *waiting.event)
                                   : matches(route, waiting.event->type);
}

bool name_asks_for(const std::vector<Route>& routes, const std::string& name,
                   const WaitingEvent& waiting) {
  return std::ranges::any_of(
      routes, [&](const Route& each) { return each.name == name && asks_for(each, waiting); });
}

bool name_has_had(const std::vector<KnownFilter>& filters, const std::string& name,
                  const WaitingEvent& waiting) {
  return std::ranges::any_of(filters, [&](const KnownFilter& each) {
    return each.route.name == name && waiting.seq <= each.last_seq && asks_for(each.route, waiting);
  });
}

std::optional<Route> job_route_of(const RouteRegistry& registry, const Transfer& transfer) {
  if (transfer.retired_route) return transfer.retired_route;
  if (transfer.kind == Transfer::Kind::make_jobs)
    return find_in_force(registry, transfer.from)->route;
  if (!transfer.reads_deliveries) return std::nullopt;
  const auto next = find_in_force(registry, transfer.to.front());
  return next && is_subscriber(next->route) ? std::optional(next->route) : std::nullopt;
}

class PageRules {
 public:
  PageRules(RouteRegistry& registry, const Transfer& transfer)
      : registry_(registry), transfer_(transfer), routes_(definitions_in_force(registry.stored)) {}

  void decide(EventMove& move) {
    const auto& waiting = move.waiting;
    switch (transfer_.kind) {
      case Transfer::Kind::hand_over:
        if (transfer_.reads_deliveries || may_be_missed(waiting)) return send(move);
        move.leaves = true;
        return keep_if_untaken(move);
      case Transfer::Kind::set_aside:
        if (waiting.is_job || name_asks_for(routes_, transfer_.from, waiting)) return;
        return send(move);
      case Transfer::Kind::collect:
        if (name_asks_for(routes_, transfer_.to.front(), waiting)) send(move);
        return;
      case Transfer::Kind::offer:
        return offer(move);
      case Transfer::Kind::retire:
        return keep_if_untaken(move);
      case Transfer::Kind::make_jobs:
        move.leaves = true;
        return;
      case Transfer::Kind::move_jobs:
        return send(move);
    }
  }

  /// An offer finds out how much of a backlog each new route has really missed.
  void begin_offer() {
    for (const auto& name : transfer_.to) {
      auto* const missed = missed_by_new_route(name);
      if (missed != nullptr && *missed <= transfer_.boundary_seq) *missed = 0;
    }
  }

  /// Remembers what the tables do not tell about the event's new places, or about its old one.
  void keep_track(const EventMove& move) {
    if (transfer_.reads_deliveries) {
      const auto& place = move.leaves ? move.to.front() : transfer_.from;
      if (place.find(side_place_mark) != std::string::npos)
        registry_.sides_with_deliveries.insert(place);
      return;
    }
    for (auto& [name, state] : registry_.states) {
      auto& missed = state.missed_up_to;
      if (!missed.contains(transfer_.from) || missed.at(transfer_.from) < move.waiting.seq ||
          std::ranges::count(move.to, name) > 0)
        continue;
      for (const auto& place : move.to)
        missed[place] = std::max(missed[place], move.waiting.seq);
    }
  }

 private:
  std::int64_t* missed_by_new_route(const std::string& name) {
    const auto state = registry_.states.find(name);
    const auto is_own = [&](const KnownFilter& each) { return each.route.name == name; };
    if (state == registry_.states.end() || std::ranges::any_of(transfer_.former_filters, is_own))
      return nullptr;
    return &state->second.missed_up_to[transfer_.from];
  }

  // Beyond the boundary both names were stored, but they may have had different filters.
  [[nodiscard]] bool may_be_missed(const WaitingEvent& waiting) const {
    if (waiting.seq <= transfer_.boundary_seq) return true;
    const auto has_had = [&](const Route& former) { return asks_for(former, waiting); };
    return !std::ranges::all_of(transfer_.former_filters, has_had, &KnownFilter::route) &&
           (waiting.seq <= transfer_.wanted_up_to ||
            name_asks_for(routes_, transfer_.to.front(), waiting));
  }

  void send(EventMove& move) const {
    move.to = transfer_.to;
    move.leaves = true;
  }

  /// A route from `--to` gets no offer, so it lacks the backlogs that are older than itself.
  [[nodiscard]] bool may_have_got(const Route& route, const WaitingEvent& waiting) const {
    if (!asks_for(route, waiting)) return false;
    const auto state = registry_.states.find(route.name);
    if (state == registry_.states.end() || !state->second.is_from_flag) return true;
    const auto& missed = state->second.missed_up_to;
    return !missed.contains(transfer_.from) || waiting.seq > missed.at(transfer_.from);
  }

  void keep_if_untaken(EventMove& move) const {
    const auto& waiting = move.waiting;
    const auto takes = [&](const Route& each) { return may_have_got(each, waiting); };
    if (!waiting.event || waiting.owed_to.size() > 1 || std::ranges::any_of(routes_, takes)) return;
    if (transfer_.unrouted == Unrouted::discard) return;
    move.leaves = true;
    move.fails = transfer_.unrouted == Unrouted::fail;
    if (!move.fails) move.to = {held_place};
  }

  [[nodiscard]] bool is_untaken(const WaitingEvent& waiting) const {
    if (transfer_.from == held_place) return true;
    const auto has_taken = [&](const Route& each) {
      if (const auto* const offer = open_offer_to(each.name))
        return name_has_had(offer->former_filters, each.name, waiting);
      return may_have_got(each, waiting) &&
             !(is_absent(registry_, each.name) && waiting.owed_to.contains(each.name));
    };
    return std::ranges::none_of(routes_, has_taken);
  }

  /// Until that offer has ended, the route's present filter says nothing about this backlog.
  [[nodiscard]] const Transfer* open_offer_to(const std::string& name) const {
    const auto is_it = [&](const Transfer& each) {
      return each.kind == Transfer::Kind::offer && each.from == transfer_.from &&
             std::ranges::count(each.to, name) > 0;
    };
    const auto found = std::ranges::find_if(registry_.transfers, is_it);
    return found == registry_.transfers.end() ? nullptr : &*found;
  }

  void offer(EventMove& move) {
    const auto& waiting = move.waiting;
    if (waiting.seq > transfer_.boundary_seq) return;
    const bool untaken = is_untaken(waiting);
    for (const auto& name : transfer_.to) {
      if (untaken && name_asks_for(routes_, name, waiting)) {
        move.to.push_back(name);
      } else if (!waiting.owed_to.contains(name)) {
        if (auto* const missed = missed_by_new_route(name))
          *missed = std::max(*missed, waiting.seq);
      }
    }
    move.leaves = transfer_.from == held_place && !move.to.empty();
  }

  RouteRegistry& registry_;
  const Transfer& transfer_;
  const std::vector<Route> routes_;
};

}  // namespace

std::optional<Transfer> next_transfer(const RouteRegistry& registry) {
  if (!registry.transfers.empty()) return registry.transfers.front();
  for (const auto& [place, last_seq] : registry.owed) {
    const auto current = find_in_force(registry, place);
    if (!current || !current->route.job || is_in_transfer(registry, place)) continue;
    if (registry.knows_processes ? !is_absent(registry, place)
                                 : !holders_of(registry, place).empty())
      return Transfer{Transfer::Kind::make_jobs, place};
  }
  return std::nullopt;
}

TransferStep advance(RouteRegistry& registry, Transfer& transfer, TransferPage page) {
  using enum Transfer::Kind;
  TransferStep step{transfer.from, transfer.reads_deliveries};
  step.job_route = job_route_of(registry, transfer);
  PageRules rules(registry, transfer);
  if (transfer.after_seq == 0) {
    if (transfer.kind == offer) rules.begin_offer();
    if (transfer.reads_deliveries) registry.sides_with_deliveries.erase(transfer.from);
  }
  for (auto& waiting : page.events) {
    transfer.after_seq = waiting.seq;
    EventMove move{std::move(waiting)};
    rules.decide(move);
    rules.keep_track(move);
    if (move.leaves || !move.to.empty()) step.moves.push_back(std::move(move));
  }
  transfer.after_seq = std::max(transfer.after_seq, page.searched_up_to);
  if (page.has_more && (transfer.kind != offer || transfer.after_seq < transfer.boundary_seq))
    return step;
  const bool has_deliveries =
      transfer.kind == hand_over || transfer.kind == set_aside || transfer.kind == collect;
  step.is_last = !has_deliveries || transfer.reads_deliveries;
  if (transfer.kind == retire) step.discards_after = transfer.boundary_seq;
  transfer.reads_deliveries = true;
  transfer.after_seq = 0;
  return step;
}

}  // namespace postrider::core
