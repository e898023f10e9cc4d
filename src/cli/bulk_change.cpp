#include "cli/bulk_change.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/command.hpp"
#include "cli/fair_turns.hpp"

namespace postrider::cli {
namespace {

constexpr std::size_t max_batch_bytes = 40'000;

Result<BulkEnd> change_in_batches(BulkChange& change, std::size_t found, const BulkOptions& options,
                                  Console& console) {
  const auto deadline = Deadline::after(api_change_timeout);
  FairTurns turns(system_clock());
  for (std::size_t tried = 0;; turns.next()) {
    tried += POSTRIDER_TRY(change.change_from(tried));
    console.progress(fmt::format("{} of {}", tried, found));
    if (tried >= found) return BulkEnd::complete;
    if (options.stops_early && deadline.passed()) return BulkEnd::timeout;
  }
}

}  // namespace

std::vector<std::string> BatchOptions::keys() const {
  return split(batch.value(), ',');
}

void add_batch_options(Command command, BatchOptions& chosen) {
  command
      .flag("--list-batches", chosen.lists,
            "Add the matches to the JSON of a dry run, as values for --batch")
      .needs(command.find_flag("--dry-run"));
  command.option("--batch", "BATCH", chosen.batch,
                 "Change only these matches of an earlier dry run, and do not search again");
}

void BatchList::add(std::string_view key) {
  if (room_ == 0 || batches_.back().size() + key.size() > max_batch_bytes) {
    batches_.emplace_back(key);
    room_ = max_keys_;
  } else {
    batches_.back().append(",").append(key);
  }
  --room_;
}

CliResult<bool> ask_to_go_on(std::string_view question, Console& console,
                             std::string_view declined) {
  const auto answer = console.confirm(question);
  if (!answer) {
    return Failure(ExitCode::usage,
                   "cannot ask for confirmation without a terminal. Use --yes or --dry-run.");
  }
  if (!*answer) console.note(declined);
  return *answer;
}

CommandResult run_bulk_change(BulkChange& change, const BulkOptions& options, Console& console) {
  const auto report = [&](BulkEnd end) -> CommandResult {
    POSTRIDER_TRY(change.report(end));
    return ExitCode::ok;
  };
  const auto found = POSTRIDER_TRY(change.find());
  console.end_progress();
  if (found == 0) return report(BulkEnd::no_match);
  if (!options.json && (options.dry_run || options.asks)) {
    const auto preview = POSTRIDER_TRY(change.preview());
    console.print(preview);
  }
  // JSON has the warning in a field, but only after the question.
  const bool will_ask = options.asks && !options.dry_run;
  if (const auto warning = change.warning(); !warning.empty() && (!options.json || will_ask))
    console.note(warning);
  if (options.dry_run) return report(BulkEnd::dry_run);
  if (options.asks) {
    const bool agreed = POSTRIDER_TRY(ask_to_go_on(change.question(), console));
    if (!agreed) return ExitCode::ok;
  }
  const auto end = change_in_batches(change, found, options, console);
  console.end_progress();
  auto reported = report(end ? *end : BulkEnd::error);
  if (!end) return end.error();
  return reported;
}

}  // namespace postrider::cli
