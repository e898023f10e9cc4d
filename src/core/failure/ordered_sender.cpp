#include "core/failure/ordered_sender.hpp"

#include <algorithm>
#include <utility>

#include "core/failure/outcome_rules.hpp"

namespace postrider::core {
namespace {

// After so many failures that used no attempt, an event is worth a test of its own.
constexpr int suspicious_outages = 3;

}  // namespace

OrderedSender::OrderedSender(Route route, CircuitPolicy policy, Random& random)
    : route_(std::move(route)), circuit_(policy, random) {}

void OrderedSender::add(std::shared_ptr<const Event> event, const Verdict& last_failure) {
  const Number number = next_number_++;
  auto& item = items_[number];
  item.key = ordering_key(route_.order, *event);
  item.bytes = event->payload.size();
  for (const auto& [name, value] : event->headers)
    item.bytes += name.size() + value.size();
  bytes_ += item.bytes;
  item.event = std::move(event);
  item.row.failure_code = last_failure.code;
  item.row.failure_detail = last_failure.detail;
  if (item.key) lanes_[*item.key].push_back(number);
  if (number < end_ && (!item.key || lanes_[*item.key].size() == 1)) heads_.insert(number);
}

void OrderedSender::end_before(Number number) {
  end_ = std::min(end_, number);
  heads_.erase(heads_.lower_bound(end_), heads_.end());
}

bool OrderedSender::is_held_up(Instant now) const {
  return !circuit_.paused() && in_flight_.empty() && !best_probe(now);
}

bool OrderedSender::needs_probe(Instant now) const {
  if (!circuit_.down() || !blame_.has_failures() || !in_flight_.empty()) return false;
  const auto probe = best_probe(now);
  return route_.order != Order::global && (!probe || rank_of(*probe) == MessageBlame::Rank::tried);
}

// ---- sending

std::vector<Message> OrderedSender::take(Instant now) {
  std::vector<Message> messages;
  if (!doubts_.empty()) return messages;
  if (circuit_.paused()) {
    if (auto probe = take_probe(now)) messages.push_back(*std::move(probe));
    return messages;
  }
  for (auto head = heads_.begin(); head != heads_.end() && in_flight_.size() < route_.window;) {
    const Number number = *head++;
    const auto& item = items_.at(number);
    if (item.due > now) continue;
    if (!culprit_search_.may_send(goes_alone(item), in_flight_.size())) break;
    messages.push_back(send(number));
  }
  return messages;
}

MessageBlame::Rank OrderedSender::rank_of(Number number) const {
  const auto& item = items_.at(number);
  return blame_.rank(*item.event, &item.row);
}

// Events of the same rank take turns.
std::optional<OrderedSender::Number> OrderedSender::best_probe(Instant now) const {
  std::optional<std::pair<MessageBlame::Rank, AttemptId>> best;
  std::optional<Number> found;
  for (const auto number : heads_) {
    const auto& item = items_.at(number);
    if (item.due > now) continue;
    const std::pair order(rank_of(number), item.last_attempt);
    if (best && order >= *best) continue;
    best = order;
    found = number;
  }
  return found;
}

std::optional<Message> OrderedSender::take_probe(Instant now) {
  const auto probe = in_flight_.empty() ? best_probe(now) : std::nullopt;
  if (!probe) return std::nullopt;
  if (circuit_.backs_off(now) && blame_.deserves_early_probe(rank_of(*probe))) {
    blame_.on_early_probe();
    circuit_.probe_now(now);
  }
  if (circuit_.allowance(now, 0, route_.window) == 0) return std::nullopt;
  const auto& item = items_.at(*probe);
  // A route that limits duplicates gets no copy.
  const bool with_control = last_confirmed_ && route_.on_unknown == OnUnknown::retry &&
                            circuit_.down() && item.outages >= suspicious_outages &&
                            last_control_ < item.last_attempt;
  circuit_.on_submitted();
  if (!with_control) return send(*probe);
  last_control_ = AttemptId(++attempts_);
  in_flight_.emplace(last_control_, control);
  return Message{last_control_, last_confirmed_, {}, route_.timeout};
}

bool OrderedSender::goes_alone(const Item& item) const {
  if (!item.row.ambiguous) return false;
  if (culprit_search_.active() || item.outages >= suspicious_outages) return true;
  return !route_.outage_counts &&
         (item.row.failure_code == "connection_lost" || MessageBlame::is_blamed(&item.row));
}

Message OrderedSender::send(Number number) {
  auto& item = items_.at(number);
  heads_.erase(number);
  culprit_search_.on_sent(goes_alone(item));
  item.last_attempt = AttemptId(++attempts_);
  in_flight_.emplace(item.last_attempt, number);
  return {item.last_attempt, item.event, {}, route_.timeout};
}

// ---- outcomes

std::vector<OrderedSender::Decision> OrderedSender::record(MessageOutcome answer, Instant now) {
  const auto sent = in_flight_.extract(answer.attempt);
  if (sent.empty()) return {};
  if (sent.mapped() == control) {
    on_control_answer(answer, now);
  } else {
    on_answer(sent.mapped(), std::move(answer.outcome), now);
  }
  resolve_doubts(now);
  return std::exchange(decisions_, {});
}

void OrderedSender::on_control_answer(const MessageOutcome& answer, Instant now) {
  const auto& outcome = answer.outcome;
  if (outcome.kind == OutcomeKind::confirmed) {
    blame_.on_confirmed({*last_confirmed_, answer.attempt}, now);
    circuit_.on_confirmed();
  } else if (outcome.kind == OutcomeKind::throttled) {
    circuit_.on_throttled(now, outcome.after);
  } else {
    circuit_.on_outage(now, outcome.code);
  }
}

void OrderedSender::on_answer(Number number, Outcome outcome, Instant now) {
  auto& item = items_.at(number);
  if (is_gateway_outage(outcome, route_)) {
    item.row.ambiguous = true;
    outcome = Outcome::unavailable(outcome.code, outcome.detail);
  }
  culprit_search_.on_outcome(outcome);
  if (outcome.kind == OutcomeKind::unavailable && !route_.outage_counts)
    return on_unavailable(number, outcome, now);
  if (outcome.kind == OutcomeKind::unknown && !outcome.answered)
    return doubts_.push_back({number, std::move(outcome)});
  // The relay stops such a route for an operator. No event is at fault, so the sender waits.
  if (outcome.kind == OutcomeKind::gone && route_.one_address) {
    circuit_.on_outage(now, outcome.code);
    return apply(number,
                 {Verdict::Kind::unchanged, item.row.attempts, {}, outcome.code, outcome.detail},
                 now);
  }
  if (outcome.kind == OutcomeKind::confirmed) {
    blame_.on_confirmed({*item.event, item.last_attempt, &item.row}, now);
    last_confirmed_ = item.event;
  }
  inform_circuit(circuit_, outcome, route_, now);
  const bool outage =
      outcome.kind == OutcomeKind::unavailable || outcome.kind == OutcomeKind::throttled;
  if (!outage) last_answered_ = std::max(last_answered_, item.last_attempt);
  decide(number, outcome, outage, now);
}

void OrderedSender::on_unavailable(Number number, const Outcome& outcome, Instant now) {
  using Kind = MessageBlame::Ruling::Kind;
  const auto& item = items_.at(number);
  const auto ruling = blame_.on_unavailable({*item.event, item.last_attempt, &item.row},
                                            outcome.code, circuit_.paused(), now);
  if (ruling.pauses_route) {
    circuit_.on_outage(now, outcome.code);
  } else {
    circuit_.on_target_failed();
  }
  if (ruling.kind == Kind::outage) return decide(number, outcome, true, now);
  const auto refusal = MessageBlame::refusal_for(outcome);
  if (ruling.kind == Kind::use_attempt) return decide(number, refusal, false, now);
  apply(number,
        {Verdict::Kind::retry, item.row.attempts, MessageBlame::postponement, refusal.code,
         refusal.detail},
        now);
}

void OrderedSender::resolve_doubts(Instant now) {
  CulpritSearch::Loss loss;
  bool connection_lost = false;
  for (auto& doubt : std::exchange(doubts_, {})) {
    const auto& item = items_.at(doubt.number);
    if (item.last_attempt < last_answered_ && !doubt.outcome.connection_lost) {
      decide(doubt.number, doubt.outcome, false, now);
      continue;
    }
    connection_lost = connection_lost || doubt.outcome.connection_lost;
    loss = {loss.messages + 1, loss.caused_by_a_message || doubt.outcome.caused_by_a_message,
            loss.repeated || item.row.ambiguous};
    doubts_.push_back(std::move(doubt));
  }
  if (doubts_.empty() || !in_flight_.empty()) return;
  const auto ruling = rule_on_silence(doubts_.size(), connection_lost, circuit_);
  if (ruling.pauses_route) circuit_.on_outage(now, doubts_.front().outcome.code);
  if (ruling.lost_window) culprit_search_.on_loss(loss);
  for (const auto& doubt : std::exchange(doubts_, {})) {
    const auto& item = items_.at(doubt.number);
    if (ruling.is_outage) blame_.on_unanswered({*item.event, item.last_attempt, &item.row});
    decide(doubt.number, doubt.outcome, ruling.is_outage, now);
  }
}

void OrderedSender::decide(Number number, const Outcome& outcome, bool outage, Instant now) {
  auto& row = items_.at(number).row;
  auto verdict = judge(outcome, outage && !route_.outage_counts, row.attempts, route_.retry_delays,
                       {route_.on_unknown, row.ambiguous});
  row.ambiguous = row.ambiguous || outcome.kind == OutcomeKind::unknown;
  apply(number, std::move(verdict), now);
}

void OrderedSender::apply(Number number, Verdict verdict, Instant now) {
  auto& item = items_.at(number);
  const auto kind = verdict.kind;
  if (kind == Verdict::Kind::unchanged) ++item.outages;
  if (kind == Verdict::Kind::retry) {
    item.row.attempts = verdict.attempts;
    item.row.failure_code = verdict.code;
    item.row.failure_detail = verdict.detail;
    item.due = now + verdict.wait;
  }
  decisions_.push_back({number, item.event->id, std::move(verdict)});
  if (kind == Verdict::Kind::unchanged || kind == Verdict::Kind::retry) {
    if (number < end_) heads_.insert(number);
    return;
  }
  if (item.key) {
    auto& lane = lanes_.at(*item.key);
    lane.pop_front();
    if (lane.empty()) {
      lanes_.erase(*item.key);
    } else if (lane.front() < end_) {
      heads_.insert(lane.front());
    }
  }
  bytes_ -= item.bytes;
  items_.erase(number);
}

}  // namespace postrider::core
