#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/utf8.hpp"
#include "cli/fair_turns.hpp"
#include "cli/given.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/common/named_ids.hpp"
#include "features/jobs/job_search.hpp"
#include "features/retention/commands.hpp"
#include "features/retention/erasure.hpp"
#include "features/retention/other_erasure.hpp"
#include "features/retention/saga_erasure.hpp"
#include "runtime/excerpts/excerpts.hpp"

namespace postrider::cli {
namespace {

using maintenance::ErasureCounts;
using maintenance::ErasureFilter;

constexpr std::size_t erased_jobs_page = 10'000;

/// The type and the payload are filters for all data. The others select only jobs.
bool selects_only_jobs(const JobSearchOptions& jobs) {
  return !jobs.all_ids().empty() || std::ranges::any_of(jobs.filters(), [](const auto& filter) {
    return *filter.second && filter.first != "type" && filter.first != "payload-contains";
  });
}

/// An unset shell variable makes an empty value, which must not select everything.
Result<void> check_selection(const EraseOptions& options) {
  bool has_filter = options.aggregate || options.older_than || !options.jobs.all_ids().empty();
  for (const auto& [name, value] : options.jobs.filters()) {
    if (!*value) continue;
    if ((*value)->empty() || first_invalid_utf8(**value))
      return bad_input(fmt::format("--{} is empty or not valid UTF-8. Give it a value.", name));
    has_filter = true;
  }
  if (options.saga && has_filter) return bad_input("--saga takes no other filter. Remove one.");
  if (options.saga || has_filter) return {};
  return bad_input(
      "no events are selected. Specify --aggregate, --older-than, --payload-contains or a filter "
      "of jobs.");
}

/// `before` is left to the run, which has the database's clock.
Result<ErasureFilter> erasure_filter(const EraseOptions& options) {
  POSTRIDER_TRY(check_selection(options));
  ErasureFilter filter;
  if (options.aggregate) filter.aggregate = POSTRIDER_TRY(aggregate_of(*options.aggregate));
  filter.type = options.jobs.type.value_or("");
  filter.text = options.jobs.payload_contains.value_or("");
  filter.escaped_text = ascii_escaped(filter.text);
  return filter;
}

Result<std::optional<milliseconds>> erasure_age(const EraseOptions& options) {
  if (!options.older_than) return std::optional<milliseconds>();
  return std::optional(POSTRIDER_TRY(older_than_of(*options.older_than)));
}

class EraseRun {
 public:
  EraseRun(const EraseOptions& options, const Session& session, Console& console)
      : options_(options), session_(session), console_(console) {
    if (options.yes && !options.dry_run)
      who_ = Operator{operator_name(options.operator_name), options.reason};
  }

  CommandResult run(ErasureFilter filter, std::optional<milliseconds> age) {
    const auto done = erase(std::move(filter), age);
    console_.end_progress();
    const auto left =
        events_.left.count() + sagas_.left.count() + messages_.left.count() + copies_.count();
    const bool is_incomplete = done && who_ && left > 0;
    auto text = summary();
    if (is_incomplete) {
      text +=
          "The erasure is not complete. Let the work finish, or cancel it, and run this again. "
          "--discard-dead discards dead letters.\n";
    }
    const nlohmann::ordered_json erased{{"events", events_.erased.count()},
                                        {"sagas", sagas_.erased.count()},
                                        {"messages", messages_.erased.count()}};
    console_.print(text_or_json(options_.json, text,
                                {{"dry_run", !who_}, {"erased", erased}, {"left", left}}));
    if (!done) return done.error();
    if (!who_) console_.note("Nothing was changed. Add --yes to erase.\n");
    return is_incomplete ? ExitCode::temporary : ExitCode::ok;
  }

 private:
  /// Work is visited before the work that it can cause, so nothing escapes in between.
  Result<void> erase(ErasureFilter filter, std::optional<milliseconds> age) {
    if (filter.aggregate && filter.aggregate->id.empty())
      return bad_input("the aggregate's id is empty. Write TYPE/ID, such as order/1.");
    if (age) filter.before = POSTRIDER_TRY(tables_of(session_).now()) - *age;
    if (options_.saga)
      return erase_events_of(POSTRIDER_TRY(erase_saga(session_, *options_.saga, who_)));
    if (selects_only_jobs(options_.jobs)) {
      POSTRIDER_TRY(erase_jobs(filter));
    } else {
      messages_ = POSTRIDER_TRY(erase_messages(session_, filter, options_.discard_dead, who_));
      POSTRIDER_TRY(sweep({filter}));
      if (filter.type.empty())
        POSTRIDER_TRY(erase_events_of(POSTRIDER_TRY(erase_sagas(session_, filter, who_))));
      copies_ = POSTRIDER_TRY(find_other_copies(session_, filter));
    }
    if (!who_) return {};
    // Nobody can tell whose event an orphaned excerpt quotes, so all of them go.
    return maintenance::delete_orphaned_excerpts(*database_, session_.deadline());
  }

  Result<void> erase_events_of(SagaErasure erasure) {
    sagas_ = std::move(erasure.sagas);
    if (erasure.finished.empty()) return {};
    return sweep({std::nullopt, std::nullopt, std::move(erasure.finished)});
  }

  Result<void> erase_jobs(const ErasureFilter& filter) {
    Call<JobSearchOptions> search;
    search.flags = options_.jobs;
    auto tables = tables_of(session_);
    do {
      const auto matches =
          POSTRIDER_TRY(find_jobs(search, JobAction::list, erased_jobs_page, tables, console_));
      std::set<std::int64_t> seqs;
      for (const auto& job : matches.jobs)
        seqs.insert(job.event_seq.value());
      POSTRIDER_TRY(sweep({filter, std::move(seqs)}));
      search.flags.after = matches.next;
    } while (!search.flags.after.empty());
    return {};
  }

  Result<void> sweep(const maintenance::EventSelection& selection) {
    FairTurns turns(system_clock());
    for (std::optional after = Seq(); after; turns.next()) {
      if (selection.seqs) {
        const auto next = selection.seqs->upper_bound(after->value());
        if (next == selection.seqs->end()) break;
        after = Seq(*next - 1);
      }
      const auto slice =
          POSTRIDER_TRY(erase_slice(*database_, selection, *after, who_, session_.deadline()));
      events_.erased.add(slice.events.erased);
      if (POSTRIDER_TRY(discard(slice.dead_letters))) continue;  // More of it is finished now.
      events_.left.add(slice.events.left);
      dead_letters_ += std::ssize(slice.dead_letters);
      after = slice.last;
      console_.progress(counted(events_.erased.count(), "event"));
    }
    return {};
  }

  /// Whether any was discarded.
  Result<bool> discard(const std::vector<DeliveryId>& letters) {
    if (!who_ || !options_.discard_dead || letters.empty()) return false;
    DeadFilter filter;
    filter.ids = letters;
    const auto discarded = POSTRIDER_TRY(session_.backend().operations()->dead_discard(
        filter, *who_, std::nullopt, session_.deadline()));
    return !discarded.empty();
  }

  static std::string names_of(const maintenance::NamedCount& items) {
    std::string text;
    for (const auto& name : items.names())
      text += fmt::format("  {}\n", harmless(name));
    const auto more = items.count() - std::ssize(items.names());
    return more > 0 ? fmt::format("{}  and {} more\n", text, more) : text;
  }

  [[nodiscard]] std::string summary() const {
    std::string text;
    const auto add_erased = [&](const ErasureCounts& counts, std::string_view noun) {
      text += fmt::format("{} {}erased.\n", counted(counts.erased.count(), noun),
                          who_ ? "" : "would be ");
      if (options_.dry_run) text += names_of(counts.erased);
    };
    const auto add_left = [&](const ErasureCounts& counts, std::string_view noun,
                              std::string_view more) {
      if (counts.left.count() == 0) return;
      text += fmt::format("{} not finished{}.\n", counted(counts.left.count(), noun), more);
      text += names_of(counts.left);
    };
    add_erased(events_, "event");
    if (options_.saga || sagas_.erased.count() > 0) add_erased(sagas_, "saga");
    if (messages_.erased.count() > 0) add_erased(messages_, "stored message");
    add_left(sagas_, "saga", "");
    add_left(messages_, "stored message", "");
    add_left(events_, "event", ", with " + counted(dead_letters_, "dead letter"));
    if (copies_.count() > 0) text += "Not erased:\n" + names_of(copies_);
    return text;
  }

  const EraseOptions& options_;
  const Session& session_;
  Console& console_;
  std::unique_ptr<Database> database_ = session_.backend().database();
  std::optional<Operator> who_;  // nothing: a dry run
  ErasureCounts events_;
  ErasureCounts sagas_;
  ErasureCounts messages_;
  maintenance::NamedCount copies_;
  std::int64_t dead_letters_ = 0;
};

}  // namespace

CommandResult run_erase(const Call<EraseOptions>& options, Console& console) {
  const auto filter = erasure_filter(options.flags);
  const auto age = erasure_age(options.flags);
  if (!filter || !age)
    return Failure(ExitCode::usage, (filter ? age.error() : filter.error()).message);
  const auto session = POSTRIDER_TRY(open_session(options, console));
  POSTRIDER_TRY(check_ids_exist(session, options.flags.jobs.all_ids(), "job list"));
  return EraseRun(options.flags, session, console).run(*filter, *age);
}

}  // namespace postrider::cli
