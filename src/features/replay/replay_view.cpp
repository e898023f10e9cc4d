#include "features/replay/replay_view.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"

namespace postrider::cli {
namespace {

/// A replay that no relay is sending is shown as waiting.
std::string shown_replay_state(const replay::Replay& row) {
  const bool waiting = row.state == replay::state::running && !(row.may_send() && row.is_leased());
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
  if (row.route_paused)
    return fmt::format("The route is paused. Run `postrider route resume {}`.", row.route);
  if (row.first_in_line != row.id)
    return fmt::format("It starts when replay {} of this route has ended.", row.first_in_line);
  if (row.is_leased() || progress.detail.starts_with(replay::obstacle_opening))
    return progress.detail;
  return "It starts when a relay with this route picks it up. Relays do that with --loop.";
}

nlohmann::ordered_json replay_selection_json(const replay::Replay& row) {
  using Document = nlohmann::ordered_json;
  const auto& selection = row.selection;
  Document json;
  json["route"] = row.route;
  json["since"] = selection.since == Timestamp() ? Document() : json_if(selection.since);
  json["until"] = json_if(selection.until);
  json["type"] = selection.type.empty() ? Document() : Document(selection.type);
  json["aggregate"] =
      selection.aggregate.id.empty() ? Document() : Document(aggregate_key(selection.aggregate));
  json["archive"] = selection.with_archive;
  json["include_discarded"] = selection.with_discarded;
  json["include_empty"] = selection.with_empty;
  json["skip_failed"] = row.skip_failed;
  json["rate"] = row.rate;
  json["total"] = row.total;
  return json;
}

nlohmann::ordered_json replay_document(const replay::Replay& row) {
  nlohmann::ordered_json json;
  json["id"] = row.id;
  json["state"] = shown_replay_state(row);
  json.update(replay_selection_json(row));
  json["sent"] = row.progress.sent;
  json["failed"] = row.progress.failed;
  json["detail"] = replay_explanation(row);
  json["relay"] = row.relay;
  json["created_by"] = row.created_by;
  json["reason"] = row.reason;
  json["created_at"] = json_if(row.created_at);
  json["updated_at"] = json_if(row.updated_at);
  return json;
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

std::string replay_left_out_text(const replay::LeftOut& left_out) {
  std::string text;
  const auto add = [&text](std::int64_t count, std::string_view why) {
    if (count > 0) text += fmt::format("Left out: {} {}.\n", counted(count, "event"), why);
  };
  add(left_out.undelivered,
      "not yet delivered to this route (the relay sends those; dead letters need `dead retry`)");
  add(left_out.discarded, "discarded on this route (add --include-discarded)");
  add(left_out.empty, "without payload and headers, as after `erase` (add --include-empty)");
  add(left_out.unreadable, "whose row is damaged");
  if (left_out.unreadable_lines > 0) {
    text += fmt::format(
        "Left out: {} of the archive that cannot be read. If a part of the file is compressed, "
        "decompress it.\n",
        counted(left_out.unreadable_lines, "line"));
  }
  return text;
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
  return fmt::format("{}\nIt covers {}, at up to {} per second.\n{} started it at {}{}{}\n",
                     replay_progress_text(row), replay_selection_text(row), row.rate,
                     harmless(row.created_by), text_if(row.created_at),
                     row.reason.empty() ? "." : ": ", harmless(row.reason));
}

std::string replays_text(const std::vector<replay::Replay>& rows, const Console& console) {
  if (rows.empty()) return "There are no replays.\n";
  Table table({{"id", true},
               {"route"},
               {"state"},
               {"sent", true},
               {"failed", true},
               {"total", true},
               {"started"},
               {"by"}});
  for (const auto& row : rows) {
    table.add(
        {{std::to_string(row.id)},
         {row.route},
         {shown_replay_state(row), row.state == replay::state::failed ? Style::red : Style::plain},
         {std::to_string(row.progress.sent)},
         {std::to_string(row.progress.failed)},
         {std::to_string(row.total)},
         {text_if(row.created_at)},
         {row.created_by}});
  }
  return table.text(console);
}

std::string replay_json(const replay::Replay& row) {
  return printed(replay_document(row));
}

std::string replays_json(const std::vector<replay::Replay>& rows, bool more) {
  nlohmann::ordered_json json;
  json["replays"] = nlohmann::ordered_json::array();
  for (const auto& row : rows)
    json["replays"].push_back(replay_document(row));
  json["more"] = more;
  return printed(json);
}

std::string replay_start_json(const replay::Replay& row, const replay::LeftOut& left_out) {
  auto json = row.id == 0 ? replay_selection_json(row) : replay_document(row);
  if (row.id == 0) json["id"] = nullptr;
  json["left_out"] = {{"undelivered", left_out.undelivered},
                      {"discarded", left_out.discarded},
                      {"empty", left_out.empty},
                      {"unreadable", left_out.unreadable + left_out.unreadable_lines}};
  return printed(json);
}

}  // namespace postrider::cli
