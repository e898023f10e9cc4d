#include "runtime/replay/replay_cursor.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

namespace postrider::replay {
namespace {

constexpr std::string_view skipped_opening = "The last event that failed was ";

}  // namespace

ReplayCursor::ReplayCursor(const Replay& replay)
    : skip_failed_(replay.skip_failed),
      stored_detail_(replay.progress.detail),
      progress_(replay.progress),
      read_seq_(replay.progress.done_seq) {
  if (!progress_.detail.starts_with(skipped_opening)) progress_.detail.clear();
}

core::Verdict ReplayCursor::add(const Event& event) {
  entries_.push_back({event.seq.value()});
  core::Verdict failure;
  if (first_ > 0 || entries_.size() > 1) return failure;
  // This reads what `record` writes: "Event ID ... (CODE: DETAIL)".
  const auto open = stored_detail_.find('(');
  const auto colon = stored_detail_.find(": ", open);
  if (colon != std::string::npos &&
      stored_detail_.starts_with("Event " + event.id.value().to_string())) {
    failure.code = stored_detail_.substr(open + 1, colon - open - 1);
    failure.detail = stored_detail_.substr(colon + 2);
    entries_.back().problem = stored_detail_;
  }
  return failure;
}

void ReplayCursor::mark_read(std::int64_t seq) {
  read_seq_ = seq;
}

void ReplayCursor::record(const core::OrderedSender::Decision& decision) {
  using Kind = core::Verdict::Kind;
  const auto& verdict = decision.verdict;
  auto& entry = entries_.at(decision.number - first_);
  const auto id = [&] { return decision.event_id.value().to_string(); };
  const auto cause = verdict.detail.empty() ? verdict.code : verdict.code + ": " + verdict.detail;
  if (verdict.kind == Kind::completed) {
    entry.step = Step::sent;
  } else if (verdict.kind == Kind::unchanged) {
    entry.problem = fmt::format(
        "The destination is unavailable ({}). The replay continues when it is back.", cause);
  } else if (verdict.kind == Kind::retry) {
    entry.problem =
        fmt::format("Event {} was not delivered ({}) and will be retried.", id(), cause);
  } else if (skip_failed_) {
    entry.step = Step::skipped;
    entry.problem = fmt::format("{}{} ({}).", skipped_opening, id(), cause);
  } else {
    entry.problem = fmt::format("Event {} could not be delivered ({}).", id(), cause);
    failed_at_ = std::min(failed_at_.value_or(decision.number), decision.number);
  }
  for (; !entries_.empty() && entries_.front().step != Step::open; ++first_) {
    if (entries_.front().step == Step::sent) {
      ++progress_.sent;
    } else {
      ++progress_.failed;
      progress_.detail = std::move(entries_.front().problem);
    }
    entries_.pop_front();
  }
}

Progress ReplayCursor::progress() const {
  auto progress = progress_;
  progress.done_seq = entries_.empty() ? read_seq_ : entries_.front().seq - 1;
  if (!entries_.empty() && !entries_.front().problem.empty()) {
    progress.detail = entries_.front().problem;
  } else if (first_ == 0 && entries_.empty() && stored_detail_.starts_with("Event ")) {
    progress.detail = stored_detail_;  // That event has not been read again yet.
  }
  return progress;
}

}  // namespace postrider::replay
