#include <algorithm>
#include <limits>
#include <thread>

#include <fmt/format.h>

#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/time_window.hpp"
#include "features/replay/commands.hpp"
#include "features/replay/replay_view.hpp"
#include "features/routes/find_route.hpp"
#include "runtime/replay/replay_service.hpp"
#include "runtime/replay/replay_table.hpp"
#include "runtime/routes/destinations.hpp"

namespace postrider::cli {
namespace {

Error replay_refused(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "replay", ""};
}

Result<const Route*> find_replay_route(const config::Settings& settings, const std::string& name) {
  const auto* const found = POSTRIDER_TRY(find_route(settings, name));
  const auto obstacle = runtime::replay_obstacle(found->route);
  if (obstacle.empty()) return &found->route;
  return replay_refused(fmt::format("the route {} {}.", name, obstacle));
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
    return replay_refused("--since is later than --until, or in the future. Check both times.");
  if (!options.aggregate.empty()) {
    const auto aggregate = POSTRIDER_TRY(aggregate_of(options.aggregate));
    if (aggregate.id.empty())
      return replay_refused("the aggregate's id is empty. Write TYPE/ID, such as order/1.");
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

  ExitCode run(ExitCode (ReplayCommand::*action)()) {
    if (const auto failed = session_.open(Needs::store, console_)) return *failed;
    tables_ = tables_of(session_);
    database_ = session_.backend().saga_store();
    return (this->*action)();
  }

  ExitCode start() {
    auto request = plan();
    console_.end_progress();
    if (!request) return fail(request.error());
    const auto selected = replay_selection_text(*request);
    if (options_.dry_run || request->total == 0) {
      const auto text =
          fmt::format("{} {} to route {}.\n{}",
                      options_.dry_run ? "A replay would send" : "No replay was started: there are",
                      selected, request->route, replay_left_out_text(left_out_));
      console_.print(options_.json ? replay_start_json(*request, left_out_) : text);
      return ExitCode::ok;
    }
    console_.note(replay_left_out_text(left_out_));
    if (const auto declined =
            confirm(fmt::format("Send {} to route {}?", selected, request->route)))
      return *declined;
    return report(replay::create_replay(*database_, *request, selected, session_.deadline()));
  }

  ExitCode list() {
    replay::ReplayFilter filter;
    filter.route = options_.route;
    filter.limit = options_.paging.rows_needed(options_.limit);
    auto rows = replay::list_replays(*tables_, filter);
    if (!rows) return fail(rows.error());
    const auto next = options_.paging.cut(*rows, options_.limit);
    console_.print(options_.json ? replays_json(*rows, next) : replays_text(*rows, console_));
    note_next_page(next, console_);
    return ExitCode::ok;
  }

  ExitCode show() { return report(replay::read_replay(*tables_, options_.id)); }

  ExitCode cancel() {
    return report(replay::cancel_replay(*database_, options_.id, who(), session_.deadline()));
  }

  ExitCode resume() {
    return report(replay::resume_replay(*database_, options_.id, options_.skip_failed, who(),
                                        session_.deadline()));
  }

 private:
  ExitCode fail(const Error& error) { return console_.fail(name_, error); }
  [[nodiscard]] Operator who() const {
    return {operator_name(options_.operator_name), options_.reason};
  }

  /// Counts the selected events, and finds the range of seqs that the relay has to read.
  Result<replay::Replay> plan() {
    const auto route = POSTRIDER_TRY(find_replay_route(session_.settings(), options_.route));
    const auto selection = POSTRIDER_TRY(replay_selection_of(options_, *tables_));

    replay::Replay request;
    request.route = options_.route;
    request.selection = selection;
    request.skip_failed = options_.skip_failed || route->on_failed == OnFailed::skip;
    request.rate = options_.rate;
    request.created_by = who().name;
    request.reason = options_.reason;
    replay::EventReader reader(*tables_, *route, selection,
                               runtime::archive_source_of(session_.settings()),
                               replay::EventReader::Purpose::count);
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
    left_out_ = reader.left_out();
    return request;
  }

  /// Returns the exit code if the replay is not to be started.
  std::optional<ExitCode> confirm(const std::string& question) {
    if (options_.yes) return std::nullopt;
    return ask_to_go_on(name_, question, console_, "No replay was started.\n");
  }

  /// Prints the replay. With --wait, it first shows the progress until the replay has ended.
  ExitCode report(Result<replay::Replay> row) {
    constexpr milliseconds refresh_interval{250};
    if (options_.wait && row && row->state == replay::state::running)
      console_.note(replay_progress_text(*row) + "\n");
    while (options_.wait && row && row->state == replay::state::running) {
      console_.progress(fmt::format("{} of {} sent{}", row->progress.sent, row->total,
                                    row->progress.detail.empty() ? "" : " (retrying)"));
      std::this_thread::sleep_for(refresh_interval);
      row = replay::read_replay(*tables_, row->id);
    }
    console_.end_progress();
    if (!row) return fail(row.error());
    if (!options_.json) {
      console_.print(replay_text(*row));
    } else {
      console_.print(name_ == "replay" ? replay_start_json(*row, left_out_) : replay_json(*row));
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
  replay::LeftOut left_out_;
};

}  // namespace

ExitCode run_replay(const Call<ReplayOptions>& options, Console& console) {
  if (options.flags.route.empty()) {
    console.complain("replay", "no route is specified. Use --route NAME.");
    return ExitCode::usage;
  }
  return ReplayCommand(options, console).run(&ReplayCommand::start);
}

ExitCode run_replay_list(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::list);
}

ExitCode run_replay_show(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::show);
}

ExitCode run_replay_cancel(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::cancel);
}

ExitCode run_replay_resume(const Call<ReplayOptions>& options, Console& console) {
  return ReplayCommand(options, console).run(&ReplayCommand::resume);
}

}  // namespace postrider::cli
