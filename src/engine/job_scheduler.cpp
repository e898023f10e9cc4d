#include "engine/job_scheduler.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "base/utf8.hpp"
#include "tables/job_schedule_table.hpp"

namespace postrider::engine {
namespace {

/// It also bounds how long a stop waits for this service.
constexpr milliseconds scheduler_timeout{3000};
constexpr milliseconds scheduler_retry_interval{1000};
constexpr milliseconds min_declaration_time{5000};
constexpr milliseconds problem_retry_interval = std::chrono::minutes(1);
constexpr milliseconds undeclared_retention = std::chrono::hours(24 * 7);
constexpr std::size_t renewals_per_transaction = 50;
constexpr std::size_t max_problem_bytes = 1000;

/// Whether the schedule is at fault, so that the others would fare better.
bool concerns_one_schedule(const Error& error) {
  return error.disposition == Disposition::reject;
}

bool is_row_lock(const Error& error) {
  return error.code == ErrorCode::busy && error.origin != "sqlite";
}

Result<void> limit_lock_waits(Tables& tables) {
  if (tables.dialect() == SqlDialect::sqlite) return {};
  POSTRIDER_TRY(tables.execute("job_schedules_limit_waits"));
  return {};
}

Error with_scheduler_advice(Error error) {
  if (error.code == ErrorCode::permission_denied) {
    error.message = "a worker needs the database role `jobs` for schedules in code. The cause: " +
                    error.message;
  }
  return error;
}

}  // namespace

JobScheduler::JobScheduler(std::function<std::unique_ptr<Database>()> connect,
                           milliseconds heartbeat, Observer& observer,
                           std::shared_ptr<Database> reader)
    : Service("job_schedules"),
      connect_(std::move(connect)),
      observer_(observer),
      reader_(std::move(reader)),
      interval_(std::clamp(2 * heartbeat, milliseconds(250), milliseconds(10'000))) {}

void JobScheduler::declare(std::string_view json) {
  {
    const MutexLock lock(mutex_);
    // A handler that restarts with the same code must not undo a newer deployment's definition.
    if (hello_ == json) return;
    hello_ = json;
    has_new_hello_ = true;
  }
  wake();
}

Result<void> JobScheduler::check(std::string_view json) {
  if (!json.empty()) POSTRIDER_TRY(tables::parse_declared_schedules(json));
  return {};
}

Result<void> JobScheduler::start() {
  if (auto taken = take_declarations(); !taken || declared_.empty()) return taken;
  const auto stored = renew(*connect_());
  if (stored || stored.error().disposition != Disposition::stop) return {};
  auto error = with_scheduler_advice(stored.error());
  error.code = ErrorCode::config_invalid;
  return error;
}

Result<service::Next> JobScheduler::step(const service::Context& context) {
  const auto taken = take_declarations();
  const auto wait = poll(context);
  if (!taken) return taken.error();
  if (wait) return service::Next::at(context.now() + *wait);
  // The worker's own calls report an outage.
  if (wait.error().disposition == Disposition::retry)
    return service::Next::at(context.now() + scheduler_retry_interval);
  return with_scheduler_advice(wait.error());
}

// A declaration that cannot be used is an error of every step, and the previous one stays in force.
Result<void> JobScheduler::take_declarations() {
  const MutexLock lock(mutex_);
  if (!has_new_hello_) return {};
  auto parsed = POSTRIDER_TRY(tables::parse_declared_schedules(hello_));
  has_new_hello_ = false;
  declared_ = std::move(parsed);
  is_new_ = true;
  return {};
}

Result<void> JobScheduler::renew(Database& database) {
  Result<void> first;
  for (std::span rest(declared_); !rest.empty();) {
    const auto some = rest.first(std::min(rest.size(), renewals_per_transaction));
    rest = rest.subspan(some.size());
    auto done = store_declared(database, some);
    if (done) continue;
    if (!is_row_lock(done.error())) return done;
    for (const auto& schedule : some) {
      if (some.size() > 1) done = store_declared(database, {&schedule, 1});
      if (!done && !is_row_lock(done.error())) return done;
      if (first) first = done;
    }
  }
  if (first) is_new_ = false;
  return first;
}

Result<void> JobScheduler::store_declared(Database& database,
                                          std::span<const tables::JobSchedule> schedules) {
  const auto replacing = is_new_ ? tables::Replacing::any : tables::Replacing::undeclared;
  const auto store_all = [&](Tables& tables) -> Result<void> {
    POSTRIDER_TRY(limit_lock_waits(tables));
    const auto now = POSTRIDER_TRY(tables.now());
    const auto until = now + std::max(4 * interval_, min_declaration_time);
    return tables::store_job_schedules(tables, schedules, until, replacing, now);
  };
  return transact(database, Deadline::after(scheduler_timeout), store_all);
}

Result<milliseconds> JobScheduler::poll(const service::Context& context) {
  const auto database = connect_();
  Result<void> done;
  if (is_new_ || context.now() >= renew_at_) {
    done = renew(*database);  // If an application holds one row, the others still fire.
    renew_at_ = context.now() + interval_ / 2;
  }
  if (std::exchange(is_idle_, false) && reader_ && done) {
    const auto any = Tables(reader_, scheduler_timeout)
                         .values<std::int64_t>("job_schedules_any_upcoming",
                                               {{":within_ms", std::int64_t{interval_.count()}}});
    if (!any) return any.error();
    is_idle_ = any->empty();
    if (is_idle_) return interval_;
  }
  auto upcoming = transact(*database, Deadline::after(scheduler_timeout),
                           [&](Tables& tables) { return read_upcoming(tables); });
  if (!upcoming) return upcoming.error();
  is_idle_ = upcoming->is_idle;
  auto wait = upcoming->wait;
  const auto stop_at = context.now() + interval_;
  auto& due = upcoming->due;
  std::erase_if(blocked_, [&](const auto& name) { return std::ranges::count(due, name) == 0; });
  std::stable_partition(due.begin(), due.end(),
                        [&](const auto& name) { return !blocked_.contains(name); });
  for (const auto& name : due) {
    if (context.stop.stop_requested() || context.now() > stop_at) return milliseconds(0);
    const auto fired = fire(*database, name);
    if (!fired) {
      done = fired.error();  // It may have waited for an application, so the others get their turn.
      blocked_.insert(name);
      continue;
    }
    // Firing has moved `next_at`, which the next step reads.
    wait = std::min(wait, *fired ? milliseconds(0) : scheduler_retry_interval);
  }
  if (!done) return done.error();
  return wait;
}

Result<JobScheduler::Upcoming> JobScheduler::read_upcoming(Tables& tables) const {
  Upcoming upcoming{{}, interval_};
  const auto now = POSTRIDER_TRY(tables.now());
  const auto found = POSTRIDER_TRY(tables.select<std::string, Timestamp, std::optional<Timestamp>>(
      "job_schedules_upcoming", {{":before", now + interval_}}));
  // Only there does a transaction cost more statements than a read.
  upcoming.is_idle = found.empty() && tables.dialect() == SqlDialect::postgres;
  for (const auto& [name, next_at, declared_until] : found) {
    if (declared_until &&
        !std::ranges::binary_search(declared_, name, {}, &tables::JobSchedule::name)) {
      const auto before = now - undeclared_retention;
      if (*declared_until >= before) continue;
      POSTRIDER_TRY(tables.execute_queued("job_schedules_delete_undeclared",
                                          {{":name", name}, {":before", before}}));
      continue;
    }
    const auto wait = std::chrono::ceil<milliseconds>(next_at - now);
    if (wait > milliseconds(0)) {
      upcoming.wait = std::min(upcoming.wait, wait);
      break;
    }
    upcoming.due.push_back(name);
  }
  return upcoming;
}

Result<bool> JobScheduler::fire(Database& database, const std::string& name) {
  const auto id = ids_.next();
  const auto run = transact(database, Deadline::after(scheduler_timeout),
                            [&](Tables& tables) -> Result<tables::JobScheduleRun> {
                              POSTRIDER_TRY(limit_lock_waits(tables));
                              return tables::fire_job_schedule(tables, name, id);
                            });
  if (!run) {
    if (!concerns_one_schedule(run.error())) return run.error();
    POSTRIDER_TRY(set_aside(database, name, run.error()));
    return true;
  }
  Notice notice;
  notice.schedule = name;
  if (run->skipped_slots > 0) {
    notice.kind = NoticeKind::schedule_missed;
    notice.rows = run->skipped_slots;
    observer_.notice(notice);
  }
  if (run->slot) {
    notice.kind = NoticeKind::schedule_fired;
    notice.rows.reset();
    notice.slot_at = run->slot;
    notice.event_id = EventId(id);
    notice.delivery_id = DeliveryId(id);
    observer_.notice(notice);
  }
  return !run->is_locked;
}

Result<void> JobScheduler::set_aside(Database& database, const std::string& name,
                                     const Error& error) {
  Notice notice;
  notice.kind = NoticeKind::schedule_failed;
  notice.schedule = clean_text(name, JobPolicy::max_job_name_bytes);
  notice.code = to_string(error.code);
  notice.detail = clean_text(error.message, max_problem_bytes);
  observer_.notice(notice);
  const auto note = [&](Tables& tables) -> Result<void> {
    const auto now = POSTRIDER_TRY(tables.now());
    POSTRIDER_TRY(
        tables.execute("job_schedules_set_problem", {{":problem", notice.detail},
                                                     {":next_at", now + problem_retry_interval},
                                                     {":name", name}}));
    return {};
  };
  return transact(database, Deadline::after(scheduler_timeout), note);
}

}  // namespace postrider::engine
