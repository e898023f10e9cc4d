#include "cli/bulk_change.hpp"

#include <fmt/format.h>

#include "base/try.hpp"
#include "cli/fair_turns.hpp"

namespace postrider::cli {
namespace {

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

std::optional<ExitCode> ask_to_go_on(std::string_view command, std::string_view question,
                                     Console& console, std::string_view declined) {
  const auto answer = console.confirm(question);
  if (!answer) {
    console.complain(command,
                     "cannot ask for confirmation without a terminal. Use --yes or --dry-run.");
    return ExitCode::usage;
  }
  if (*answer) return std::nullopt;
  console.note(declined);
  return ExitCode::ok;
}

ExitCode run_bulk_change(BulkChange& change, const BulkOptions& options, Console& console) {
  const auto found = change.find();
  console.end_progress();
  if (!found) return console.fail(options.command, found.error());
  if (*found == 0) return change.report(BulkEnd::no_match);
  if (!options.json && (options.dry_run || options.asks)) {
    const auto preview = change.preview();
    if (!preview) return console.fail(options.command, preview.error());
    console.print(*preview);
  }
  // JSON has the warning in a field, but only after the question.
  const bool will_ask = options.asks && !options.dry_run;
  if (const auto warning = change.warning(); !warning.empty() && (!options.json || will_ask))
    console.note(warning);
  if (options.dry_run) return change.report(BulkEnd::dry_run);
  if (options.asks) {
    if (const auto stopped = ask_to_go_on(options.command, change.question(), console))
      return *stopped;
  }
  const auto end = change_in_batches(change, *found, options, console);
  console.end_progress();
  const auto code = change.report(end ? *end : BulkEnd::error);
  return end ? code : console.fail(options.command, end.error());
}

}  // namespace postrider::cli
