#include "features/sagas/saga.hpp"

#include <algorithm>
#include <map>

#include <nlohmann/json.hpp>

#include <postrider/saga.hpp>

#include "cli/given.hpp"
#include "cli/input_lines.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/declared_sagas.hpp"
#include "features/common/time_window.hpp"
#include "features/sagas/commands.hpp"
#include "features/sagas/saga_view.hpp"
#include "saga/code_journal.hpp"

namespace postrider::cli {
namespace {

/// Instances per transaction, so that a purge holds up no orchestrator for long.
constexpr std::int64_t purge_batch = 200;

/// Runs `work` in a transaction, and returns its value once that has committed.
template <class Work, class Returned = std::invoke_result_t<Work, const SagaTransaction&>>
Returned committed(Database& store, Deadline deadline, const Work& work) {
  Returned result = Error{};
  POSTRIDER_TRY(store.transact(deadline, [&](const SagaTransaction& transaction) -> Result<void> {
    result = work(transaction);
    if (!result) return result.error();
    return {};
  }));
  return result;
}

/// The graph of that version, or with 0 of the highest, among definitions or stored versions.
template <class Candidate>
Result<SagaGraph> pick_graph(const Result<std::vector<Candidate>>& candidates,
                             const std::string& name, std::int64_t version) {
  if (!candidates) return candidates.error();
  const SagaGraph* best = nullptr;
  for (const auto& candidate : *candidates) {
    const auto& graph = candidate.graph;
    if (graph.steps.empty() && !graph.process) continue;  // It is written as code.
    if (graph.name != name || (version != 0 && graph.version != version)) continue;
    if (best == nullptr || graph.version > best->version) best = &graph;
  }
  if (best != nullptr) return *best;
  return Error{ErrorCode::not_found, Disposition::reject,
               "there is no such saga definition. The database stores only definitions that have "
               "started an instance (see `postrider saga versions`). Use --file for any other. A "
               "saga that is written as code has none; `postrider saga show` draws its steps.",
               "saga", ""};
}

/// Returns the step that `saga retry` means if it is given none.
Result<std::string> step_to_retry(const SagaTransaction& transaction, const std::string& id) {
  const auto detail = POSTRIDER_TRY(SagaOperations().show(transaction, id));
  if (saga_sql::is_code(detail.instance)) {
    saga_sql::SagaTables tables(transaction, system_clock());
    const auto code = POSTRIDER_TRY(saga_sql::CodeJournal(tables).read(detail.instance));
    if (!code.stuck_step.empty()) return code.stuck_step;
    if (code.wait) return code.wait->step;
  } else {
    const auto& steps = detail.instance.progress.steps;
    for (const auto state : {StepState::undo_failed, StepState::undoing, StepState::undecided,
                             StepState::asking, StepState::sent}) {
      const auto found = std::ranges::find(steps, state, &StepProgress::state);
      const auto index = static_cast<std::size_t>(found - steps.begin());
      if (found != steps.end() && index < detail.graph.steps.size())
        return detail.graph.steps[index].name;
    }
  }
  return bad_input("no step holds this saga up. `postrider saga show` says what it waits for.");
}

/// One command that is a single transaction.
class SagaCommand {
 public:
  SagaCommand(const Call<SagaOptions>& options, const Console& console,
              const inspect::TimeWindow& window = {})
      : name_(options.command),
        options_(options.flags),
        view_{options.flags, console},
        window_(window) {}

  Result<std::string> operator()(const SagaTransaction& transaction) const {
    if (name_ == "saga list") return list(transaction);
    if (name_ == "saga versions")
      return render(&SagaView::versions, operations_.versions(transaction));
    if (name_ == "saga locks") return locks(transaction);
    if (name_ == "saga show") return show(&SagaView::show, transaction);
    if (name_ == "saga trace") return show(&SagaView::trace, transaction);
    if (name_ == "saga graph") return render(&SagaView::graph, graph(transaction, options_.saga));
    if (name_ == "saga reply") return reply(transaction);
    if (name_ == "saga migrate") return render(&SagaView::change, migrate(transaction));
    return render(&SagaView::change, intervene(transaction));
  }

  [[nodiscard]] Result<std::string> draw_file() const {
    return render(&SagaView::graph, graph_in_file(options_.saga));
  }

 private:
  template <class View, class T>
  Result<std::string> render(View view, const Result<T>& result) const {
    if (!result) return result.error();
    return (view_.*view)(*result);
  }

  template <class View>
  Result<std::string> show(View view, const SagaTransaction& transaction) const {
    const auto detail = operations_.show(transaction, options_.id);
    if (!detail || !saga_sql::is_code(detail->instance)) return render(view, detail);
    saga_sql::SagaTables tables(transaction, system_clock());
    const auto code = POSTRIDER_TRY(saga_sql::CodeJournal(tables).read(detail->instance));
    return (SagaView{options_, view_.console, &code}.*view)(*detail);
  }

  Result<std::string> list(const SagaTransaction& transaction) const {
    auto rows = POSTRIDER_TRY(operations_.list(
        transaction, {options_.saga, options_.key, parse_saga_state(options_.state), options_.stuck,
                      options_.limit + 1, window_.since, window_.until, options_.after}));
    const bool has_more = std::ssize(rows) > options_.limit;
    if (has_more) rows.pop_back();
    return view_.list(rows, has_more ? rows.back().id : "");
  }

  Result<std::string> locks(const SagaTransaction& transaction) const {
    const auto& paging = options_.paging;
    auto rows = POSTRIDER_TRY(operations_.locks(transaction, paging.rows_needed(options_.limit)));
    const auto next = paging.cut(rows, options_.limit);
    return view_.locks(rows, next);
  }

  Result<SagaGraph> graph_in_file(const std::string& name) const {
    return pick_graph(config::load_sagas(options_.file), name, options_.version);
  }

  Result<SagaGraph> graph(const SagaTransaction& transaction, const std::string& name) const {
    if (!options_.file.empty()) return graph_in_file(name);
    return pick_graph(operations_.versions(transaction), name, options_.version);
  }

  Result<std::string> reply(const SagaTransaction& transaction) const {
    const auto command_id = POSTRIDER_TRY(Uuid::parse(options_.command_id));
    const std::string payload(without_byte_order_mark(options_.payload));
    POSTRIDER_TRY(json_codec().decode(payload));
    const auto answer = options_.answer == "ok" ? AnswerKind::ok : AnswerKind::refused;
    POSTRIDER_TRY(operations_.submit_reply(transaction, options_.id, command_id,
                                           {answer, options_.code, payload}));
    return std::string(options_.format == "json"
                           ? "{\"accepted\": true}\n"
                           : "The reply was recorded and will be delivered to the orchestrator.\n");
  }

  Result<SagaDetail> migrate(const SagaTransaction& transaction) const {
    auto current = operations_.show(transaction, options_.id);
    if (!current) return current;
    current->graph.version = options_.version;
    const auto to = POSTRIDER_TRY(saga_sql::is_code(current->instance)
                                      ? Result<SagaGraph>(current->graph)
                                      : graph(transaction, current->instance.saga));
    const Operator who{operator_name(options_.operator_name), options_.reason};
    auto detail = POSTRIDER_TRY(operations_.migrate(
        transaction, options_.id, {to, nullptr, who.name, who.reason}, DryRun{options_.dry_run}));
    if (options_.dry_run || detail.history.empty()) return detail;
    Tables tables(transaction.session());
    POSTRIDER_TRY(tables.audit(who, "saga_migrate", options_.id,
                               to.name + ", to version " + std::to_string(to.version)));
    return detail;
  }

  Result<SagaDetail> intervene(const SagaTransaction& transaction) const {
    saga_sql::SagaTables tables(transaction, system_clock());
    const auto verb = std::string_view(name_).substr(name_.find(' ') + 1);
    auto chosen = options_;
    if (verb == "retry" && chosen.step.empty())
      chosen.step = POSTRIDER_TRY(step_to_retry(transaction, chosen.id));
    return saga_sql::intervene(tables, options_.id, intervention_of(verb, chosen),
                               DryRun{options_.dry_run});
  }

  const std::string& name_;
  const SagaOptions& options_;
  SagaView view_;
  const inspect::TimeWindow window_;
  SagaOperations operations_;
};

/// A saga's rows go together, because an undo that finds no row does nothing.
Result<std::int64_t> purge_participants(Database& store, const Session& session, milliseconds age) {
  auto reading = tables_of(session);
  const Timestamp before = POSTRIDER_TRY(reading.now()) - age;
  std::int64_t total = 0;
  for (std::string after;;) {
    const auto page = POSTRIDER_TRY(reading.select<std::string, Timestamp>(
        "participants_page", {{":after", after}, {":limit", purge_batch}}));
    if (page.empty()) return total;
    after = std::get<std::string>(page.back());
    std::vector<SqlParameters> old;
    for (const auto& [id, latest] : page) {
      if (latest <= before) old.push_back({{":id", id}, {":before", before}});
    }
    if (old.empty()) continue;
    const auto remove = [&](Tables& tables) { return tables.run_each("participants_delete", old); };
    const auto answers = POSTRIDER_TRY(transact(store, session.deadline(), remove));
    for (const auto& answer : answers)
      total += answer.affected;
  }
}

Result<std::string> purge(Database& store, const Session& session, const SagaOptions& options) {
  constexpr std::chrono::years longest_age{50};
  const auto age = POSTRIDER_TRY(older_than_of(options.older_than));
  if (age > longest_age) {
    return bad_input("--older-than is not a duration of up to 50 years. Write it like 30d or 12h.");
  }
  POSTRIDER_TRY(transact(session, [&](Tables& tables) {
    return tables.audit({operator_name(options.operator_name), options.reason}, "saga_purge",
                        options.older_than, "");
  }));
  std::int64_t total = 0;
  for (;;) {
    const auto batch =
        POSTRIDER_TRY(committed(store, session.deadline(), [&](const SagaTransaction& transaction) {
          return SagaOperations().purge(transaction, age, purge_batch);
        }));
    if (batch == 0) break;
    total += batch;
  }
  auto text = counted(total, "saga");
  nlohmann::ordered_json deleted{{"sagas", total}};
  if (options.participants) {
    const auto rows = POSTRIDER_TRY(purge_participants(store, session, age));
    text += " and " + counted(rows, "row") + " of participants";
    deleted["participants"] = rows;
  }
  return text_or_json(options.format == "json", text + " deleted.\n", {{"deleted", deleted}});
}

}  // namespace

core::CodeIntervention intervention_of(std::string_view name, const SagaOptions& options) {
  const std::map<std::string_view, SagaAction> actions = {
      {"retry", SagaAction::retry_step},
      {"skip-step", SagaAction::skip_step},
      {"answer", options.answer == "ok" ? SagaAction::answer_ok : SagaAction::answer_refused},
      {"signal", SagaAction::signal},
      {"cancel", SagaAction::cancel},
      {"compensate", SagaAction::compensate},
      {"resume", SagaAction::resume},
      {"abandon", SagaAction::abandon}};
  auto value = options.value;
  if (value) value = std::string(without_byte_order_mark(*value));
  return {{actions.at(name), options.step, operator_name(options.operator_name), options.reason},
          value};
}

CommandResult run_saga(const Call<SagaOptions>& options, Console& console) {
  const auto report = [&](Result<std::string> result) -> CommandResult {
    const auto output = POSTRIDER_TRY(std::move(result));
    console.print(output);
    return ExitCode::ok;
  };
  if (options.command == "saga graph" && !options.flags.file.empty())
    return report(SagaCommand(options, console).draw_file());
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (const auto usable = session.backend().store()->check_schema(session.deadline()); !usable)
    return report(usable.error());
  const auto store = session.backend().database();
  if (options.command == "saga purge") return report(purge(*store, session, options.flags));
  auto tables = tables_of(session);
  const auto window = time_window_of(options.flags.since, options.flags.until, tables);
  if (!window) return report(window.error());
  return report(committed(*store, session.deadline(), SagaCommand(options, console, *window)));
}

}  // namespace postrider::cli
