#include <cstdio>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/api_call.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "config/typed_text.hpp"
#include "daemon/stop_signals.hpp"
#include "features/common/time_window.hpp"
#include "features/events/commands.hpp"
#include "features/events/event_tail.hpp"
#include "features/events/event_view.hpp"
#include "features/events/inspection.hpp"
#include "features/events/replay_history.hpp"

namespace postrider::cli {
namespace {

// A request occupies one of the admin server's few threads while it scans.
constexpr milliseconds api_scan_timeout = std::chrono::seconds(10);
constexpr milliseconds max_api_scan_timeout = std::chrono::seconds(20);
constexpr milliseconds follow_interval{500};
// A search by aggregate that takes this long has no index.
constexpr milliseconds slow_search = std::chrono::seconds(3);

Result<void> add_content_conditions(const EventsOptions& options, inspect::EventQuery& query) {
  query.type = if_given(options.type);
  if (!options.aggregate.empty()) query.aggregate = POSTRIDER_TRY(aggregate_of(options.aggregate));
  if (!options.header.empty()) {
    const auto equals = options.header.find('=');
    if (equals == 0 || equals == std::string::npos) {
      return bad_input("--header needs NAME=VALUE, such as correlation-id=7f3a91.");
    }
    query.header.emplace(options.header.substr(0, equals), options.header.substr(equals + 1));
  }
  const std::string text(config::trimmed(options.search));
  if (const auto aggregate = aggregate_of(text); aggregate && !query.aggregate) {
    query.aggregate = *aggregate;
  } else {
    query.text = if_given(text);
  }
  return {};
}

Result<inspect::EventQuery> event_query_of(const Call<EventsOptions>& all, Tables& tables) {
  const auto& options = all.flags;
  inspect::EventQuery query;
  POSTRIDER_TRY(add_content_conditions(options, query));
  if (!options.id.empty()) {
    const auto id = POSTRIDER_TRY(id_of(options.id, "an event"));
    query.id = EventId(id);
  }
  if (!options.state.empty()) query.state = parse_event_state(options.state);
  query.hide_jobs = options.hide_jobs;
  query.above = options.above.value_or(0);
  if (options.after) query.up_to = *options.after - 1;
  if (options.seq) {
    query.above = std::max(query.above, *options.seq - 1);
    query.up_to = std::min(query.up_to, *options.seq);
  }
  query.limit = static_cast<std::size_t>(options.limit);
  if (!options.scan_timeout.empty())
    query.timeout = POSTRIDER_TRY(duration_of(options.scan_timeout, "--scan-timeout"));
  if (all.database.inherited != nullptr) {
    query.timeout = std::min(query.timeout.value_or(api_scan_timeout), max_api_scan_timeout);
    const auto& admin = all.database.inherited->settings().admin;
    query.hide_headers = all.is_viewer && !admin.viewers_search_headers;
  }
  if (query.hide_headers && query.header) {
    return Error{ErrorCode::permission_denied, Disposition::reject,
                 "a viewer may not search by header. Use an operator's token, or set "
                 "admin.viewers_search_headers = true.",
                 "api", ""};
  }
  query.written = POSTRIDER_TRY(time_window_of(options.since, options.until, tables));
  return query;
}

std::string search_progress_bar(int percent) {
  constexpr std::size_t width = 25;
  const auto done = static_cast<std::size_t>(percent) * width / 100;
  return fmt::format("Searching [{}{}] {}%", std::string(done, '#'), std::string(width - done, ' '),
                     percent);
}

CommandResult list_events(const inspect::EventQuery& query, Tables& tables, bool json,
                          Console& console) {
  const auto slow_at = Deadline::after(slow_search);
  auto found = POSTRIDER_TRY(inspect::search_events(
      tables, query, [&](int percent) { console.progress(search_progress_bar(percent)); }));
  console.end_progress();
  POSTRIDER_TRY(inspect::summarize_replayed(tables, found.events));
  if (json) {
    console.print(events_json(found));
    return ExitCode::ok;
  }
  if (!found.events.empty()) console.print(events_text(found.events, console));
  if (found.events.empty() && !found.next) console.print("No events match.\n");
  if (found.timed_out) {
    console.note(fmt::format("The search stopped at {}% of the table. ", found.percent));
  }
  if (found.next)
    console.note(fmt::format("For the next page, use --after {}.\n", found.next->value()));
  if (query.aggregate && slow_at.passed() && console.errors_are_terminal()) {
    console.note("An index makes this search faster. See `postrider events index`.\n");
  }
  return ExitCode::ok;
}

CommandResult follow_events(const inspect::EventQuery& query, Tables& tables, bool json,
                            StopSignals& signals, Console& console) {
  inspect::EventTail tail(tables, query);
  auto batch = tail.start();
  if (!batch) return batch.error();
  console.note("Following new events. Press Ctrl-C to stop.\n");
  for (bool failing = false;; batch = tail.poll()) {
    if (batch) {
      for (const auto& event : *batch)
        console.print(followed_event_line(event, json));
    } else if (batch.error().disposition != Disposition::retry) {
      return batch.error();
    } else if (!failing) {
      console.complain("events", batch.error().message + " Trying again.");
    }
    failing = !batch;
    const bool at_once = !failing && tail.is_behind();
    // A write fails when the reader of a pipe has gone.
    if (std::ferror(stdout) != 0 || signals.wait_for(at_once ? milliseconds(0) : follow_interval)) {
      return ExitCode::ok;
    }
  }
}

/// Finds the event whose id or seq is `given`.
Result<inspect::SearchResult> find_shown_event(const std::string& given, Tables& tables) {
  inspect::EventQuery query;
  const auto text = config::trimmed(given);
  const auto seq = config::is_digits(text) ? config::parse_integer(text) : std::nullopt;
  if (seq) {
    query.above = *seq - 1;
    query.up_to = *seq;
  } else {
    const auto id = POSTRIDER_TRY(id_of(given, "an event"));
    query.id = EventId(id);
  }
  return inspect::search_events(tables, query);
}

Result<std::optional<ShownEvent>> read_shown_event(const EventsOptions& options,
                                                   const Session& session) {
  Inspection inspection(session);
  auto found = POSTRIDER_TRY(find_shown_event(options.id, inspection.tables()));
  if (found.events.empty()) return std::optional<ShownEvent>();
  POSTRIDER_TRY(inspect::summarize_replayed(inspection.tables(), found.events));
  const auto& event = found.events.front();
  const auto operations = session.backend().operations();
  const auto stored =
      POSTRIDER_TRY(operations->event(event.summary.id, options.payload, session.deadline()));
  if (!stored) return std::optional<ShownEvent>();
  DeliveryFilter all;
  all.event = event.summary.id;
  all.history = true;
  all.limit = most_listed;
  const auto page = POSTRIDER_TRY(operations->deliveries(all, std::nullopt, session.deadline()));
  auto explainer = POSTRIDER_TRY(inspection.explainer());
  const auto timeline = POSTRIDER_TRY(
      inspect::timeline_of(inspection.tables(), explainer, stored->summary, page.deliveries));
  return std::optional(ShownEvent{*stored, event.delivery, page.deliveries, timeline});
}

}  // namespace

CommandResult run_events(const Call<EventsOptions>& options, Console& console) {
  const auto signals = options.flags.follow ? std::make_unique<StopSignals>() : nullptr;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  auto tables = tables_of(session);
  const auto query = POSTRIDER_TRY(event_query_of(options, tables));
  if (signals) return follow_events(query, tables, options.flags.json, *signals, console);
  return list_events(query, tables, options.flags.json, console);
}

CommandResult run_events_show(const Call<EventsOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto shown = POSTRIDER_TRY(read_shown_event(options.flags, session));
  if (!shown)
    return Failure(ExitCode::data, "there is no such event. `postrider events` lists them.");
  console.print(options.flags.json ? event_json(*shown) : event_text(*shown, console));
  return ExitCode::ok;
}

CommandResult run_events_index(const Call<EventsOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto statement =
      inspect::search_index_sql(tables_of(session).dialect(), session.settings().names);
  console.print(options.flags.json ? printed({{"sql", statement}}) : statement);
  return ExitCode::ok;
}

CommandResult run_payload_for_api(const Call<EventsOptions>& options, Console& console) {
  const auto id = POSTRIDER_TRY(id_of(options.flags.id, "an event"));
  POSTRIDER_TRY(record_api_call("payload_view", id.to_string(), options, console));
  auto with_payload = options;
  with_payload.flags.payload = true;
  return run_events_show(with_payload, console);
}

}  // namespace postrider::cli
