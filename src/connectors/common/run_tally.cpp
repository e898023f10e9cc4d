#include "connectors/common/run_tally.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace postrider::publisher {

void RunTally::send(const Message& run, const Send& send_one) {
  if (run.followers.empty()) {
    (void)send_one(run);
    return;
  }
  auto& tally = runs_[next_attempt_];
  tally.attempt = run.attempt;
  Message single{run.attempt, run.event, run.dispatch_id, run.timeout, run.generation};
  for (bool left = true; left && tally.size <= run.followers.size(); ++tally.size) {
    single.attempt = AttemptId(next_attempt_++);
    if (tally.size > 0) single.event = run.followers[tally.size - 1];
    left = send_one(single);
  }
}

std::vector<MessageOutcome> RunTally::fold(std::vector<MessageOutcome> outcomes) {
  if (runs_.empty()) return outcomes;
  std::vector<MessageOutcome> folded;
  for (auto& answer : outcomes) {
    const auto attempt = answer.attempt.value();
    const auto after = runs_.upper_bound(attempt);
    const auto found = after == runs_.begin() ? runs_.end() : std::prev(after);
    if (found == runs_.end()) {
      folded.push_back(std::move(answer));
      continue;
    }
    auto& [first_attempt, run] = *found;
    const std::size_t place = attempt - first_attempt;
    if (answer.outcome.kind != OutcomeKind::confirmed) {
      run.first_failure = std::min(run.first_failure, place);
    }
    if (place == 0) run.first = std::move(answer.outcome);
    if (++run.answered < run.size) continue;
    if (run.first_failure > 0) run.first.followers = std::min(run.first_failure, run.size) - 1;
    folded.push_back({run.attempt, std::move(run.first)});
    runs_.erase(found);
  }
  return folded;
}

}  // namespace postrider::publisher
