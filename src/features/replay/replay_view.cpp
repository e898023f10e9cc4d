#include "features/replay/replay_view.hpp"

#include <fmt/format.h>

#include "features/common/fields.hpp"
#include "features/common/paging.hpp"
#include "features/common/route_lookup.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

/// A replay that no relay is sending is shown as waiting.
std::string shown_replay_state(const replay::Replay& row) {
  const bool may_go_on = row.may_send() || row.route.starts_with(subscriber_prefix);
  const bool waiting = row.state == replay::state::running && !(may_go_on && row.is_leased());
  return waiting ? "waiting" : row.state;
}

std::string replay_explanation(const replay::Replay& row) {
  const auto& progress = row.progress;
  if (row.state == replay::state::failed) {
    return fmt::format(
        "{} Fix the cause and run `postrider replay resume {}`, or add --skip-failed to continue "
        "without such events.",
        progress.detail, row.id);
  }
  if (row.state == replay::state::cancelled) return {};
  if (row.state == replay::state::completed) {
    const auto missing = row.total - progress.sent - progress.failed;
    if (missing <= 0) return progress.detail;
    return fmt::format("{}{}{} left the selection during the replay, for example by a purge.",
                       progress.detail, progress.detail.empty() ? "" : " ",
                       counted(missing, "event"));
  }
  if (row.route.starts_with(subscriber_prefix))
    return row.is_leased() ? "" : "It goes on when a relay or a worker with subscribers runs.";
  if (row.route_paused)
    return fmt::format("The route is paused. Run `postrider route resume {}`.", row.route);
  if (row.first_in_line != row.id)
    return fmt::format("It starts when replay {} of this route has ended.", row.first_in_line);
  if (row.is_leased() || progress.detail.starts_with(replay::obstacle_opening))
    return progress.detail;
  return "It starts when a relay with this route picks it up. Relays do that with --loop.";
}

Fields with_selection(Fields fields, const replay::Replay& row) {
  const auto& selection = row.selection;
  fields.add("route", row.route);
  fields.add("since", selection.since).null_if(selection.since == Timestamp());
  fields.add("until", selection.until);
  fields.add_or_null("type", selection.type);
  fields.add_or_null("aggregate",
                     selection.aggregate.id.empty() ? "" : aggregate_key(selection.aggregate));
  fields.add("archive", selection.with_archive);
  fields.add("include_discarded", selection.with_discarded);
  fields.add("include_empty", selection.with_empty);
  fields.add("skip_failed", row.skip_failed);
  fields.add("rate", row.rate);
  fields.add("total", row.total);
  return fields;
}

Fields replay_fields(const replay::Replay& row) {
  Fields fields;
  fields.add("id", row.id);
  fields.add("state", shown_replay_state(row))
      .styled(row.state == replay::state::failed ? Style::red : Style::plain);
  fields = with_selection(std::move(fields), row);
  fields.add("sent", row.progress.sent);
  fields.add("failed", row.progress.failed);
  fields.add("detail", replay_explanation(row));
  fields.add("relay", row.relay);
  fields.add("created_by", row.created_by);
  fields.add("reason", row.reason);
  fields.add("created_at", row.created_at);
  fields.add("updated_at", row.updated_at);
  return fields;
}

std::string job_outlook_text(const replay::JobOutlook& jobs) {
  std::string text;
  if (jobs.retained_since) {
    text += fmt::format(
        "Events from before {} may have been purged. Their jobs go with them, so a replay "
        "cannot know whether earlier ones were missed, and leaves them out.\n",
        text_if(jobs.retained_since));
  }
  if (jobs.follow_newer > 0) {
    text += fmt::format("Out of order: {}{} would follow a newer event of the same aggregate.\n",
                        jobs.is_estimated ? "about " : "", counted(jobs.follow_newer, "event"));
  }
  return text;
}

}  // namespace

std::string replay_selection_text(const replay::Replay& request) {
  const auto& selection = request.selection;
  auto text = counted(request.total, "event");
  if (!selection.type.empty()) text += " of type " + selection.type;
  if (!selection.aggregate.id.empty()) text += " of " + aggregate_key(selection.aggregate);
  text += " written";
  if (selection.since != Timestamp()) text += " from " + text_if(selection.since);
  text += " until " + text_if(selection.until);
  if (selection.with_archive) text += ", including archived events";
  if (selection.with_discarded) text += ", including discarded events";
  if (selection.with_empty) text += ", including empty events";
  return harmless(text);
}

std::string purged_jobs_text(const replay::JobOutlook& jobs) {
  return fmt::format(
      "the jobs of {} have been purged or deleted{}, so a replay cannot know whether they have "
      "run. "
      "The last of those events was written at {}. Choose a later --since, or add --include-purged "
      "to make those jobs again. Those that had finished then run again, also with `inbox`.",
      counted(jobs.purged_jobs, "event"),
      jobs.has_forgotten_name ? ", or are under a former name that has been forgotten" : "",
      text_if(jobs.last_purged_at));
}

std::string broken_order_text(const Route& route) {
  return fmt::format(
      "the {} is ordered, and missed events could follow newer ones that already have a job. Run "
      "`postrider rebuild {}` to handle all of them again in order, or add --out-of-order if its "
      "handler can take an older event after a newer one.",
      route_in_words(route), shown_name(route));
}

std::string repeated_jobs_text(const replay::JobOutlook& jobs) {
  return fmt::format(
      "Repeated: {} may have had a job already. Those that had finished run again, also with "
      "`inbox`, because the new jobs have new ids. To repeat fewer, narrow the replay with "
      "--since, "
      "--until, --type or --aggregate.\n",
      counted(jobs.purged_jobs, "event"));
}

std::string replay_findings_text(const ReplayFindings& findings) {
  const auto& [left_out, jobs] = findings;
  std::string text;
  const auto add = [&text](std::int64_t count, std::string_view why) {
    if (count > 0) text += fmt::format("Left out: {} {}.\n", counted(count, "event"), why);
  };
  add(left_out.has_job, "with a job (`postrider rebuild` repeats those)");
  add(left_out.undelivered, jobs ? "whose job is still to be made without a replay"
                                 : "not yet delivered to this route (the relay sends those; dead "
                                   "letters need `dead retry`)");
  add(left_out.discarded, "discarded on this route (add --include-discarded)");
  add(left_out.empty, "whose content was erased (add --include-empty)");
  add(left_out.possible_jobs,
      "that a version before 0.8.0 archived without an aggregate, as it did the payloads of jobs "
      "(name each type that is no job with --type)");
  add(left_out.unreadable, "whose row is damaged");
  if (left_out.unreadable_lines > 0) {
    text += fmt::format(
        "Left out: {} of the archive that cannot be read. If a part of the file is compressed, "
        "decompress it.\n",
        counted(left_out.unreadable_lines, "line"));
  }
  return jobs ? text + job_outlook_text(*jobs) : text;
}

std::string replay_progress_text(const replay::Replay& row) {
  const auto explanation = replay_explanation(row);
  return harmless(
      fmt::format("Replay {} to route {}: {}, {} of {} sent{}.{}{}", row.id, row.route,
                  shown_replay_state(row), row.progress.sent, counted(row.total, "event"),
                  row.progress.failed > 0 ? fmt::format(", {} failed", row.progress.failed) : "",
                  explanation.empty() ? "" : " ", explanation));
}

std::string replay_text(const replay::Replay& row) {
  const auto rate = row.route.starts_with(subscriber_prefix)
                        ? std::string()
                        : fmt::format(", at up to {} per second", row.rate);
  return fmt::format("{}\nIt covers {}{}.\n{} started it at {}{}{}\n", replay_progress_text(row),
                     replay_selection_text(row), rate, harmless(row.created_by),
                     text_if(row.created_at), row.reason.empty() ? "." : ": ",
                     harmless(row.reason));
}

std::string replays_text(const std::vector<replay::Replay>& rows, const Console& console) {
  if (rows.empty()) return "There are no replays.\n";
  return rows_table(rows, replay_fields,
                    {"id", "route", "state", "sent", "failed", "total", "since", "until",
                     "created_at AS started", "created_by AS by"},
                    console);
}

std::string replay_json(const replay::Replay& row) {
  return printed(replay_fields(row).json());
}

std::string replays_json(const std::vector<replay::Replay>& rows, const std::string& next) {
  return printed({{"replays", rows_json(rows, replay_fields)},
                  {"more", !next.empty()},
                  {"next", next_json(next)}});
}

std::string replay_start_json(const replay::Replay& row, const ReplayFindings& findings) {
  const auto& [left_out, jobs] = findings;
  auto json = (row.id == 0 ? with_selection({}, row) : replay_fields(row)).json();
  if (row.id == 0) json["id"] = nullptr;
  json["left_out"] = {{"undelivered", left_out.undelivered},
                      {"discarded", left_out.discarded},
                      {"empty", left_out.empty},
                      {"possible_jobs", left_out.possible_jobs},
                      {"unreadable", left_out.unreadable + left_out.unreadable_lines}};
  if (!jobs) return printed(json);
  json["left_out"]["has_job"] = left_out.has_job;
  json["follow_newer"] = jobs->follow_newer;
  json["follow_newer_estimated"] = jobs->is_estimated;
  json["breaks_order"] = jobs->breaks_order();
  json["purged_jobs"] = jobs->purged_jobs;
  json["retained_since"] = json_if(jobs->retained_since);
  return printed(json);
}

}  // namespace postrider::cli
