#include "core/relay/route_sender.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "core/failure/outcome_rules.hpp"

namespace postrider::core {
namespace {

/// An aggregate with fewer waiting events is not busy. A small window lowers this bound.
constexpr std::size_t shortest_run = 8;
/// One aggregate leaves room in the window for others.
constexpr std::size_t longest_run = 500;

}  // namespace

RouteSender::RouteSender(const KnownRoute& route, RelayPass& pass, OpenDeliveries& deliveries,
                         MessagesInFlight& in_flight, Random& random)
    : route_(route.route),
      pass_(pass),
      deliveries_(deliveries),
      queue_(deliveries.queue(route.index)),
      in_flight_(in_flight),
      index_(route.index),
      circuit_({pass.options().probe_least, pass.options().probe_most}, random) {}

RouteSenders make_senders(const RelayRoutes& routes, RelayPass& pass, OpenDeliveries& deliveries,
                          MessagesInFlight& in_flight, Random& random) {
  RouteSenders senders;
  for (const auto& own : routes.own())
    senders.emplace_back(own, pass, deliveries, in_flight, random);
  return senders;
}

bool RouteSender::may_send() const {
  if (route_.job) return true;
  return in_flight() > 0 ? !is_paused() : circuit_.allowance(pass_.now(), 0, route_.window) > 0;
}

bool RouteSender::awaits_verdict(ItemId id) const {
  return deliveries_.at(id).attempt || std::ranges::count(unanswered_, id, &Unanswered::item) > 0;
}

void RouteSender::follow_throttle(const std::vector<Throttle>& stored, bool is_being_stored) {
  const auto throttle = std::ranges::find(stored, route_.name, &Throttle::route);
  const bool was_stored = std::exchange(is_throttle_stored_, throttle != stored.end());
  if (is_throttle_stored_) {
    log(circuit_.on_throttled(pass_.now(), throttle->remaining));
  } else if (was_stored && !is_being_stored) {
    log(circuit_.end_throttle());
  }
}

// Without a lease there are no probes, so the route would stay down in this relay's health for
// ever.
void RouteSender::stand_by() {
  if (!circuit_.down() && !circuit_.suspect()) return;
  auto notice = change_notice(route_, circuit_, circuit_.on_confirmed(), {}, pass_.now());
  notice.detail = "another relay sends on this route now, and reports its state";
  pass_.notify(std::move(notice));
}

// ---- sending

void RouteSender::send(bool allows_runs, const std::function<void(ItemId)>& store_instead) {
  if (!unanswered_.empty()) return;
  const auto ahead = std::min(send_ahead_.allowance(pass_.now(), route_.window), route_.send_ahead);
  const auto used = in_flight() + in_flight_.followers(index_);
  auto allowance = circuit_.allowance(pass_.now(), used, route_.window + ahead);
  if (allowance > 0) turn_to_another_probe();
  std::vector<Message> messages;
  messages.reserve(std::min(allowance, queue_.ready().size()));
  while (has_ready()) {
    const auto& next = deliveries_.at(queue_.next_ready());
    if (next.row_instead) {
      store_instead(queue_.take_ready());
      continue;
    }
    if (allowance == 0 || !may_join(next)) break;
    --allowance;
    messages.push_back(new_message(queue_.take_ready()));
  }
  if (messages.empty()) return;
  // What is left of the window is shared among the lanes that are leaving now.
  if (const auto share = allowance / messages.size(); share > 0 && allows_runs && may_send_runs()) {
    for (auto& message : messages)
      add_followers(message, share);
  }
  submit(std::move(messages));
}

void RouteSender::send_only(ItemId id) {
  const bool was_ready = queue_.take(id);
  POSTRIDER_ASSERT(was_ready);
  submit({new_message(id)});
}

bool RouteSender::may_join(const RelayItem& item) const {
  return in_flight_.has_room_for(item) && culprit_search_.may_send(goes_alone(item), in_flight());
}

// A message that was found to break the connection stays alone in its retries, too.
bool RouteSender::goes_alone(const RelayItem& item) const {
  if (!item.ambiguous) return false;
  if (culprit_search_.active()) return true;
  if (!item.row || route_.outage_counts) return false;
  return item.row->failure_code == "connection_lost" || MessageBlame::is_blamed(item.row.get());
}

Message RouteSender::new_message(ItemId id) {
  auto& item = deliveries_.at(id);
  item.attempt = in_flight_.add(id, item);
  item.maybe_duplicate = item.ambiguous;
  item.dispatch_id = DispatchId(pass_.new_id());
  culprit_search_.on_sent(goes_alone(item));
  return {*item.attempt, item.event, *item.dispatch_id,
          item.row ? item.row->timeout : route_.timeout, item.row ? item.row->generation : 1};
}

// A follower that is sent again may be a duplicate without being marked as ambiguous, so routes
// that limit duplicates send no runs. Nor does one that is looking for the cause of a failure.
bool RouteSender::may_send_runs() const {
  return route_.pipeline && route_.order == Order::aggregate &&
         route_.on_unknown == OnUnknown::retry && !is_paused() && !culprit_search_.active();
}

// The head of a long lane takes those behind it along as a run. They stay in the lane, so whatever
// is not confirmed is sent again in its turn, and uses no attempt.
void RouteSender::add_followers(Message& message, std::size_t limit) {
  const auto& head = deliveries_.at(in_flight_.item_of(message.attempt));
  if (!head.key || goes_alone(head)) return;
  const auto& lane = queue_.lane(*head.key);
  if (lane.size() <= std::min(shortest_run, route_.window / 2)) return;
  const bool blocked = queue_.blocked(head.key);
  const auto length = std::min({lane.size(), limit + 1, longest_run});
  for (std::size_t place = 1; place < length; ++place) {
    const auto& item = deliveries_.at(lane[place]);
    // In a blocked lane, stored deliveries stand between the head and an event without a row.
    if (item.row_instead || (blocked && !item.row) || goes_alone(item)) break;
    if (!in_flight_.has_room_for(item)) break;
    in_flight_.add_follower(message.attempt, lane[place], item);
    message.followers.push_back(item.event);
  }
}

void RouteSender::submit(std::vector<Message> messages) {
  circuit_.on_submitted();
  pass_.ask(action::Submit{index_, std::move(messages)});
}

// ---- probing

bool RouteSender::seeks_probe() const {
  if (!blame_.has_failures() || !(circuit_.down() || circuit_.suspect())) return false;
  return route_.order != Order::global && (pass_.is_loop() || in_flight() > 0 || has_ready());
}

bool RouteSender::has_untried() const {
  const auto is_untried = [&](ItemId id) { return rank_of(id) != MessageBlame::Rank::tried; };
  return std::ranges::any_of(queue_.ready(), is_untried);
}

MessageBlame::Rank RouteSender::rank_of(ItemId id) const {
  const auto& item = deliveries_.at(id);
  if (item.row_instead) return MessageBlame::Rank::tried;  // It is never sent.
  if (item.attempts > 0 && circuit_.suspect()) return MessageBlame::Rank::tried;
  return blame_.rank(*item.event, item.row.get());
}

// That a route is suspect is only a guess, so first attempts go on, one at a time. A message that
// its first failure would make a dead letter waits, unless none of its type has failed.
bool RouteSender::is_free_to_try(ItemId id) const {
  const auto rank = rank_of(id);
  const bool has_retry = !retry_delays(deliveries_.at(id)).empty() && !blame_.refusals_are_final();
  return rank == MessageBlame::Rank::untried_type ||
         (rank == MessageBlame::Rank::untried && has_retry);
}

// Requires: a delivery is ready.
ItemId RouteSender::best_probe() const {
  return *std::ranges::min_element(queue_.ready(), {}, [&](ItemId id) { return rank_of(id); });
}

void RouteSender::probe_early(const std::function<bool(ItemId)>& would_wait) {
  if (in_flight() > 0 || !has_ready()) return;
  const bool suspect = circuit_.holds_back(pass_.now());
  const auto is_deserved = [&](MessageBlame::Rank rank) {
    return circuit_.backs_off(pass_.now()) && blame_.deserves_early_probe(rank);
  };
  if (!suspect && !is_deserved(MessageBlame::Rank::untried_type)) return;
  const auto probe = best_probe();
  if (suspect ? !is_free_to_try(probe) : !is_deserved(rank_of(probe))) return;
  if (would_wait(probe)) return;
  if (!suspect) blame_.on_early_probe();
  circuit_.probe_now(pass_.now());
  queue_.move_to_front(probe);
}

// If one message is what the destination cannot take, the next probe has to be another, or the
// route would never come back. Messages that have all been tried take turns. Bad messages come in
// bursts, so every other probe of a longer pause is the newest untried one.
void RouteSender::turn_to_another_probe() {
  const auto openings = circuit_.openings();
  if (!is_paused() || openings <= 1 || !has_ready()) return;
  queue_.rotate(openings - 1);
  auto probe = best_probe();
  if (openings >= 4 && openings % 2 == 0 && rank_of(probe) == MessageBlame::Rank::untried) {
    for (const auto id : queue_.ready()) {
      if (id > probe && rank_of(id) == MessageBlame::Rank::untried) probe = id;
    }
  }
  queue_.move_to_front(probe);
}

// ---- judging

std::optional<Verdict> RouteSender::on_outcome(ItemId id, AttemptId attempt, Outcome& outcome) {
  using enum OutcomeKind;
  auto& item = deliveries_.at(id);
  item.attempt.reset();
  if (outcome.kind != confirmed) add_error(pass_.report(), item, route_, outcome);
  if (is_gateway_outage(outcome, route_)) {
    item.ambiguous = true;
    outcome = Outcome::unavailable(outcome.code, outcome.detail);
  }
  culprit_search_.on_outcome(outcome);
  if (outcome.kind == unavailable && !route_.outage_counts)
    return on_unavailable(item, attempt, outcome);
  if (outcome.kind == unknown) item.ambiguous = true;
  if (outcome.kind == unknown && !outcome.answered) {
    has_lost_connection_ = has_lost_connection_ || outcome.connection_lost;
    unanswered_.push_back({id, attempt, outcome});
    return std::nullopt;
  }
  const MessageBlame::Attempt tried{*item.event, attempt, item.row.get()};
  if (outcome.kind == confirmed) blame_.on_confirmed(tried, pass_.now());
  tell_circuit(outcome);
  if (circuit_.suspect())
    blame_.on_refused(tried, outcome.kind == rejected && !concerns_message(outcome, route_));
  const bool outage = outcome.kind == unavailable || outcome.kind == throttled;
  if (!outage) last_answered_ = std::max(last_answered_, attempt);
  return verdict_on(item, outcome, outage);
}

Verdict RouteSender::on_unavailable(const RelayItem& item, AttemptId attempt,
                                    const Outcome& outcome) {
  using Kind = MessageBlame::Ruling::Kind;
  const auto now = pass_.now();
  const auto ruling =
      blame_.on_unavailable({*item.event, attempt, item.row.get()}, outcome.code, is_paused(), now);
  log(ruling.pauses_route ? circuit_.on_outage(now, outcome.code) : circuit_.on_target_failed(),
      outcome.detail);
  if (ruling.kind == Kind::outage) return verdict_on(item, outcome, true);
  const auto refusal = MessageBlame::refusal_for(outcome);
  if (ruling.kind == Kind::use_attempt) return verdict_on(item, refusal, false);
  return {Verdict::Kind::retry, item.attempts, MessageBlame::postponement, refusal.code,
          refusal.detail};
}

std::vector<RouteSender::Judged> RouteSender::judge_overtaken() {
  std::vector<Judged> judged;
  for (auto& each : std::exchange(unanswered_, {})) {
    if (each.attempt < last_answered_ && !each.outcome.connection_lost) {
      judged.push_back({each.item, verdict_on(deliveries_.at(each.item), each.outcome, false)});
    } else {
      unanswered_.push_back(std::move(each));
    }
  }
  return judged;
}

// A message that was alone is at fault itself. When a whole window stays unanswered, or the
// connection is gone, it was an outage, and with an unanswered probe the outage goes on.
std::vector<RouteSender::Judged> RouteSender::judge_unanswered() {
  if (unanswered_.empty() || in_flight() > 0) return {};
  const auto ruling = rule_on_silence(unanswered_.size(), has_lost_connection_, circuit_);
  if (ruling.pauses_route) log(circuit_.on_outage(pass_.now(), unanswered_.front().outcome.code));
  CulpritSearch::Loss loss{unanswered_.size()};
  std::vector<Judged> judged;
  for (const auto& [id, attempt, outcome] : unanswered_) {
    const auto& item = deliveries_.at(id);
    loss.caused_by_a_message = loss.caused_by_a_message || outcome.caused_by_a_message;
    loss.repeated = loss.repeated || item.maybe_duplicate;
    if (ruling.is_outage) blame_.on_unanswered({*item.event, attempt, item.row.get()});
    judged.push_back({id, verdict_on(item, outcome, ruling.is_outage)});
  }
  if (ruling.lost_window) culprit_search_.on_loss(loss);
  forget_unanswered();
  return judged;
}

Verdict RouteSender::verdict_on(const RelayItem& item, const Outcome& outcome, bool outage) const {
  return judge(outcome, outage && !route_.outage_counts, item.attempts, retry_delays(item),
               {route_.on_unknown, item.maybe_duplicate});
}

void RouteSender::on_late_outcome(const Outcome& outcome) {
  if (outcome.kind != OutcomeKind::unknown || outcome.answered) return tell_circuit(outcome);
  // The relay may have been frozen, so its timeout begins no outage. It only ends a probe.
  if (circuit_.down() || circuit_.suspect())
    return log(circuit_.on_outage(pass_.now(), outcome.code));
  log(circuit_.on_target_failed());
}

void RouteSender::forget(ItemId id) {
  if (const auto attempt = deliveries_.at(id).attempt) in_flight_.forget_delivery(*attempt);
  std::erase_if(unanswered_, [&](const Unanswered& each) { return each.item == id; });
}

void RouteSender::forget_unanswered() {
  unanswered_.clear();
  has_lost_connection_ = false;
}

void RouteSender::tell_circuit(const Outcome& outcome) {
  if (outcome.kind == OutcomeKind::confirmed) send_ahead_.on_confirmed(pass_.now());
  log(inform_circuit(circuit_, outcome, route_, pass_.now()),
      outcome.kind == OutcomeKind::unavailable ? outcome.detail : std::string_view());
}

void RouteSender::log(Circuit::Change change, std::string_view detail) {
  if (circuit_.take_postponement()) pass_.notify(probe_notice(route_, circuit_, pass_.now()));
  if (change == Circuit::Change::none) return;
  pass_.notify(change_notice(route_, circuit_, change, detail, pass_.now()));
}

}  // namespace postrider::core
