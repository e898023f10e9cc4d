#include <algorithm>
#include <functional>
#include <limits>
#include <thread>

#include <fmt/format.h>

#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/route_lookup.hpp"
#include "features/common/time_window.hpp"
#include "features/replay/commands.hpp"
#include "features/replay/replay_view.hpp"
#include "runtime/replay/replay_service.hpp"
#include "runtime/replay/replay_table.hpp"
#include "runtime/routes/backfills.hpp"
#include "runtime/routes/destinations.hpp"
#include "runtime/routes/route_history.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

Result<replay::ReplayedRoute> find_replay_route(const Session& session, Tables& tables,
                                                const ReplayOptions& options) {
  auto [route, configured] = POSTRIDER_TRY(find_route(session, options.route));
  if (configured == nullptr && !route.job) {  // Only the history has a stored route's destination.
    const auto now = POSTRIDER_TRY(tables.now());
    const auto recorded = POSTRIDER_TRY(inspect::routes_at(tables, now));
    for (const auto& each : recorded.value_or(inspect::RecordedRoutes())) {
      if (each.route.name == route.name) route.destination = each.address;
    }
  }
  if (const auto obstacle = runtime::replay_obstacle(route); !obstacle.empty())
    return bad_input(fmt::format("the route {} {}.", route.name, obstacle));
  if (route.job && options.archive) {
    return bad_input(
        "archived events have been purged with their jobs, so a replay cannot know which of them "
        "were missed, and cannot make jobs for them. Leave out --archive.");
  }
  return replay::read_replayed_route(tables, route);
}

Result<replay::Selection> replay_selection_of(const ReplayOptions& options, Tables& tables) {
  const auto window = POSTRIDER_TRY(
      time_window_of(options.since, options.until.empty() ? "0s" : options.until, tables));
  replay::Selection selection{std::max(window.since.value_or(Timestamp()), Timestamp()),
                              *window.until,
                              options.type,
                              {},
                              options.archive,
                              options.include_discarded,
                              options.include_empty};
  if (selection.since > selection.until)
    return bad_input("--since is later than --until, or in the future. Check both times.");
  if (!options.aggregate.empty()) {
    const auto aggregate = POSTRIDER_TRY(aggregate_of(options.aggregate));
    if (aggregate.id.empty())
      return bad_input("the aggregate's id is empty. Write TYPE/ID, such as order/1.");
    selection.aggregate = aggregate;
  }
  return selection;
}

/// One command on the replays of a database.
class ReplayCommand {
 public:
  ReplayCommand(const Call<ReplayOptions>& options, Console& console)
      : name_(options.command),
        options_(options.flags),
        console_(console),
        session_(options.database) {}

  CommandResult run(CommandResult (ReplayCommand::*action)()) {
    POSTRIDER_TRY(session_.open(Needs::store, console_));
    tables_ = tables_of(session_);
    database_ = session_.backend().database();
    return (this->*action)();
  }

  CommandResult start() {
    replayed_ = POSTRIDER_TRY(find_replay_route(session_, *tables_, options_));
    const auto selection = POSTRIDER_TRY(replay_selection_of(options_, *tables_));
    const auto request = POSTRIDER_TRY(plan(selection));
    const auto selected = replay_selection_text(request);
    const auto& jobs = findings_.jobs;
    const bool may_repeat = jobs && jobs->purged_jobs > 0;
    const auto obstacle =
        may_repeat && !options_.include_purged ? purged_jobs_text(*jobs) : order_obstacle();
    auto found = replay_findings_text(findings_);
    if (may_repeat && options_.include_purged) found += repeated_jobs_text(*jobs);
    if (options_.dry_run || request.total == 0) {
      const auto text = fmt::format(
          "{} {} to {}.\n{}{}",
          options_.dry_run ? "A replay would send" : "No replay was started: there are", selected,
          target_, found, obstacle.empty() ? "" : "It would not start, because " + obstacle + "\n");
      console_.print(options_.json ? replay_start_json(request, findings_) : text);
      return ExitCode::ok;
    }
    if (!obstacle.empty()) return bad_input(obstacle);
    console_.note(found);
    if (!options_.yes) {
      const auto question = fmt::format("Send {} to {}?", selected, target_);
      const bool agreed =
          POSTRIDER_TRY(ask_to_go_on(question, console_, "No replay was started.\n"));
      if (!agreed) return ExitCode::ok;
    }
    if (!jobs)
      return report(replay::create_replay(*database_, request, selected, session_.deadline()));
    return report(start_backfill(
        [&](Tables& tables) { return replay::insert_replay(tables, request, selected); }));
  }

  CommandResult list() {
    replay::ReplayFilter filter;
    filter.route = POSTRIDER_TRY(route_name_of(session_, options_.route));
    filter.limit = options_.paging.rows_needed(options_.limit);
    auto rows = POSTRIDER_TRY(replay::list_replays(*tables_, filter));
    if (rows.empty() && session_.options().inherited == nullptr)
      POSTRIDER_TRY(check_route_exists(session_, options_.route));
    const auto next = options_.paging.cut(rows, options_.limit);
    console_.print(options_.json ? replays_json(rows, next) : replays_text(rows, console_));
    note_next_page(next, console_);
    return ExitCode::ok;
  }

  CommandResult show() { return report(replay::read_replay(*tables_, options_.id)); }

  CommandResult cancel() {
    return report(replay::cancel_replay(*database_, options_.id, who(), session_.deadline()));
  }

  CommandResult resume() {
    const auto resumed = [&](Tables& tables) {
      return replay::resume_replay(tables, options_.id, options_.skip_failed, who());
    };
    const auto row = POSTRIDER_TRY(replay::read_replay(*tables_, options_.id));
    const auto found = find_route(session_, row.route);
    if (!found && row.route.starts_with(subscriber_prefix)) return found.error();
    if (!found || !found->route.job) return report(transact(session_, resumed));
    replayed_ = POSTRIDER_TRY(replay::read_replayed_route(*tables_, found->route));
    POSTRIDER_TRY(plan(row.selection));
    if (const auto obstacle = order_obstacle(); !obstacle.empty()) return bad_input(obstacle);
    return report(start_backfill(resumed));
  }

 private:
  [[nodiscard]] std::string order_obstacle() const {
    const bool refuses = findings_.jobs && findings_.jobs->breaks_order() && !options_.out_of_order;
    return refuses ? broken_order_text(replayed_.route) : "";
  }

  /// `store` writes the replay's row. Live events may have got jobs since the plan was made.
  Result<replay::Replay> start_backfill(
      const std::function<Result<replay::Replay>(Tables&)>& store) {
    using Request = std::optional<runtime::BackfillRequest>;
    const auto& route = replayed_.route;
    std::int64_t id = 0;
    const auto decide = [&](Tables& tables, const RouteRegistry& /*registry*/) -> Result<Request> {
      if (!options_.out_of_order && POSTRIDER_TRY(survey_->has_been_overtaken(tables)))
        return bad_input(broken_order_text(route));
      const auto row = POSTRIDER_TRY(store(tables));
      id = row.id;
      return Request(runtime::backfill_of(row));
    };
    POSTRIDER_TRY(runtime::begin_backfill(session_, route.name, decide));
    // This finishes a small one. Relays and workers do the rest, and report what fails.
    static_cast<void>(runtime::advance_backfills(session_, route.name));
    return replay::read_replay(*tables_, id);
  }

  [[nodiscard]] Operator who() const {
    return {operator_name(options_.operator_name), options_.reason};
  }

  /// Counts the selected events, and finds the range of seqs that the relay has to read.
  Result<replay::Replay> plan(const replay::Selection& selection) {
    const auto& route = replayed_.route;
    target_ = route_in_words(route);

    replay::Replay request;
    request.route = route.name;
    request.selection = selection;
    request.skip_failed = options_.skip_failed || (!route.job && route.on_failed == OnFailed::skip);
    request.rate = options_.rate;
    request.created_by = who().name;
    request.reason = options_.reason;
    replay::EventReader reader(*tables_, replayed_, selection,
                               runtime::archive_source_of(session_.settings()),
                               replay::EventReader::Purpose::count);
    auto& survey = survey_.emplace(*tables_, replayed_);
    if (route.job) {
      POSTRIDER_TRY(survey.begin(selection.since, session_.settings().relay.retention.events));
      reader.report_to(survey);
    }
    constexpr auto end = std::numeric_limits<std::int64_t>::max();
    constexpr std::size_t batch_events = 2000;
    for (std::int64_t after = 0; after < end;) {
      const auto batch = POSTRIDER_TRY(reader.next(after, end, batch_events));
      after = batch.end;
      if (!batch.events.empty()) {
        if (request.total == 0) request.progress.done_seq = batch.events.front()->seq.value() - 1;
        request.last_seq = batch.events.back()->seq.value();
        request.total += std::ssize(batch.events);
      }
      console_.progress(fmt::format("Counting: {} so far", counted(request.total, "event")));
    }
    console_.end_progress();
    findings_.left_out = reader.left_out();
    if (route.job) findings_.jobs = survey.outlook();
    return request;
  }

  /// Prints the replay. With --wait, it first shows the progress until the replay has ended.
  CommandResult report(Result<replay::Replay> row) {
    constexpr milliseconds refresh_interval{250};
    if (options_.wait && row && row->state == replay::state::running)
      console_.note(replay_progress_text(*row) + "\n");
    while (options_.wait && row && row->state == replay::state::running) {
      console_.progress(fmt::format("{} of {} sent{}", row->progress.sent, row->total,
                                    row->progress.detail.empty() ? "" : " (retrying)"));
      std::this_thread::sleep_for(refresh_interval);
      if (findings_.jobs) static_cast<void>(runtime::advance_backfills(session_, row->route));
      row = replay::read_replay(*tables_, row->id);
    }
    console_.end_progress();
    if (!row) return row.error();
    if (!options_.json) {
      console_.print(replay_text(*row));
    } else {
      console_.print(name_ == "replay" ? replay_start_json(*row, findings_) : replay_json(*row));
    }
    const bool all_sent =
        row->state == replay::state::completed && row->progress.sent >= row->total;
    return options_.wait && !all_sent ? ExitCode::exceeded : ExitCode::ok;
  }

  const std::string& name_;
  const ReplayOptions& options_;
  Console& console_;
  Session session_;
  std::optional<Tables> tables_;
  std::unique_ptr<Database> database_;
  replay::ReplayedRoute replayed_;
  std::optional<replay::JobSurvey> survey_;
  std::string target_;
  ReplayFindings findings_;
};

}  // namespace

CommandResult run_replay(const Call<ReplayOptions>& options, Console& console) {
  if (options.flags.route.empty())
    return Failure(ExitCode::usage, "no route is specified. Use --route NAME.");
  return ReplayCommand(options, console).run(&ReplayCommand::start);
}

CommandResult run_replay_list(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::list);
}

CommandResult run_replay_show(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::show);
}

CommandResult run_replay_cancel(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::cancel);
}

CommandResult run_replay_resume(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::resume);
}

}  // namespace postrider::cli
