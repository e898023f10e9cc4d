#include "features/replay/batch_sender.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "core/verdict.hpp"

namespace postrider::replay {
namespace {

constexpr milliseconds min_outage_delay{100};
constexpr milliseconds max_outage_delay{5000};
// A broker deduplicates by event id and generation. Each replay has a generation of its own, which
// no retried dead letter reaches.
constexpr std::int64_t first_replay_generation = 1'000'000;
constexpr std::int64_t replay_generations = 1'000'000'000;

std::string cause_of(const Outcome& outcome) {
  return outcome.detail.empty() ? outcome.code
                                : fmt::format("{}: {}", outcome.code, outcome.detail);
}

}  // namespace

BatchSender::BatchSender(const Route& route, const PublisherTraits& traits, const Replay& replay)
    : route_(route),
      window_(std::min(route.window, traits.window)),
      one_address_(traits.one_address),
      skip_failed_(replay.skip_failed),
      generation_(static_cast<int>(first_replay_generation + replay.id % replay_generations)),
      progress_(replay.progress) {
  progress_.detail.clear();
}

void BatchSender::load(std::vector<std::shared_ptr<const Event>> events, std::int64_t end) {
  items_.clear();
  std::unordered_map<std::string, std::size_t> last_of_key;
  for (auto& event : events) {
    std::optional<std::size_t> predecessor;
    if (auto key = ordering_key(route_.order, *event)) {
      const auto [entry, is_new] = last_of_key.try_emplace(std::move(*key), items_.size());
      if (!is_new) predecessor = std::exchange(entry->second, items_.size());
    }
    items_.push_back({std::move(event), predecessor});
  }
  end_ = end;
  done_ = 0;
  limit_ = items_.size();
  isolating_ = false;
  advance();
}

std::vector<Message> BatchSender::take(Instant now) {
  std::vector<Message> messages;
  if (now < resume_at_) return messages;
  const bool alone = isolating_ || outage_delay_ > milliseconds(0);
  const std::size_t window = alone ? 1 : window_;
  for (auto index = done_; index < limit_ && in_flight_.size() < window; ++index) {
    auto& item = items_[index];
    if (item.step != Step::waiting || item.due > now) continue;
    if (item.predecessor && !items_[*item.predecessor].is_done()) continue;
    item.step = Step::in_flight;
    messages.push_back({AttemptId(++last_attempt_), item.event, {}, route_.timeout, generation_});
    in_flight_.emplace(messages.back().attempt, index);
    sent_alone_ = in_flight_.size() == 1;
  }
  return messages;
}

void BatchSender::record(const MessageOutcome& answer, Instant now) {
  const auto found = in_flight_.extract(answer.attempt);
  if (found.empty()) return;
  auto& item = items_[found.mapped()];
  const auto& outcome = answer.outcome;
  const bool outage = is_outage(outcome);
  isolating_ = isolating_ || outcome.caused_by_a_message;
  if (outage) {
    back_off(outcome, now);
  } else {
    outage_delay_ = milliseconds(0);
  }
  const auto verdict = core::judge(outcome, outage, item.attempts, route_.retry_delays,
                                   {route_.on_unknown, item.maybe_duplicate});
  item.attempts = verdict.attempts;
  item.maybe_duplicate = item.maybe_duplicate || outcome.kind == OutcomeKind::unknown;
  item.step = Step::waiting;
  std::string problem = last_skipped_;
  // A route's only address may come back, so `gone` is then an outage and not the event's fault.
  const bool address_gone = outage && outcome.kind == OutcomeKind::gone;
  if (address_gone || verdict.kind == core::Verdict::Kind::unchanged) {
    problem =
        fmt::format("The destination is unavailable ({}). The replay continues when it is back.",
                    cause_of(outcome));
  } else if (verdict.kind == core::Verdict::Kind::retry) {
    item.due = now + verdict.wait;
    problem = fmt::format("Event {} was not delivered ({}) and will be retried.",
                          item.event->id.value().to_string(), cause_of(outcome));
  } else if (verdict.kind == core::Verdict::Kind::failed) {
    give_up(found.mapped(), cause_of(outcome));
    problem = last_skipped_;
  } else {
    item.step = Step::sent;
  }
  const auto done_before = done_;
  advance();
  // The confirmation of a later event does not end the problem that holds up the batch.
  if (!has_failed() && (item.step != Step::sent || done_ > done_before))
    progress_.detail = std::move(problem);
}

bool BatchSender::is_outage(const Outcome& outcome) const {
  switch (outcome.kind) {
    case OutcomeKind::unavailable:
      return true;
    case OutcomeKind::throttled:
      return !outcome.target_only;
    case OutcomeKind::gone:
      return one_address_;
    case OutcomeKind::unknown:
      return outcome.connection_lost && !(outcome.caused_by_a_message && sent_alone_);
    default:
      return false;
  }
}

void BatchSender::back_off(const Outcome& outcome, Instant now) {
  if (now >= resume_at_) {  // The other messages that were in flight report the same outage.
    outage_delay_ = std::clamp(outage_delay_ * 2, min_outage_delay, max_outage_delay);
    resume_at_ = now + outage_delay_;
  }
  resume_at_ = std::max(resume_at_, now + outcome.after);
}

void BatchSender::give_up(std::size_t index, const std::string& cause) {
  const auto id = items_[index].event->id.value().to_string();
  if (skip_failed_) {
    items_[index].step = Step::skipped;
    last_skipped_ = fmt::format("The last event that failed was {} ({}).", id, cause);
  } else if (index < limit_) {
    limit_ = index;
    progress_.detail = fmt::format("Event {} could not be delivered ({}).", id, cause);
  }
}

void BatchSender::advance() {
  for (; done_ < limit_ && items_[done_].is_done(); ++done_) {
    ++(items_[done_].step == Step::sent ? progress_.sent : progress_.failed);
  }
  progress_.done_seq = done_ == items_.size() ? end_ : items_[done_].event->seq.value() - 1;
}

}  // namespace postrider::replay
