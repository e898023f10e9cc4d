// `events discard`.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/bulk_change.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/warnings.hpp"
#include "features/common/saga_work.hpp"
#include "features/events/commands.hpp"
#include "features/events/held_events.hpp"
#include "values/type_pattern.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t held_events_per_read = 5000;
/// The relays cannot commit during such a transaction.
constexpr std::int64_t held_events_per_transaction = 500;
/// This bounds the memory of one command to about 80 MB.
constexpr std::size_t max_discarded_events = 10'000'000;

class HeldDiscard final : public BulkChange {
 public:
  HeldDiscard(const HeldEventsOptions& flags, const Session& session, Console& console)
      : flags_(flags), session_(session), console_(console) {
    filter_.events = flags.types;
  }

  Result<std::size_t> find() override {
    auto tables = tables_of(session_);
    for (std::int64_t after = 0;;) {
      const auto page = POSTRIDER_TRY(read_held_events(tables, after, held_events_per_read));
      for (const auto& event : page) {
        after = event.seq;
        if (!matches(filter_, event.type)) continue;
        found_.add(event.type);
        seqs_.push_back(event.seq);
        if (seqs_.size() == max_discarded_events) return seqs_.size();
      }
      if (std::ssize(page) < held_events_per_read) break;
      console_.progress(fmt::format("Counting: {} so far", counted(found_.total(), "event")));
    }
    // Events are often held because their type is misspelt, so only a search can refuse one.
    for (const auto& pattern : flags_.types) {
      const auto misspelt = config::check_pattern_spelling("", pattern);
      const bool is_mistake =
          type_pattern_fault(pattern) || (misspelt && misspelt->severity == FindingSeverity::error);
      if (is_mistake && found_.total() == 0)
        return bad_input(
            "no held event has this --type. Give a type, or a prefix such as order.*.");
    }
    return static_cast<std::size_t>(found_.total());
  }

  [[nodiscard]] std::string question() const override {
    return fmt::format("Discard {}: {}?", counted(found_.total(), "held event"), found_.text());
  }

  Result<std::size_t> change_from(std::size_t first) override {
    const auto rest = std::span<const std::int64_t>(seqs_).subspan(first);
    const auto page = POSTRIDER_TRY(transact(
        *database_, session_.deadline(), [&](Tables& tables) { return discard(rest, tables); }));
    discarded_ += page.discarded;
    of_sagas_ += page.of_sagas;
    return static_cast<std::size_t>(std::ranges::upper_bound(rest, page.end) - rest.begin());
  }

  CliResult<void> report(BulkEnd end) override {
    if (flags_.json) {
      nlohmann::ordered_json types;
      for (const auto& [type, count] : found_.by_count())
        types.push_back({{"type", type}, {"events", count}});
      console_.print(
          printed({{"matched", found_.total()},
                   {"discarded", discarded_},
                   {"kept_for_sagas", of_sagas_},
                   {"types", types.is_null() ? nlohmann::ordered_json::array() : types}}));
    } else if (end == BulkEnd::no_match) {
      console_.print("No held event has this type. See `postrider events --state held`.\n");
    } else if (end == BulkEnd::dry_run) {
      console_.print(fmt::format("This would discard {}: {}.\n",
                                 counted(found_.total(), "held event"), found_.text()));
    } else {
      console_.print(
          fmt::format("Discarded {}. Until they are purged, `postrider replay` can give them to a "
                      "subscriber.\n",
                      counted(discarded_, "held event")));
    }
    if (of_sagas_ > 0) {
      console_.note(fmt::format("Kept {} of unfinished sagas. Cancel those sagas first.\n",
                                counted(of_sagas_, "event")));
    }
    return {};
  }

 private:
  struct Page {
    std::int64_t end = 0;
    std::int64_t discarded = 0;
    std::int64_t of_sagas = 0;
  };

  /// A new subscriber may have taken some of `seqs` meanwhile, and others may be held between them.
  Result<Page> discard(std::span<const std::int64_t> seqs, Tables& tables) const {
    POSTRIDER_TRY(tables.execute("partitions_lock"));
    const auto held =
        POSTRIDER_TRY(read_held_events(tables, seqs.front() - 1, held_events_per_transaction));
    Page page{held.empty() ? seqs.back() : std::min(held.back().seq, seqs.back())};
    std::vector<HeldEvent> events;
    HeldTypes types;
    for (const auto& event : held) {
      if (!std::ranges::binary_search(seqs, event.seq)) continue;
      if (POSTRIDER_TRY(unfinished_saga_of(tables, event.type, Seq(event.seq)))) {
        ++page.of_sagas;
        continue;
      }
      events.push_back(event);
      types.add(event.type);
    }
    page.discarded = types.total();
    if (page.discarded == 0) return page;
    POSTRIDER_TRY(discard_held_events(tables, events));
    POSTRIDER_TRY(tables.audit(
        {operator_name(flags_.operator_name), flags_.reason}, "events_discard", "held events",
        fmt::format("{}, from seq {} to {}", types.text(), seqs.front(), page.end)));
    return page;
  }

  const HeldEventsOptions& flags_;
  const Session& session_;
  Console& console_;
  const std::unique_ptr<Database> database_ = session_.backend().database();
  Route filter_;
  HeldTypes found_;
  std::vector<std::int64_t> seqs_;  // of the counted events, in ascending order
  std::int64_t discarded_ = 0;
  std::int64_t of_sagas_ = 0;
};

}  // namespace

CommandResult run_events_discard(const Call<HeldEventsOptions>& options, Console& console) {
  const auto& flags = options.flags;
  if (flags.types.empty()) {
    return Failure(ExitCode::usage,
                   "no type is specified. Use --type TYPE, or --type '*' for all held events.");
  }
  const auto session = POSTRIDER_TRY(open_session(options, console));
  HeldDiscard change(flags, session, console);
  return run_bulk_change(
      change, {!flags.yes, flags.dry_run, flags.json, options.database.inherited != nullptr},
      console);
}

}  // namespace postrider::cli
