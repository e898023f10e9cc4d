#include "observe/health.hpp"
#include "base/shortage.hpp"

namespace postrider::observe {

bool opens_circuit(const Notice& notice) {
  return notice.kind == NoticeKind::route_paused && notice.code != "blocked";
}

void Health::expect_calls(milliseconds period) {
  const MutexLock lock(mutex_);
  period_ = period;
  last_call_ = clock_.steady();
  store_failing_ = false;
  open_circuits_.clear();
}

void Health::call_finished(bool succeeded) {
  const MutexLock lock(mutex_);
  if (succeeded) note_process_works();
  last_call_ = clock_.steady();
  last_call_succeeded_ = succeeded;
}

void Health::set_storing_routes(bool is_storing) {
  const MutexLock lock(mutex_);
  is_storing_routes_ = is_storing;
}

void Health::notice(const Notice& notice) {
  const MutexLock lock(mutex_);
  if (notice.kind == NoticeKind::store_failed) store_failing_ = true;
  if (notice.kind == NoticeKind::store_recovered) store_failing_ = false;
  if (notice.kind == NoticeKind::route_resumed) open_circuits_.erase(notice.route);
  if (opens_circuit(notice)) open_circuits_[notice.route] = notice.code;
}

void Health::set_source_failing(bool failing) {
  const MutexLock lock(mutex_);
  source_failing_ = failing;
}

void Health::stopping() {
  const MutexLock lock(mutex_);
  stopping_ = true;
}

bool Health::live() const {
  const MutexLock lock(mutex_);
  return !period_ || clock_.steady() - last_call_ < *period_ + stall_after_;
}

std::optional<std::string_view> Health::not_ready() const {
  if (!live()) return "stalled";
  const MutexLock lock(mutex_);
  if (stopping_) return "stopping";
  if (!last_call_succeeded_.has_value()) return "starting";
  if (!*last_call_succeeded_ || store_failing_) return "database unavailable";
  if (source_failing_) return "source unavailable";
  if (is_storing_routes_) return "starting";
  return std::nullopt;
}

std::map<std::string, std::string> Health::open_circuits() const {
  const MutexLock lock(mutex_);
  return open_circuits_;
}

}  // namespace postrider::observe
