#include "core/worker/handler_watch.hpp"

#include <algorithm>
#include <utility>

#include "values/handler_faults.hpp"

namespace postrider::core {

HandlerWatch::HandlerWatch(const WorkerOptions& options, std::size_t slots, bool restarts)
    : report_after_(options.heartbeat),
      kill_grace_(options.kill_grace),
      slots_(slots),
      restarts_(restarts) {}

void HandlerWatch::on_responsive(bool responsive, Instant now) {
  silent_since_ = responsive ? std::nullopt : std::optional(silent_since_.value_or(now));
}

bool HandlerWatch::is_silent_for(milliseconds time, Instant now) const {
  return silent_since_ && now >= *silent_since_ + time;
}

bool HandlerWatch::is_frozen(Instant now) const {
  return is_silent_for(report_after_, now);
}

std::optional<bool> HandlerWatch::take_change(Instant now) {
  const bool frozen = is_frozen(now);
  if (std::exchange(told_frozen_, frozen) == frozen) return std::nullopt;
  return frozen;
}

bool HandlerWatch::is_hopeless(std::size_t running, Instant now) const {
  return restarts_ && stuck_ > 0 && (stuck_ == running || is_silent_for(kill_grace_, now));
}

std::optional<Error> HandlerWatch::reason_to_restart(std::size_t running, Instant now) const {
  if (running == 0 && is_silent_for(idle_silence_limit, now)) return frozen_handler_error();
  if (!restarts_ || stuck_ == 0) return std::nullopt;
  if (is_silent_for(kill_grace_, now)) return frozen_handler_error();
  if (stuck_ >= slots_ || queue_is_stuck_) return stuck_handlers_error();
  return std::nullopt;
}

std::optional<Instant> HandlerWatch::next_change(Instant now) const {
  if (!silent_since_) return std::nullopt;
  std::optional<Instant> next;
  for (const auto after : {report_after_, kill_grace_, idle_silence_limit}) {
    const auto at = *silent_since_ + after;
    if (at > now) next = std::min(at, next.value_or(at));
  }
  return next;
}

}  // namespace postrider::core
