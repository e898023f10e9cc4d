#include <utility>

#include <postrider/schedule_store.hpp>

#include "store/common/brief_lock_waits.hpp"
#include "store/sql/audit.hpp"
#include "store/sql/schema.hpp"

namespace postrider::store::jobs {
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

Result<void> define_schedule(Connection& connection, std::string_view statement,
                             const Schedule& schedule, Timestamp now) {
  auto row = connection.named(statement);
  row.bind(":name", schedule.name).bind(":cron", schedule.cron);
  row.bind(":time_zone", schedule.time_zone).bind(":type", schedule.type);
  row.bind(":missed", to_string(schedule.missed));
  row.bind(":most_missed", std::int64_t{schedule.most_missed});
  row.bind(":definition_hash", definition_hash(schedule));
  row.bind(":now", now);
  return row.run_queued();
}

Result<bool> decide_slots(Connection& connection, const FireRequest& request) {
  auto row = connection.named("schedules_decide");
  row.bind(":name", request.name).bind(":definition_hash", request.definition_hash);
  row.bind(":decided_until", request.decided_until);
  row.bind(":decide_until", request.decide_until);
  return connection.changed_by(row);
}

Result<void> note_run(Connection& connection, const std::string& name, Timestamp slot,
                      const EventId& id) {
  auto row = connection.named("schedules_ran");
  row.bind(":name", name).bind(":slot_at", slot);
  row.bind_id(":event_id", id.value());
  return row.run();
}

/// No id when the slot has run before.
Result<std::optional<EventId>> run_slot(Connection& connection, IdGenerator& generator,
                                        const std::string& name, const FireRequest::Slot& slot,
                                        Timestamp now) {
  const EventId id(generator.next());
  auto row = connection.named("schedules_insert_slot");
  row.bind(":name", name).bind(":slot_at", slot.at).bind_id(":event_id", id.value());
  const auto is_new = connection.inserted_by(row.bind(":now", now));
  if (!is_new) return is_new.error();
  if (!*is_new) return std::optional<EventId>();
  if (auto done = connection.insert_event(slot.event, id); !done) return done.error();
  if (auto done = note_run(connection, name, slot.at, id); !done) return done.error();
  return std::optional(id);
}

Result<void> trim_slots(Connection& connection, const std::string& name) {
  auto row = connection.named("schedules_trim_slots");
  row.bind(":name", name).bind(":kept", static_cast<std::int64_t>(ScheduleStore::kept_slots));
  return row.run();
}

template <class Bind>
Result<bool> change_schedule(Connection& connection, std::optional<Timestamp> now,
                             Deadline deadline, const AuditLine& line, std::string_view statement,
                             Bind bind) {
  return change_with_audit(connection, line, now, deadline, [&](Timestamp at) {
    auto row = connection.named(statement);
    bind(row.bind(":name", line.object), at);
    return connection.changed_by(row);
  });
}

}  // namespace
}  // namespace postrider::store::jobs

namespace postrider {

Result<void> ScheduleStore::check_schema(Deadline deadline) {
  return connection_->read(deadline, [&] { return store::compare_schema(*connection_); });
}

Result<void> ScheduleStore::register_all(const RegisterRequest& request, Deadline deadline) {
  return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<void> {
    for (const auto& schedule : request.schedules) {
      for (const auto* statement : {"schedules_register", "schedules_redefine"}) {
        if (auto done = store::jobs::define_schedule(*connection_, statement, schedule, now); !done)
          return done;
      }
    }
    return {};
  });
}

Result<ScheduleStates> ScheduleStore::states(std::optional<Timestamp> now, Deadline deadline) {
  return connection_->read(deadline, [&]() -> Result<ScheduleStates> {
    auto rows = connection_->named("schedules_list");
    rows.queue(store::Then::more);
    const auto at = connection_->now(now);
    if (!at) return at.error();
    ScheduleStates states;
    states.now = *at;
    while (rows.next())
      states.schedules.push_back(store::jobs::read_schedule(rows));
    if (auto read = rows.result(); !read) return read.error();
    return states;
  });
}

Result<FireAnswer> ScheduleStore::fire(const FireRequest& request, Deadline deadline) {
  // An application may hold the event's aggregate, and other schedules are due as well.
  const store::BriefLockWaits waits(*connection_);
  return connection_->write_at(request.now, deadline, [&](Timestamp now) -> Result<FireAnswer> {
    const auto decided = store::jobs::decide_slots(*connection_, request);
    if (!decided) return decided.error();
    FireAnswer answer;
    if (!*decided) return answer;
    answer.fired = true;
    for (const auto& slot : request.slots) {
      const auto id = store::jobs::run_slot(*connection_, ids_, request.name, slot, now);
      if (!id) return id.error();
      answer.event_ids.push_back(*id);
    }
    if (auto trimmed = store::jobs::trim_slots(*connection_, request.name); !trimmed)
      return trimmed.error();
    return answer;
  });
}

Result<EventId> ScheduleStore::run(const Schedule& schedule, const Operator& who,
                                   std::optional<Timestamp> now, Deadline deadline) {
  return connection_->write_at(now, deadline, [&](Timestamp at) -> Result<EventId> {
    if (auto done = store::jobs::define_schedule(*connection_, "schedules_register", schedule, at);
        !done)
      return done.error();
    const EventId id(ids_.next());
    // The row is locked before the aggregate, as in `fire`. The other order could deadlock.
    if (auto done = store::jobs::note_run(*connection_, schedule.name, at, id); !done)
      return done.error();
    if (auto done = connection_->insert_event(event_of(schedule, at), id); !done)
      return done.error();
    const store::AuditLine line{who, "schedule_run", schedule.name, id.value().to_string()};
    if (auto done = store::write_audit(*connection_, line, at); !done) return done.error();
    return id;
  });
}

Result<bool> ScheduleStore::pause(const std::string& name, const Operator& who,
                                  std::optional<Timestamp> now, Deadline deadline) {
  return store::jobs::change_schedule(
      *connection_, now, deadline, {who, "schedule_pause", name}, "schedules_pause",
      [&](store::Query& row, Timestamp at) {
        row.bind(":now", at);
        row.bind(":paused_by", who.name).bind(":reason", who.reason);
      });
}

Result<bool> ScheduleStore::resume(const std::string& name, const Operator& who,
                                   std::optional<Timestamp> now, Deadline deadline) {
  return store::jobs::change_schedule(
      *connection_, now, deadline, {who, "schedule_resume", name}, "schedules_resume",
      [](store::Query& row, Timestamp at) { row.bind(":now", at); });
}

Result<bool> ScheduleStore::forget(const std::string& name, const Operator& who,
                                   std::optional<Timestamp> now, Deadline deadline) {
  return store::jobs::change_schedule(*connection_, now, deadline, {who, "schedule_forget", name},
                                      "schedules_forget", [](store::Query&, Timestamp) {});
}

}  // namespace postrider
