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

CommandResult run_events_excerpts(const Call<EventsOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "an event"));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto event =
      POSTRIDER_TRY(session.backend().operations()->event(EventId(id), false, session.deadline()));
  if (!event)
    return Failure(ExitCode::data, "there is no such event. `postrider events` lists them.");
  const auto excerpts = POSTRIDER_TRY(maintenance::read_excerpts(
      *session.backend().database(), event->summary.seq, EventId(id), session.deadline()));
  console.print(options.flags.json ? excerpts_json(excerpts) : excerpts_text(excerpts, console));
  return ExitCode::ok;
}

CommandResult run_excerpts_for_api(const Call<EventsOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "an event"));
  POSTRIDER_TRY(record_api_call("excerpt_view", id.to_string(), options, console));
  return run_events_excerpts(options, console);
}

}  // namespace postrider::cli
