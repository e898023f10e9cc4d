#include <postrider/saga/operations.hpp>

#include <algorithm>
#include <concepts>
#include <limits>
#include <set>
#include <span>
#include <utility>

#include "base/try.hpp"
#include "core/sagas/saga_decisions.hpp"
#include "saga/code_journal.hpp"
#include "saga/saga_tables.hpp"
#include "values/name_check.hpp"
#include "values/saga_json.hpp"

namespace postrider {
namespace {

using saga_sql::CodeJournal;
using saga_sql::is_code;
using saga_sql::SagaTables;

bool is_late(const SagaInstance& instance, Timestamp now) {
  const auto timer = next_timer(instance);
  return instance.stuck_reason.empty() && timer && timer->due_at < now - saga_timer_grace;
}

bool is_late_code(const SagaInstance& instance, Timestamp now) {
  return is_code(instance) && is_late(instance, now);
}

/// A saga as code is not overdue while it only waits in a queue that has a worker.
Result<void> mark_overdue(SagaTables& tables, std::span<SagaInstance> instances, Timestamp now) {
  std::set<std::string> queued;
  if (std::ranges::any_of(instances, [&](const auto& each) { return is_late_code(each, now); })) {
    const auto rows = POSTRIDER_TRY(tables.rows(
        "journal_queued", {{":overdue", Timestamp(now - saga_timer_grace)}}, {SqlType::text}));
    for (const auto& row : rows)
      queued.insert(as_text(row[0]));
  }
  for (auto& instance : instances) {
    if (is_late(instance, now) && !queued.contains(instance.saga))
      instance.stuck_reason = "timer_overdue";
  }
  return {};
}

bool can_be_crashing(const SagaInstance& instance) {
  return is_code(instance) && !instance.finished_at && instance.stuck_reason.empty();
}

/// A process that crashes can store nothing, so only the saga's job shows it.
Result<std::set<std::string>> read_crashing(SagaTables& tables) {
  const auto allowed = POSTRIDER_TRY(tables.rows("journal_may_read_jobs", {}, {SqlType::integer}));
  std::set<std::string> ids;
  if (as_integer(allowed.at(0)[0]) == 0) return ids;
  const auto rows = POSTRIDER_TRY(tables.rows("journal_crashing", {}, {SqlType::text}));
  for (const auto& row : rows)
    ids.insert(as_text(row[0]));
  return ids;
}

/// Gives the instances the reasons that are not stored.
Result<void> mark_stuck(SagaTables& tables, std::span<SagaInstance> instances, Timestamp now) {
  if (std::ranges::any_of(instances, can_be_crashing)) {
    const auto crashing = POSTRIDER_TRY(read_crashing(tables));
    for (auto& instance : instances) {
      if (can_be_crashing(instance) && crashing.contains(instance.id))
        instance.stuck_reason = "keeps_crashing";
    }
  }
  return mark_overdue(tables, instances, now);
}

StepState state_of(const core::CodeStep& step) {
  using enum StepState;
  if (step.skipped) return skipped;
  if (step.undo == "done") return undone;
  if (step.undo == "started") return undoing;
  if (step.undo == "failed" || step.undo == "unfinished") return undo_failed;
  if (step.status == "started") return step.kind == "sleep" || step.kind == "wait" ? waiting : sent;
  if (step.status == "unfinished") return undecided;
  if (step.status == "ok") return ok;
  return step.status == "refused" ? refused : unknown;
}

/// A saga that is written as code has no definition, so its graph is the steps that it has begun.
SagaDetail detail_of(core::CodeSaga saga) {
  SagaDetail detail{{}, std::move(saga.instance), {}};
  detail.graph.name = detail.instance.saga;
  detail.graph.version = detail.instance.version;
  for (const auto& step : saga.steps) {
    auto& shown = detail.graph.steps.emplace_back();
    shown.name = step.name;
    if (step.kind == "pivot") shown.kind = StepKind::pivot;
    auto& progress = detail.instance.progress.steps.emplace_back();
    progress.state = state_of(step);
    const bool gave_up = step.undo == "failed" || (step.status == "failed" && step.undo.empty());
    progress.attempts = std::max<std::int64_t>(step.attempts + (gave_up ? 0 : 1), 1);
    progress.round = step.round;
    progress.code = step.code;
    progress.since = step.began_at;
  }
  return detail;
}

Result<SagaDetail> detail_of(SagaTables& tables, SagaInstance instance) {
  if (is_code(instance)) {
    auto saga = CodeJournal(tables).read(std::move(instance));
    if (!saga) return saga.error();
    return detail_of(std::move(saga).value());
  }
  auto graph = tables.graph_of(instance);
  if (!graph) return graph.error();
  return SagaDetail{std::move(graph).value(), std::move(instance), {}};
}

Result<void> read_retried_children(CodeJournal& journal, core::CodeSaga& saga,
                                   const SagaIntervention& asked) {
  const auto step = std::ranges::find(saga.steps, asked.step, &core::CodeStep::name);
  if (asked.action == SagaAction::retry_step && saga.past_pivot && step != saga.steps.end() &&
      step->kind == "children")
    saga.child_states = POSTRIDER_TRY(journal.read_child_states(saga, *step));
  return {};
}

/// Requires: `instance` is locked, and is written as code.
template <class Request>
Result<SagaDetail> repair_code(SagaTables& tables, SagaInstance instance, const Request& request,
                               DryRun dry_run) {
  CodeJournal journal(tables);
  auto saga = journal.read(std::move(instance));
  if (!saga) return saga.error();
  if constexpr (std::derived_from<Request, SagaIntervention>)
    POSTRIDER_TRY(read_retried_children(journal, *saga, request));
  const auto now = tables.current_time();
  if (!now) return now.error();
  auto repair = core::repair(*saga, request, *now);
  if (!repair) return repair.error();
  if (dry_run == DryRun::no && !repair->change.history.empty()) {
    if (auto saved = journal.save(*saga, *repair); !saved) return saved.error();
  }
  saga->instance = std::move(repair->change.instance);
  if (const auto& step = repair->step)
    *std::ranges::find(saga->steps, step->name, &core::CodeStep::name) = *step;
  auto detail = detail_of(std::move(saga).value());
  detail.history = std::move(repair->change.history);
  return detail;
}

/// Lets `edit` change a locked instance, and stores the change.
Result<SagaDetail> modify(SagaTables& tables, Result<SagaInstance> instance, DryRun dry_run,
                          const std::function<Result<void>(SagaGraph&, core::SagaChange&)>& edit) {
  if (!instance) return instance.error();
  auto graph = tables.graph_of(*instance);
  if (!graph) return graph.error();
  const auto now = tables.current_time();
  if (!now) return now.error();
  core::SagaChange change(std::move(instance).value(), *now);
  if (auto edited = edit(*graph, change); !edited) return edited.error();
  if (dry_run == DryRun::no && !change.history.empty()) {
    if (auto saved = tables.save(change); !saved) return saved.error();
  }
  return SagaDetail{std::move(graph).value(), std::move(change.instance),
                    std::move(change.history)};
}

Result<SagaDetail> apply_intervention(SagaTables& tables, const std::string& id,
                                      const core::CodeIntervention& intervention, DryRun dry_run) {
  if (intervention.value) POSTRIDER_TRY(saga_sql::check_journal_value(*intervention.value));
  auto instance = tables.lock(id);
  if (instance && is_code(*instance))
    return repair_code(tables, std::move(instance).value(), intervention, dry_run);
  if (instance && intervention.value) {
    return invalid_value("only a saga that is written as code takes a value. Leave out --value.");
  }
  return modify(tables, std::move(instance), dry_run,
                [&](SagaGraph& graph, core::SagaChange& change) {
                  return core::SagaMachine(graph, change).intervene(intervention);
                });
}

}  // namespace

Result<SagaDetail> saga_sql::intervene(SagaTables& tables, const std::string& id,
                                       const core::CodeIntervention& intervention, DryRun dry_run) {
  auto detail = POSTRIDER_TRY(apply_intervention(tables, id, intervention, dry_run));
  if (dry_run == DryRun::yes || detail.history.empty()) return detail;
  const auto step = intervention.step.empty() ? "" : ", step " + intervention.step;
  POSTRIDER_TRY(tables.audit({intervention.actor, intervention.reason},
                             "saga_" + std::string(to_string(intervention.action)), id,
                             detail.instance.saga + step));
  return detail;
}

Result<std::vector<SagaInstance>> SagaOperations::list(const SagaTransaction& transaction,
                                                       const SagaFilter& filter) const {
  SagaTables tables(transaction, *clock_);
  const auto now = tables.current_time();
  if (!now) return now.error();
  auto until = filter.until;
  if (!filter.after.empty()) {
    const auto last = tables.get(filter.after);
    if (!last) return last.error();
    until = last->started_at;
  }
  const SqlParameters parameters{
      {":saga", filter.saga},
      {":key", filter.key},
      {":state", std::string(filter.state ? to_string(*filter.state) : "")},
      {":overdue", filter.stuck ? SqlValue(*now - saga_timer_grace) : SqlValue()},
      {":since", filter.since ? SqlValue(*filter.since) : SqlValue()},
      {":until", until ? SqlValue(*until) : SqlValue()},
      {":after", filter.after},
      {":limit", filter.limit}};
  auto found = POSTRIDER_TRY(tables.instances("saga_list", parameters));
  if (filter.stuck) {
    const auto crashing = POSTRIDER_TRY(read_crashing(tables));
    if (!crashing.empty() ||
        std::ranges::any_of(found, [&](const auto& each) { return is_late_code(each, *now); }))
      found = POSTRIDER_TRY(tables.instances("saga_list_unqueued", parameters));
  }
  POSTRIDER_TRY(mark_stuck(tables, found, *now));
  return found;
}

Result<SagaDetail> SagaOperations::show(const SagaTransaction& transaction,
                                        const std::string& id) const {
  using enum SqlType;
  SagaTables tables(transaction, *clock_);
  auto instance = tables.get(id);
  if (!instance) return instance.error();
  auto detail = detail_of(tables, std::move(instance).value());
  if (!detail) return detail;
  const auto now = tables.current_time();
  if (!now) return now.error();
  const auto last = detail->instance.progress.history_size;
  const auto rows =
      Tables(transaction.session())
          .rows("saga_history_get",
                {{":id", id}, {":after", last - SagaDetail::most_history}, {":last", last}},
                {integer, time, text, text, text, text});
  if (!rows) return rows.error();

  POSTRIDER_TRY(mark_stuck(tables, {&detail->instance, 1}, *now));
  for (const auto& row : *rows) {
    detail->history.push_back({as_integer(row[0]), as_time(row[1]), as_text(row[2]),
                               as_text(row[3]), as_text(row[4]), as_text(row[5])});
  }
  return detail;
}

Result<std::vector<SagaVersion>> SagaOperations::versions(
    const SagaTransaction& transaction) const {
  const auto rows =
      Tables(transaction.session())
          .rows("saga_versions", {}, {SqlType::text, SqlType::integer, SqlType::integer});
  if (!rows) return rows.error();
  std::vector<SagaVersion> found;
  for (const auto& row : *rows) {
    auto graph = decode_graph(as_text(row[0]));
    if (!graph) return graph.error();
    found.push_back({std::move(graph).value(), as_integer(row[1]), as_integer(row[2])});
  }
  using enum SqlType;
  const auto as_code =
      Tables(transaction.session()).rows("journal_versions", {}, {text, integer, integer, integer});
  if (!as_code) return as_code.error();
  for (const auto& row : *as_code) {
    auto& version = found.emplace_back(SagaVersion{{}, as_integer(row[2]), as_integer(row[3])});
    version.graph.name = as_text(row[0]);
    version.graph.version = as_integer(row[1]);
  }
  return found;
}

Result<SagaDetail> SagaOperations::intervene(const SagaTransaction& transaction,
                                             const std::string& id,
                                             const SagaIntervention& intervention,
                                             DryRun dry_run) const {
  SagaTables tables(transaction, *clock_);
  return apply_intervention(tables, id, {intervention, std::nullopt}, dry_run);
}

Result<void> SagaOperations::submit_reply(const SagaTransaction& transaction, const std::string& id,
                                          const Uuid& command_id, const SagaReply& reply) const {
  SagaTables tables(transaction, *clock_);
  const auto instance = tables.get(id);
  if (!instance) return instance.error();
  const auto event =
      reply_event({id, command_id.to_string(), saga_event_type(instance->saga, "reply")}, reply);
  if (auto checked = check(event); !checked) return checked;
  if (!is_code(*instance)) return tables.emit(event);
  const auto stored = CodeJournal(tables).store_reply(*instance, command_id.to_string(), reply);
  return stored ? Result<void>() : stored.error();
}

Result<SagaDetail> SagaOperations::migrate(const SagaTransaction& transaction,
                                           const std::string& id, const SagaMigration& migration,
                                           DryRun dry_run) const {
  SagaTables tables(transaction, *clock_);
  auto instance = tables.lock(id);
  if (instance && is_code(*instance))
    return repair_code(tables, std::move(instance).value(), migration, dry_run);
  return modify(
      tables, std::move(instance), dry_run, [&](SagaGraph& graph, core::SagaChange& change) {
        auto moved =
            core::guarded([&] { return core::SagaMachine(graph, change).migrate(migration); });
        graph = migration.to;
        if (!moved || dry_run == DryRun::yes) return moved;
        return tables.add_graph(graph, change.instance.fingerprint, to_json(graph));
      });
}

Result<void> SagaOperations::lock(const SagaTransaction& transaction, const std::string& id,
                                  const std::string& resource) const {
  if (auto checked = check_name("the resource", resource, EventLimits{}.name_bytes); !checked)
    return checked;
  const auto take = [&](SagaGraph&, core::SagaChange& change) -> Result<void> {
    auto& held = change.instance.progress.locks;
    if (std::ranges::count(held, resource) > 0) return {};
    if (change.instance.finished_at || held.size() >= SagaLock::most_per_saga) {
      return invalid_value(
          "the saga has finished or holds too many locks. Lock fewer resources, and lock them when "
          "the saga starts.");
    }
    const auto taken =
        Tables(transaction.session())
            .try_write("saga_resource_claim",
                       {{":resource", resource}, {":id", id}, {":since", change.now}});
    if (!taken) return taken.error();
    if (!*taken) {
      return Error{ErrorCode::busy, Disposition::retry,
                   "another saga holds the resource. Try again when it has finished.", "saga", ""};
    }
    held.push_back(resource);
    change.record("locked", "", resource);
    return {};
  };
  SagaTables tables(transaction, *clock_);
  if (const auto locked = modify(tables, tables.lock(id), DryRun::no, take); !locked)
    return locked.error();
  return {};
}

Result<std::vector<SagaLock>> SagaOperations::locks(const SagaTransaction& transaction,
                                                    std::int64_t limit) const {
  const auto rows = Tables(transaction.session())
                        .rows("saga_resources", {{":limit", limit}},
                              {SqlType::text, SqlType::text, SqlType::time});
  if (!rows) return rows.error();
  std::vector<SagaLock> found;
  for (const auto& row : *rows)
    found.push_back({as_text(row[0]), as_text(row[1]), as_time(row[2])});
  return found;
}

Result<std::int64_t> SagaOperations::purge(const SagaTransaction& transaction,
                                           SaturatedDuration age, std::int64_t limit) const {
  SagaTables tables(transaction, *clock_);
  const auto now = tables.current_time();
  if (!now) return now.error();
  const auto expired =
      tables.instances("saga_expired", {{":before", *now - age}, {":limit", limit}});
  if (!expired) return expired.error();
  if (expired->empty()) {
    constexpr auto all_rows = std::numeric_limits<std::int64_t>::max();
    POSTRIDER_TRY(CodeJournal(tables).delete_orphans(*now - age, "", all_rows));
  }
  return tables.remove(*expired);
}

}  // namespace postrider
