#include "saga/saga_tables.hpp"

#include <utility>

#include "base/try.hpp"
#include "saga/code_journal.hpp"
#include "values/name_check.hpp"
#include "values/saga_json.hpp"

namespace postrider::saga_sql {
namespace {

Error no_instance() {
  return {ErrorCode::not_found, Disposition::reject,
          "there is no such saga. `postrider saga list` shows those that exist.", "saga", ""};
}

Error unreadable(const std::string& id) {
  return {ErrorCode::protocol, Disposition::reject,
          "the stored state of saga " + id + " cannot be read. Restore its rows from a backup.",
          "saga", ""};
}

Result<SagaInstance> instance_of(const SqlRow& row) {
  const auto state = parse_saga_state(as_text(row[5]));
  auto progress = decode_progress(as_text(row[7]));
  if (!state || !progress) return unreadable(as_text(row[0]));
  const auto* const finished_at = std::get_if<Timestamp>(&row[13]);
  SagaInstance instance{
      .id = as_text(row[0]),
      .saga = as_text(row[1]),
      .version = as_integer(row[2]),
      .fingerprint = as_text(row[3]),
      .key = as_text(row[4]),
      .state = *state,
      .saga_data = as_text(row[6]),
      .progress = std::move(progress).value(),
      .failure_code = as_text(row[8]),
      .stuck_reason = as_text(row[9]),
      .row_version = as_integer(row[10]),
      .started_at = as_time(row[11]),
      .updated_at = as_time(row[12]),
      .finished_at = finished_at != nullptr ? std::optional(*finished_at) : std::nullopt};
  if (is_code(instance)) complete_code_instance(instance, as_text(row[7]), row[14], row[15]);
  return instance;
}

SqlParameters key_of(const SagaInstance& instance) {
  return {{":saga", instance.saga}, {":key", instance.key}, {":id", instance.id}};
}

/// Puts commands and announcements into the trace of the event that started the saga.
void add_trace_context(core::SagaChange& change) {
  const auto& progress = change.instance.progress;
  if (!progress.traceparent) return;
  for (auto& event : change.events) {
    if (event.headers.contains(saga_header::generation)) continue;  // a timer
    const bool added = event.headers.emplace("traceparent", *progress.traceparent).second;
    if (added && progress.tracestate) event.headers.emplace("tracestate", *progress.tracestate);
  }
}

void name_timed_commands(core::SagaChange& change, const Clock& clock) {
  if (change.timed_commands.empty()) return;
  const auto random = system_random();
  IdGenerator ids(clock, *random);
  for (auto& timer : change.instance.progress.timers) {
    const auto found = change.timed_commands.find(timer.generation);
    if (!timer.command || found == change.timed_commands.end()) continue;
    const auto id = ids.next();
    change.events.at(found->second).id = EventId(id);
    timer.command->event_id = id.to_string();
  }
}

}  // namespace

Error changed_meanwhile() {
  return {ErrorCode::conflict, Disposition::retry,
          "another transaction changed the saga in the meantime. Repeat the whole transaction.",
          "saga", ""};
}

Result<Timestamp> SagaTables::current_time() {
  if (const auto given = clock_.database_override()) return *given;
  const auto times = POSTRIDER_TRY(values<Timestamp>("saga_now"));
  return times.at(0);
}

Result<bool> SagaTables::claim_receipt(const std::string& saga, const std::string& message_id,
                                       const ContentHash& hash) {
  const SqlBytes bytes{std::string(hash.bytes.begin(), hash.bytes.end())};
  return try_write("saga_receipt_claim",
                   {{":saga", saga}, {":message_id", message_id}, {":content_hash", bytes}});
}

Result<bool> SagaTables::claim_key(const SagaInstance& instance, bool reuse) {
  if (instance.key.empty()) return true;
  auto claimed = try_write("saga_key_claim", key_of(instance));
  if (!claimed || *claimed || !reuse) return claimed;
  const auto holder = lock_by_key(instance.saga, instance.key);
  if (!holder)
    return holder.error().code == ErrorCode::not_found ? changed_meanwhile() : holder.error();
  if (!holder->finished_at) return false;
  return try_write("saga_key_reuse", key_of(instance));
}

Result<std::vector<SagaInstance>> SagaTables::instances(std::string_view statement,
                                                        SqlParameters parameters) {
  using enum SqlType;
  const auto selected = rows(statement, std::move(parameters),
                             {text, text, integer, text, text, text, text, text, text, text,
                              integer, time, time, time, time, text});
  if (!selected) return selected.error();
  std::vector<SagaInstance> found;
  for (const auto& row : *selected) {
    auto instance = instance_of(row);
    if (!instance) return instance.error();
    found.push_back(std::move(instance).value());
  }
  return found;
}

Result<SagaInstance> SagaTables::one(std::string_view statement, const std::string& id) {
  if (!check_text("the id", id)) return no_instance();
  auto found = instances(statement, {{":id", id}});
  if (!found) return found.error();
  if (found->empty()) return no_instance();
  return std::move(found->front());
}

Result<SagaInstance> SagaTables::lock_by_key(const std::string& saga, const std::string& key) {
  if (auto checked = check_text("the key", key); !checked) return checked.error();
  const auto selected = rows("saga_key_lock", {{":saga", saga}, {":key", key}}, {SqlType::text});
  if (!selected) return selected.error();
  if (selected->empty()) return no_instance();
  return lock(as_text(selected->front()[0]));
}

Result<void> SagaTables::check_unchanged(const SagaGraph& graph, const std::string& print) {
  const auto selected = rows("saga_definition_fingerprints",
                             {{":saga", graph.name}, {":version", graph.version}}, {SqlType::text});
  if (!selected) return selected.error();
  for (const auto& row : *selected) {
    if (as_text(row[0]) == print) return {};
  }
  if (selected->empty()) return {};
  // The fault is the orchestrator's and not the event's, so the event is retried.
  return Error{ErrorCode::unavailable, Disposition::retry,
               "version " + std::to_string(graph.version) + " of saga '" + graph.name +
                   "' has changed since it was first used. Restore it, and give the changed "
                   "definition a new version.",
               "saga", ""};
}

Result<void> SagaTables::add_graph(const SagaGraph& graph, const std::string& print,
                                   const std::string& json) {
  const auto added = try_write("saga_definition_insert", {{":fingerprint", print},
                                                          {":saga", graph.name},
                                                          {":version", graph.version},
                                                          {":graph", json}});
  if (!added) return added.error();
  return {};
}

Result<SagaGraph> SagaTables::graph_of(const SagaInstance& instance) {
  if (is_code(instance))
    return invalid_value("a saga that is written as code does not allow this.");
  const auto selected =
      rows("saga_definition_get", {{":fingerprint", instance.fingerprint}}, {SqlType::text});
  if (!selected) return selected.error();
  if (selected->empty()) return unreadable(instance.id);
  auto graph = decode_graph(as_text(selected->front()[0]));
  if (!graph || graph->steps.size() != instance.progress.steps.size())
    return unreadable(instance.id);
  return graph;
}

Result<std::optional<Timestamp>> SagaTables::departure_of(const std::string& event_id) {
  const auto selected = POSTRIDER_TRY(rows("saga_command_departure", {{":id", event_id}},
                                           {SqlType::time, SqlType::time, SqlType::integer}));
  if (selected.empty()) return std::optional(Timestamp());  // Only a delivered event is purged.
  const auto* const routed_at = std::get_if<Timestamp>(&selected[0][0]);
  const auto* const finished_at = std::get_if<Timestamp>(&selected[0][1]);
  if (routed_at == nullptr || as_integer(selected[0][2]) > 0) return std::optional<Timestamp>();
  return std::optional(finished_at != nullptr ? *finished_at : *routed_at);
}

Result<void> SagaTables::save(core::SagaChange& change) {
  name_timed_commands(change, clock_);
  if (change.instance.finished_at) {
    if (auto released = release_resources(change.instance); !released) return released;
  }
  if (auto written = write_row(change.instance); !written) return written;
  if (auto written = append_history(change); !written) return written;
  if (change.events.empty()) return {};
  add_trace_context(change);
  return add(change.events);
}

Result<void> SagaTables::append_history(const core::SagaChange& change) {
  for (const auto& entry : change.history) {
    auto written = execute_queued("saga_history_insert", {{":id", change.instance.id},
                                                          {":seq", entry.seq},
                                                          {":at", entry.at},
                                                          {":what", entry.what},
                                                          {":step", entry.step},
                                                          {":note", entry.note},
                                                          {":actor", entry.actor}});
    if (!written) return written;
  }
  return {};
}

Result<void> SagaTables::release_resources(SagaInstance& instance) {
  for (const auto& resource : std::exchange(instance.progress.locks, {})) {
    auto released =
        execute_queued("saga_resource_release", {{":resource", resource}, {":id", instance.id}});
    if (!released) return released;
  }
  return {};
}

Result<void> SagaTables::write_row(const SagaInstance& instance) {
  const auto progress = encode_progress(instance.progress);
  if (!progress) return progress.error();
  const auto timer = next_timer(instance);
  SqlParameters row{
      {":id", instance.id},
      {":version", instance.version},
      {":fingerprint", instance.fingerprint},
      {":state", std::string(to_string(instance.state))},
      {":saga_data", instance.saga_data},
      {":progress", *progress},
      {":failure_code", instance.failure_code},
      {":stuck_reason", instance.stuck_reason},
      {":updated_at", instance.updated_at},
      {":finished_at", instance.finished_at ? SqlValue(*instance.finished_at) : SqlValue()},
      {":next_timer_at", timer ? SqlValue(timer->due_at) : SqlValue()}};
  if (instance.row_version == 0) {
    const auto& parent = instance.progress.parent;
    row.insert(row.end(), {{":saga", instance.saga},
                           {":key", instance.key},
                           {":started_at", instance.started_at},
                           {":parent_id", parent ? SqlValue(parent->saga_id) : SqlValue()}});
    return write("saga_insert", std::move(row));
  }
  row.insert(row.end(), {SqlParameter{":row_version", instance.row_version}});
  const auto written = try_write("saga_update", std::move(row));
  if (!written) return written.error();
  if (!*written) return changed_meanwhile();
  return {};
}

Result<std::int64_t> SagaTables::remove(std::span<const SagaInstance> instances) {
  std::vector<SqlCall> deletes;
  for (const auto& instance : instances) {
    deletes.push_back(
        call("saga_delete", {{":id", instance.id}, {":row_version", instance.row_version}}));
  }
  const auto answers = run_all(deletes);
  if (!answers) return answers.error();
  std::int64_t count = 0;
  for (std::size_t i = 0; i < instances.size(); ++i) {
    if (answers->at(i).affected == 0) continue;
    auto done = execute_queued("saga_key_delete", key_of(instances[i]));
    for (const auto* statement : {"saga_history_delete", "barrier_delete_local"}) {
      if (done) done = execute_queued(statement, {{":id", instances[i].id}});
    }
    if (!done) return done.error();
    ++count;
  }
  return count;
}

}  // namespace postrider::saga_sql
