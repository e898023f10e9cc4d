// `postrider events excerpts`: what destinations and handlers said about an event.

#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/api_call.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/excerpts/commands.hpp"
#include "runtime/excerpts/excerpts.hpp"

namespace postrider::cli {
namespace {

std::string excerpts_json(const std::vector<maintenance::Excerpt>& excerpts) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& excerpt : excerpts) {
    list.push_back({{"route", excerpt.route},
                    {"failed_at", json_if(excerpt.failed_at)},
                    {"code", excerpt.code},
                    {"text", excerpt.text}});
  }
  return printed({{"excerpts", list}});
}

std::string excerpts_text(const std::vector<maintenance::Excerpt>& excerpts,
                          const Console& console) {
  if (excerpts.empty()) {
    return "This event has no excerpts. They are stored only for routes and workers with "
           "keep_excerpts = true.\n";
  }
  std::string text;
  for (const auto& excerpt : excerpts) {
    const auto heading =
        fmt::format("{}: {} at {}", excerpt.route, excerpt.code, text_if(excerpt.failed_at));
    text += console.styled(Style::bold, harmless(heading)) + "\n";
    std::istringstream lines(excerpt.text);
    for (std::string line; std::getline(lines, line);)
      text += "  " + harmless(line) + "\n";
  }
  return text;
}

}  // namespace

ExitCode run_events_excerpts(const Call<EventsOptions>& options, Console& console) {
  constexpr std::string_view name = "events excerpts";
  const auto id = id_of(options.flags.id, "an event");
  if (!id) return console.fail(name, id.error());
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto event = session.backend().operations()->event(EventId(*id), false, session.deadline());
  if (!event) return console.fail(name, event.error());
  if (!*event) {
    console.complain(name, "there is no such event. `postrider events` lists them.");
    return ExitCode::data;
  }
  const auto excerpts = maintenance::read_excerpts(
      *session.backend().database(), (*event)->summary.seq, EventId(*id), session.deadline());
  if (!excerpts) return console.fail(name, excerpts.error());
  console.print(options.flags.json ? excerpts_json(*excerpts) : excerpts_text(*excerpts, console));
  return ExitCode::ok;
}

ExitCode run_excerpts_for_api(const Call<EventsOptions>& options, Console& console) {
  const auto id = id_of(options.flags.id, "an event");
  if (!id) return console.fail("events show", id.error());
  const auto code = record_api_call("excerpt_view", id->to_string(), options, console);
  return code == ExitCode::ok ? run_events_excerpts(options, console) : code;
}

}  // namespace postrider::cli
