#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/fair_turns.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "config/duration.hpp"
#include "features/retention/commands.hpp"
#include "runtime/retention/purger.hpp"

namespace postrider::cli {
namespace {

// Small enough that nobody waits long for its locks, large enough to get on.
constexpr std::size_t slice_rows = 1000;

std::string_view noun_of(Kept kept) {
  switch (kept) {
    case Kept::events:
      return "event";
    case Kept::keys:
      return "key";
    case Kept::receipts:
      return "receipt";
    case Kept::workers:
      return "worker";
  }
  return "row";
}

/// One run of the command, from the open session on.
class PurgeRun {
 public:
  PurgeRun(const PurgeOptions& options, const Session& session, Console& console)
      : options_(options),
        session_(session),
        console_(console),
        purger_(runtime::purger_of(session, [&console](std::string_view advice) {
          console.end_progress();
          console.note(fmt::format("{}\n", advice));
        })) {
    if (!options.dry_run) who_ = Operator{operator_name(options.operator_name), options.reason};
  }

  /// With an age, all that is named goes by that; else each by its retention.
  CommandResult run(std::optional<milliseconds> age) {
    const bool all = !options_.events && !options_.keys && !options_.receipts && !options_.workers;
    const auto horizon = session_.settings().redelivery_horizon;
    if (options_.receipts && age && *age < horizon) {
      return Failure(ExitCode::usage,
                     fmt::format("receipts must be kept for retention.redelivery_horizon ({}). "
                                 "Specify a greater age, or purge only other data.",
                                 config::duration_text(horizon)));
    }
    for (const auto kept : all_kept) {
      if (!all && !is_named(kept)) continue;
      const auto retention = session_.settings().relay.retention.of(kept);
      if (!age && retention == milliseconds::zero()) {
        console_.print(fmt::format("{} are kept forever.\n", to_string(kept)));
        continue;
      }
      POSTRIDER_TRY(sweep(kept, age.value_or(retention)));
    }
    return ExitCode::ok;
  }

  /// The number of rows by their kind, also after a failure.
  [[nodiscard]] const nlohmann::ordered_json& deleted() const { return deleted_; }

 private:
  [[nodiscard]] bool is_named(Kept kept) const {
    switch (kept) {
      case Kept::events:
        return options_.events;
      case Kept::keys:
        return options_.keys;
      case Kept::receipts:
        return options_.receipts;
      case Kept::workers:
        return options_.workers;
    }
    return false;
  }

  Result<void> sweep(Kept kept, milliseconds age) {
    std::int64_t total = 0;
    PurgeRequest request;
    request.kept = kept;
    request.older_than = age;
    request.rows = slice_rows;
    request.dry_run = options_.dry_run;
    // With one time for all slices, no renewed receipt comes up again.
    if (kept == Kept::receipts) {
      const auto now = tables_of(session_).now();
      if (!now) return failed(kept, total, now.error());
      request.now = *now;
    }
    FairTurns turns(system_clock());
    for (bool more = true; more;) {
      const auto slice = purger_->purge(request, who_, session_.deadline());
      if (!slice) return failed(kept, total, slice.error());
      total += slice->rows;
      deleted_[std::string(to_string(kept))] = total;
      request.after = slice->last;
      more = slice->more;
      console_.progress(told(kept, total));
      if (more && !options_.dry_run) turns.next();
    }
    console_.end_progress();
    console_.print(
        fmt::format("{}, older than {}.\n", told(kept, total), config::duration_text(age)));
    return {};
  }

  Error failed(Kept kept, std::int64_t total, const Error& error) {
    console_.end_progress();
    if (total > 0) console_.print(told(kept, total) + " before the failure.\n");
    return error;
  }

  std::string told(Kept kept, std::int64_t count) const {
    return fmt::format("{} {}", counted(count, noun_of(kept)),
                       options_.dry_run ? "would be deleted" : "deleted");
  }

  const PurgeOptions& options_;
  const Session& session_;
  Console& console_;
  std::unique_ptr<Purger> purger_;
  std::optional<Operator> who_;
  nlohmann::ordered_json deleted_ = nlohmann::ordered_json::object();
};

}  // namespace

CommandResult run_purge(const Call<PurgeOptions>& options, Console& console) {
  std::optional<milliseconds> age;
  if (options.flags.older_than) {
    const auto given = older_than_of(*options.flags.older_than);
    if (!given) return Failure(ExitCode::usage, given.error().message);
    age = *given;
  }
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (!options.flags.json) return PurgeRun(options.flags, session, console).run(age);
  std::string text;
  auto collecting = console.printing_to(text);
  PurgeRun purge(options.flags, session, collecting);
  auto result = purge.run(age);
  if (!text.empty())
    console.print(text_or_json(true, text,
                               {{"dry_run", options.flags.dry_run}, {"deleted", purge.deleted()}}));
  return result;
}

}  // namespace postrider::cli
