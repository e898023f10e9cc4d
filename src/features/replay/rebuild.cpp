// `rebuild`.

#include <limits>
#include <thread>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "core/routes/places.hpp"
#include "features/common/fields.hpp"
#include "features/common/route_lookup.hpp"
#include "features/common/time_window.hpp"
#include "features/replay/commands.hpp"
#include "runtime/replay/event_reader.hpp"
#include "runtime/replay/job_survey.hpp"
#include "runtime/routes/backfills.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

class Rebuild {
 public:
  Rebuild(const RebuildOptions& options, const Session& session, Console& console)
      : options_(options), session_(session), console_(console), tables_(tables_of(session)) {}

  CommandResult run() {
    POSTRIDER_TRY(plan());
    const auto obstacle = missing_pause_text();
    if (options_.dry_run) {
      return print(
          fmt::format("A rebuild would give the {} {}.\n{}{}", route_in_words(route_),
                      counted(events_, "event"), gaps_text(),
                      obstacle.empty() ? "" : "It would not start, because " + obstacle + "\n"));
    }
    if (!obstacle.empty()) return bad_input(obstacle);
    console_.note(gaps_text());
    if (!options_.yes) {
      const auto question = fmt::format("Let the {} handle {} once more?", route_in_words(route_),
                                        counted(events_, "event"));
      if (!POSTRIDER_TRY(ask_to_go_on(question, console_))) return ExitCode::ok;
    }
    POSTRIDER_TRY(await_pause());
    POSTRIDER_TRY(begin());
    POSTRIDER_TRY(await_end());
    auto text = fmt::format("The {} gets {} in order, before any new one.\n",
                            route_in_words(route_), counted(events_, "event"));
    if (paused_at_) {
      text += fmt::format(
          "It is still paused. Empty its read model now{}, and then run `postrider route resume "
          "{}`.\n",
          options_.since.empty() ? "" : " of what these events have added", shown_name(route_));
    }
    return print(text);
  }

 private:
  Result<void> plan() {
    const auto found = POSTRIDER_TRY(find_route(session_, options_.name));
    const auto registry = POSTRIDER_TRY(runtime::read_registry(tables_));
    const auto* const record = core::find_in_force(registry, found.route.name);
    if (record == nullptr || !record->route().job) {
      return bad_input(fmt::format(
          "{} is no stored subscriber or job route. To send events again, use `postrider replay`.",
          found.route.name));
    }
    route_ = record->route();
    const auto since = POSTRIDER_TRY(time_window_of(options_.since, "", tables_)).since;
    after_seq_ = since ? POSTRIDER_TRY(seq_before(*since)) : 0;
    const auto expiry = route_.job->expires_after;
    if (expiry.count() > 0 && since.value_or(Timestamp()) < registry.now - expiry) {
      return bad_input(fmt::format(
          "the jobs of the {} expire with the age of their events, so older ones would not run. "
          "Deploy it without expires_after first, or give a later --since.",
          route_in_words(route_)));
    }
    retained_since_ = POSTRIDER_TRY(replay::end_of_purged_history(
        tables_, since.value_or(Timestamp()), session_.settings().relay.retention.events));
    POSTRIDER_TRY(read_pause());
    return count();
  }

  // Writers can supply the time, so a later event may have an earlier one. It must follow anyway.
  Result<std::int64_t> seq_before(Timestamp since) {
    using Seq = std::optional<std::int64_t>;
    for (std::int64_t after = 0;;) {
      const auto rows = POSTRIDER_TRY(tables_.select<Seq, Seq>(
          "route_backfill_first_event", {{":since", since}, {":after", after}}));
      const auto& [first, last] = rows.at(0);
      if (first || !last) return first ? *first - 1 : after;
      after = *last;
    }
  }

  // Another route with the same filter would have missed every event.
  Result<void> count() {
    constexpr auto end = std::numeric_limits<std::int64_t>::max();
    constexpr std::size_t batch_events = 2000;
    replay::ReplayedRoute filter{route_};
    filter.route.name = "@rebuild";
    filter.route.job.reset();
    const auto far_future = POSTRIDER_TRY(tables_.now()) + std::chrono::days(36'500);
    replay::EventReader reader(tables_, filter, {Timestamp(), far_future, "", {}}, {},
                               replay::EventReader::Purpose::count);
    for (auto after = after_seq_; after < end;) {
      const auto batch = POSTRIDER_TRY(reader.next(after, end, batch_events));
      after = batch.end;
      events_ += std::ssize(batch.events);
      console_.progress(fmt::format("Counting: {} so far", counted(events_, "event")));
    }
    console_.end_progress();
    erased_ = reader.left_out().empty;
    return {};
  }

  // Workers ignore the pause of a job route.
  Result<void> read_pause() {
    const auto pauses =
        POSTRIDER_TRY(tables_.select<std::string, std::string, std::string, std::string, Timestamp>(
            "routes_paused"));
    for (const auto& pause : pauses) {
      if (std::get<0>(pause) == route_.name && is_subscriber(route_))
        paused_at_ = std::get<4>(pause);
    }
    return {};
  }

  [[nodiscard]] std::string missing_pause_text() const {
    if (paused_at_ || options_.live) return {};
    if (!is_subscriber(route_)) {
      return fmt::format(
          "a job route has no pause, so the new jobs would run at once. Add --live. To empty a "
          "read model before they run, first pause its queue with `postrider queue pause {}`.",
          route_.job->queue);
    }
    return fmt::format(
        "the subscriber {0} is not paused, so its jobs would run before you can empty its read "
        "model. Run `postrider route pause {0}` first, or add --live if its handler overwrites "
        "what it finds.",
        shown_name(route_));
  }

  [[nodiscard]] std::string gaps_text() const {
    std::string text;
    if (retained_since_) {
      text += fmt::format(
          "The history may be incomplete: events from before {} may have been purged. A read model "
          "that "
          "you empty loses what purged events have added.\n",
          text_if(retained_since_));
    }
    if (erased_ > 0)
      text += fmt::format("Left out: {} whose content was erased.\n", counted(erased_, "event"));
    return text;
  }

  // A worker reads the pauses after each heartbeat, so its second one shows that it has done so.
  Result<void> await_pause() {
    const auto& worker = session_.settings().worker;
    while (paused_at_) {
      const auto now = POSTRIDER_TRY(tables_.now());
      const auto unaware = POSTRIDER_TRY(tables_.first<std::int64_t>(
          "route_backfill_unaware_workers",
          {{":paused_at", *paused_at_},
           {":read_by", Timestamp(*paused_at_ + worker.heartbeat * 6 / 5)},
           {":alive_since", Timestamp(now - worker.dead_after)}}));
      if (unaware.value_or(0) == 0) break;
      console_.progress(
          fmt::format("Waiting for {} to see the pause", counted(*unaware, "worker")));
      std::this_thread::sleep_for(refresh_interval);
    }
    console_.end_progress();
    return {};
  }

  Result<void> begin() {
    using Request = std::optional<runtime::BackfillRequest>;
    const Operator who{operator_name(options_.operator_name), options_.reason};
    const auto decide = [&](Tables& tables, const RouteRegistry& registry) -> Result<Request> {
      const auto detail =
          fmt::format("the events from seq {} to {}", after_seq_ + 1, registry.last_seq);
      POSTRIDER_TRY(tables.audit(who, "rebuild", route_.name, detail));
      const transfer::Backfill backfill{registry.last_seq, transfer::Backfill::Purpose::rebuild};
      return Request({backfill, after_seq_});
    };
    return runtime::begin_backfill(session_, route_.name, decide);
  }

  Result<void> await_end() {
    constexpr int waits_before_note = 20;
    int waits_in_a_row = 0;
    for (std::int64_t reached = -1;;) {
      const auto left = POSTRIDER_TRY(runtime::advance_backfills(session_, route_.name));
      if (!left) break;
      const bool waits = std::exchange(reached, left->after_seq) == left->after_seq;
      waits_in_a_row = waits ? waits_in_a_row + 1 : 0;
      if (waits_in_a_row == waits_before_note) {
        console_.note(fmt::format(
            "The rebuild waits for a job that is running. `postrider job list --job {} --status "
            "dispatched` shows it. If its worker has died, start another one.\n",
            route_.job->job));
      }
      console_.progress(fmt::format("Replacing jobs: at event {} of {}{}", reached,
                                    left->as<transfer::Backfill>()->last_seq,
                                    waits ? ", waiting for a running job" : ""));
      // The readers get their turn at the lock.
      std::this_thread::sleep_for(waits ? refresh_interval : refresh_interval / 5);
    }
    console_.end_progress();
    return {};
  }

  CommandResult print(const std::string& text) {
    const nlohmann::ordered_json json{{"route", route_.name},
                                      {"started", !options_.dry_run},
                                      {"events", events_},
                                      {"erased", erased_},
                                      {"retained_since", json_if(retained_since_)},
                                      {"paused", paused_at_.has_value()}};
    console_.print(options_.json ? printed(json) : text);
    return ExitCode::ok;
  }

  static constexpr milliseconds refresh_interval{250};

  const RebuildOptions& options_;
  const Session& session_;
  Console& console_;
  Tables tables_;
  Route route_;
  std::int64_t after_seq_ = 0;
  std::int64_t events_ = 0;
  std::int64_t erased_ = 0;
  std::optional<Timestamp> retained_since_;
  std::optional<Timestamp> paused_at_;
};

}  // namespace

CommandResult run_rebuild(const Call<RebuildOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  return Rebuild(options.flags, session, console).run();
}

}  // namespace postrider::cli
