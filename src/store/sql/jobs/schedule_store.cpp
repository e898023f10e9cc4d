#include <utility>

#include "store/common/brief_lock_waits.hpp"
#include "store/sql/audit.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/schema.hpp"

namespace postrider::store {
namespace jobs {
namespace {

ScheduleState read_schedule(const Query& row) {
  ScheduleState state;
  state.name = row.text(0);
  state.cron = row.text(1);
  state.time_zone = row.text(2);
  state.type = row.text(3);
  state.missed = parse_missed(row.text(4)).value_or(state.missed);
  state.most_missed = static_cast<int>(row.integer(5));
  state.definition_hash = row.text(6);
  state.decided_until = row.time(7).value_or(Timestamp());
  state.last_slot_at = row.time(8);
  if (const auto id = Uuid::parse(row.text(9))) state.last_event_id = EventId(*id);
  state.paused_at = row.time(10);
  state.paused_by = row.text(11);
  state.reason = row.text(12);
  state.created_at = row.time(13).value_or(Timestamp());
  return state;
}

class SqlScheduleStore final : public ScheduleStore {
 public:
  explicit SqlScheduleStore(SharedConnection connection)
      : connection_(std::move(connection)), random_(system_random()) {}

  Result<void> check_schema(Deadline deadline) override {
    return connection_->read(deadline, [&] { return compare_schema(*connection_); });
  }

  Result<void> register_all(const RegisterRequest& request, Deadline deadline) override {
    return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<void> {
      for (const auto& schedule : request.schedules) {
        for (const auto* statement : {"schedules_register", "schedules_redefine"}) {
          if (auto done = define(statement, schedule, now); !done) return done;
        }
      }
      return {};
    });
  }

  Result<ScheduleStates> states(std::optional<Timestamp> now, Deadline deadline) override {
    return connection_->read(deadline, [&]() -> Result<ScheduleStates> {
      auto rows = connection_->named("schedules_list");
      rows.queue(Then::more);
      const auto at = connection_->now(now);
      if (!at) return at.error();
      ScheduleStates states;
      states.now = *at;
      while (rows.next())
        states.schedules.push_back(read_schedule(rows));
      if (auto read = rows.result(); !read) return read.error();
      return states;
    });
  }

  Result<FireAnswer> fire(const FireRequest& request, Deadline deadline) override {
    // An application may hold the event's aggregate, and other schedules are due as well.
    const BriefLockWaits waits(*connection_);
    return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<FireAnswer> {
      const auto decided = decide(request);
      if (!decided) return decided.error();
      FireAnswer answer;
      if (!*decided) return answer;
      answer.fired = true;
      for (const auto& slot : request.slots) {
        const auto id = run_slot(request.name, slot, now);
        if (!id) return id.error();
        answer.event_ids.push_back(*id);
      }
      if (auto trimmed = trim(request.name); !trimmed) return trimmed.error();
      return answer;
    });
  }

  Result<EventId> run(const Schedule& schedule, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline) override {
    return connection_->write_at(now, deadline, [&](Timestamp at) -> Result<EventId> {
      if (auto done = define("schedules_register", schedule, at); !done) return done.error();
      const EventId id(ids_.next());
      // The row is locked before the aggregate, as in `fire`. The other order could deadlock.
      if (auto done = note_run(schedule.name, at, id); !done) return done.error();
      if (auto done = connection_->insert_event(event_of(schedule, at), id); !done)
        return done.error();
      const AuditLine line{who, "schedule_run", schedule.name, id.value().to_string()};
      if (auto done = write_audit(*connection_, line, at); !done) return done.error();
      return id;
    });
  }

  Result<bool> pause(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                     Deadline deadline) override {
    return change(now, deadline, {who, "schedule_pause", name}, "schedules_pause",
                  [&](Query& row, Timestamp at) {
                    row.bind(":now", at);
                    row.bind(":paused_by", who.name).bind(":reason", who.reason);
                  });
  }

  Result<bool> resume(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline) override {
    return change(now, deadline, {who, "schedule_resume", name}, "schedules_resume",
                  [](Query& row, Timestamp at) { row.bind(":now", at); });
  }

  Result<bool> forget(const std::string& name, const Operator& who, std::optional<Timestamp> now,
                      Deadline deadline) override {
    return change(now, deadline, {who, "schedule_forget", name}, "schedules_forget",
                  [](Query&, Timestamp) {});
  }

 private:
  Result<void> define(std::string_view statement, const Schedule& schedule, Timestamp now) {
    auto row = connection_->named(statement);
    row.bind(":name", schedule.name).bind(":cron", schedule.cron);
    row.bind(":time_zone", schedule.time_zone).bind(":type", schedule.type);
    row.bind(":missed", to_string(schedule.missed));
    row.bind(":most_missed", std::int64_t{schedule.most_missed});
    row.bind(":definition_hash", definition_hash(schedule));
    row.bind(":now", now);
    return row.run_queued();
  }

  Result<bool> decide(const FireRequest& request) {
    auto row = connection_->named("schedules_decide");
    row.bind(":name", request.name).bind(":definition_hash", request.definition_hash);
    row.bind(":decided_until", request.decided_until);
    row.bind(":decide_until", request.decide_until);
    return connection_->changed_by(row);
  }

  /// No id when the slot has run before.
  Result<std::optional<EventId>> run_slot(const std::string& name, const FireRequest::Slot& slot,
                                          Timestamp now) {
    const EventId id(ids_.next());
    auto row = connection_->named("schedules_insert_slot");
    row.bind(":name", name).bind(":slot_at", slot.at).bind_id(":event_id", id.value());
    const auto is_new = connection_->inserted_by(row.bind(":now", now));
    if (!is_new) return is_new.error();
    if (!*is_new) return std::optional<EventId>();
    if (auto done = connection_->insert_event(slot.event, id); !done) return done.error();
    if (auto done = note_run(name, slot.at, id); !done) return done.error();
    return std::optional(id);
  }

  Result<void> note_run(const std::string& name, Timestamp slot, const EventId& id) {
    auto row = connection_->named("schedules_ran");
    row.bind(":name", name).bind(":slot_at", slot);
    row.bind_id(":event_id", id.value());
    return row.run();
  }

  Result<void> trim(const std::string& name) {
    auto row = connection_->named("schedules_trim_slots");
    row.bind(":name", name).bind(":kept", static_cast<std::int64_t>(kept_slots));
    return row.run();
  }

  template <class Bind>
  Result<bool> change(std::optional<Timestamp> now, Deadline deadline, const AuditLine& line,
                      std::string_view statement, Bind bind) {
    return change_with_audit(*connection_, line, now, deadline, [&](Timestamp at) {
      auto row = connection_->named(statement);
      bind(row.bind(":name", line.object), at);
      return connection_->changed_by(row);
    });
  }

  SharedConnection connection_;
  std::unique_ptr<Random> random_;
  IdGenerator ids_{system_clock(), *random_};
};

}  // namespace
}  // namespace jobs

std::unique_ptr<ScheduleStore> make_schedule_store(SharedConnection connection) {
  return std::make_unique<jobs::SqlScheduleStore>(std::move(connection));
}

}  // namespace postrider::store
