// `route forget`.

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "core/routes/places.hpp"
#include "core/routes/registration.hpp"
#include "features/common/route_lookup.hpp"
#include "features/routes/commands.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_places.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

std::string owed_sentence(const std::string& subject, const runtime::OwedExtent& owed) {
  if (owed.events == 0) return fmt::format("The {} is owed no events.", subject);
  return fmt::format("The {} is owed {}, from seq {} to {}.", subject,
                     counted(owed.events, "event"), owed.first_seq, owed.last_seq);
}

class RouteForgetting {
 public:
  RouteForgetting(const Session& session, const RouteOptions& flags)
      : session_(session), flags_(flags) {}

  struct Preview {
    std::string fact;
    std::int64_t owed = 0;
    bool frees_name = false;
  };

  /// Fails as `run` would, and otherwise says what is waiting for the route.
  [[nodiscard]] Result<Preview> preview() const {
    auto tables = tables_of(session_);
    auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
    if (POSTRIDER_TRY(free_name(registry)))
      return Preview{fmt::format("The {} has been renamed.", subject()), 0, true};
    POSTRIDER_TRY(check(registry));
    const auto& name = flags_.name;
    const auto owed = POSTRIDER_TRY(runtime::owed_extent(tables, name, 0));
    Preview preview{owed_sentence(subject(), owed), owed.events};
    if (registry.sides_with_deliveries.contains(name)) {
      const auto rows = POSTRIDER_TRY(
          tables.select<std::int64_t, Timestamp>("places_retries", {{":route", name}}));
      const auto retries = std::get<0>(rows.at(0));
      preview.owed += retries;
      preview.fact += fmt::format(" It has {} to retry.", counted(retries, "event"));
    }
    if (!registry.routes.contains(name)) return preview;
    const auto unread = POSTRIDER_TRY(
        runtime::count_unread(tables, {registry.routes.at(name).route()}, registry.last_seq));
    if (unread.of(name) > 0) {
      preview.fact +=
          fmt::format(" It would also miss {} that no relay has read yet.", unread.text_of(name));
    }
    return preview;
  }

  /// Returns what to tell the user.
  Result<std::string> run() {
    POSTRIDER_TRY(change(&RouteForgetting::forget));
    if (progress_.has_freed_name) {
      return fmt::format("The name \"{}\" is free. A process that has it now gets a new route.\n",
                         harmless(flags_.name));
    }
    while (progress_.retirement)
      POSTRIDER_TRY(change(&RouteForgetting::discard_page));
    if (flags_.discard && Place::parse(flags_.name).is_beside_route()) return discard_retries();
    auto text =
        flags_.discard
            ? fmt::format(
                  "Forgot {}, and discarded {} that it was owed. Its jobs, retries "
                  "and dead letters remain.\n",
                  subject(), counted(progress_.discarded, "event"))
            : fmt::format("Forgot {}. Its waiting jobs and deliveries remain.\n", subject());
    if (progress_.untaken > 0) {
      text += fmt::format(
          "No route has taken {} that came after its last process. `postrider "
          "status` shows them, as relay.unrouted is \"{}\".\n",
          counted(progress_.untaken, "event"), to_string(unrouted_));
    }
    if (progress_.first_unread) {
      text += fmt::format(
          "No relay has read the events from seq {} on, so they will not go to it. If it needs "
          "them, configure it again before a relay runs.\n",
          *progress_.first_unread);
    }
    if (progress_.comes_back) text += "A running process still has it, and stores it again.\n";
    return text;
  }

  [[nodiscard]] std::string subject() const {
    const auto& type = flags_.event.type;
    return fmt::format("{}route \"{}\"",
                       type.empty() ? "" : fmt::format("type \"{}\" of ", harmless(type)),
                       harmless(flags_.name));
  }

 private:
  struct Progress {
    std::optional<Transfer> retirement;
    std::optional<std::int64_t> retries_after_seq;
    std::int64_t discarded = 0;
    std::int64_t untaken = 0;
    std::optional<std::int64_t> first_unread;  ///< of those from before the route's last process
    bool comes_back = false;
    bool has_freed_name = false;
  };
  using Step = Result<void> (RouteForgetting::*)(Tables&, RouteRegistry&);

  Result<void> change(Step step) {
    const auto before = progress_;
    return transact(session_, [&](Tables& tables) {
      progress_ = before;
      return runtime::change_registry(tables, who_, [&](RouteRegistry& registry, auto& /*open*/) {
        return (this->*step)(tables, registry);
      });
    });
  }

  // No route ever comes back under the name of a side place to send them.
  Result<std::string> discard_retries() {
    for (progress_.retries_after_seq = 0; progress_.retries_after_seq;)
      POSTRIDER_TRY(change(&RouteForgetting::discard_page_of_retries));
    return fmt::format(
        "Forgot {}, and discarded {} that had been set aside. Its dead letters remain.\n",
        subject(), counted(progress_.discarded, "event"));
  }

  Result<void> discard_page_of_retries(Tables& tables, RouteRegistry& registry) {
    if (core::is_in_transfer(registry, flags_.name)) return being_moved();
    auto& after_seq = progress_.retries_after_seq;
    const auto page = POSTRIDER_TRY(runtime::read_waiting_events(
        tables, {transfer::Collect{}, flags_.name, {}, after_seq.value_or(0), true}));
    const auto retries = POSTRIDER_TRY(runtime::discard_deliveries(tables, flags_.name, page));
    progress_.discarded += retries;
    after_seq = std::max(page.searched_up_to, page.events.empty() ? 0 : page.events.back().seq);
    if (!page.has_more) after_seq.reset();
    if (retries == 0) return {};
    return tables.audit(who_, "route_discard", flags_.name, fmt::format("{} retries", retries));
  }

  [[nodiscard]] Error not_stored() const {
    return {ErrorCode::invalid_argument, Disposition::reject,
            subject() + " is not stored. `postrider route list` shows what is.", "cli", ""};
  }

  [[nodiscard]] Error in_use() const {
    return {ErrorCode::busy, Disposition::reject,
            fmt::format("a running process still has the {}. Remove it from that process's "
                        "configuration, or stop the process, and try again.",
                        subject()),
            "cli", ""};
  }

  [[nodiscard]] Error being_moved() const {
    return {ErrorCode::busy, Disposition::reject,
            fmt::format("the work of {} is being moved. Let a relay finish that, and try again.",
                        subject()),
            "cli", ""};
  }

  /// A new route may still be waiting for its copy of the backlog.
  [[nodiscard]] bool is_being_read(const RouteRegistry& registry) const {
    return std::ranges::count(registry.transfers, flags_.name, &Transfer::from) > 0;
  }

  /// Returns whether the name was only the former name of a route or a subscriber.
  [[nodiscard]] Result<bool> free_name(RouteRegistry& registry) const {
    if (registry.routes.contains(flags_.name) || registry.owed.contains(flags_.name)) return false;
    for (const auto& name : {flags_.name, subscriber_route_name(flags_.name)}) {
      if (!core::free_former_name(registry, name)) continue;
      if (core::is_in_transfer(registry, name)) return being_moved();
      const auto declares_it = [&](const RouteHolder& each) {
        return each.route.renamed_from == name && core::is_running(registry, each);
      };
      if (std::ranges::none_of(registry.holders, declares_it)) return true;
      return Error{ErrorCode::busy, Disposition::reject,
                   fmt::format("a running process still names the {} in renamed_from. Deploy it "
                               "without that option, and try again.",
                               subject()),
                   "cli", ""};
    }
    return false;
  }

  [[nodiscard]] Result<void> check(const RouteRegistry& registry) const {
    const auto& name = flags_.name;
    const bool is_stored = registry.routes.contains(name);
    const bool discards = flags_.discard && (registry.owed.contains(name) ||
                                             registry.sides_with_deliveries.contains(name));
    const auto lease = registry.route_leases.find(name);
    const bool has_process = !core::holders_of(registry, name).empty() ||
                             (is_stored && core::has_older_sender(registry, name));
    if (lease != registry.route_leases.end() && !lease->second.empty()) return in_use();
    if (discards && has_process) return in_use();
    if (core::is_in_transfer(registry, name)) return being_moved();
    if (discards && is_being_read(registry)) return being_moved();
    return is_stored || discards ? Result<void>() : not_stored();
  }

  Result<void> forget(Tables& tables, RouteRegistry& registry) {
    const auto& name = flags_.name;
    if (const auto& type = flags_.event.type; !type.empty()) {
      if (!core::forget_type(registry, name, type)) return not_stored();
      progress_.comes_back =
          std::ranges::any_of(core::holders_of(registry, name),
                              [&](const RouteHolder* each) { return matches(each->route, type); });
      return tables.audit(who_, "route_forget", name, type);
    }
    progress_.has_freed_name = POSTRIDER_TRY(free_name(registry));
    if (progress_.has_freed_name) return tables.audit(who_, "route_forget", name, "former name");
    POSTRIDER_TRY(check(registry));
    progress_.comes_back =
        core::find_in_force(registry, name) != nullptr && !core::holders_of(registry, name).empty();
    if (flags_.discard) progress_.retirement = core::retirement_of(registry, name, unrouted_);
    const auto unread = POSTRIDER_TRY(tables.first<std::int64_t>("registry_first_unrouted"));
    if (!progress_.comes_back && unread <= core::last_event_wanted(registry, name))
      progress_.first_unread = unread;
    core::forget_route(registry, name);
    if (flags_.discard) POSTRIDER_TRY(discard_page(tables, registry));
    return tables.audit(who_, "route_forget", name, "");
  }

  // The pages only set aside what no route has taken. The last one discards all the rest.
  Result<void> discard_page(Tables& tables, RouteRegistry& registry) {
    if (registry.routes.contains(flags_.name)) return in_use();
    if (registry.owed.contains(flags_.name) && is_being_read(registry)) return being_moved();
    auto& retirement = progress_.retirement.value();
    auto page = POSTRIDER_TRY(runtime::read_waiting_events(tables, retirement));
    registry.transfers.push_back(retirement);  // It tells `has_got` when the route has ended.
    const auto step = core::advance(registry, retirement, std::move(page));
    registry.transfers.pop_back();
    POSTRIDER_TRY(runtime::move_waiting_events(tables, step));
    progress_.untaken += std::ssize(step.moves);
    if (!step.is_last) return {};
    progress_.retirement.reset();
    progress_.discarded = POSTRIDER_TRY(runtime::discard_owed(tables, flags_.name, 0, who_));
    return {};
  }

  const Session& session_;
  const RouteOptions& flags_;
  const Operator who_{operator_name(flags_.operator_name), flags_.reason};
  const Unrouted unrouted_ = session_.settings().relay.unrouted;
  Progress progress_;
};

}  // namespace

CommandResult run_route_forget(const Call<RouteOptions>& options, Console& console) {
  auto flags = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  flags.name = POSTRIDER_TRY(route_name_of(session, flags.name));
  RouteForgetting forgetting(session, flags);
  const auto report = [&](const std::string& text, bool changed) {
    console.print(text_or_json(flags.json, text, {{"route", flags.name}, {"changed", changed}}));
    return ExitCode::ok;
  };
  if (flags.dry_run || (flags.discard && !flags.yes)) {
    const auto preview = POSTRIDER_TRY(forgetting.preview());
    const auto& fact = preview.fact;
    if (flags.dry_run && preview.frees_name)
      return report(fact + " Its former name would be free for a new route.\n", false);
    if (flags.dry_run) {
      const auto text = fmt::format(
          "{} It would be forgotten, and its events would {}.\n", fact,
          flags.discard ? "be discarded. Those from after its last process that match no other "
                          "route would follow relay.unrouted"
                        : "keep waiting");
      return report(text, false);
    }
    // Scripts have run this command without --yes, so only a terminal is asked.
    if (preview.owed > 0 && !console.confirm(fact + " Discard them?").value_or(true))
      return report("Nothing was changed.\n", false);
  }
  const auto done = POSTRIDER_TRY(forgetting.run());
  return report(done, true);
}

}  // namespace postrider::cli
