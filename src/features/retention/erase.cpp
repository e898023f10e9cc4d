#include <fmt/format.h>

#include "cli/fair_turns.hpp"
#include "cli/given.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/retention/commands.hpp"
#include "features/retention/erasure.hpp"
#include "features/retention/saga_erasure.hpp"

namespace postrider::cli {
namespace {

Result<maintenance::ErasureFilter> erasure_filter(const EraseOptions& options) {
  maintenance::ErasureFilter filter;
  if (options.aggregate) {
    const auto aggregate = aggregate_of(*options.aggregate);
    if (!aggregate) return aggregate.error();
    filter.aggregate = *aggregate;
  }
  if (options.older_than) {
    const auto age = duration_of(*options.older_than, "--older-than");
    if (!age) return age.error();
    filter.older_than = *age;
  }
  return filter;
}

/// One sweep over all events.
class EraseRun {
 public:
  EraseRun(const EraseOptions& options, const Session& session, Console& console)
      : options_(options), session_(session), console_(console) {
    if (options.yes) who_ = Operator{operator_name(options.operator_name), options.reason};
  }

  ExitCode run(maintenance::ErasureFilter filter) {
    auto swept = erase_sagas(filter);
    if (swept) swept = sweep(filter);
    console_.end_progress();
    console_.print(summary());
    if (!swept) return console_.fail("erase", swept.error());
    if (!who_) console_.note("Nothing was changed. Add --yes to erase.\n");
    return who_ && unfinished_ + sagas_.unfinished > 0 ? ExitCode::temporary : ExitCode::ok;
  }

 private:
  /// For one saga, also narrows `filter` to its events.
  Result<void> erase_sagas(maintenance::ErasureFilter& filter) {
    if (filter.aggregate) return {};
    auto done = filter.older_than ? erase_old_sagas(session_, *filter.older_than, who_)
                                  : erase_saga(session_, options_.saga.value_or(""), who_);
    if (!done) return done.error();
    sagas_ = std::move(done).value();
    if (options_.saga) filter.saga_ids = sagas_.finished;
    return {};
  }

  Result<void> sweep(const maintenance::ErasureFilter& filter) {
    const auto database = session_.backend().saga_store();
    FairTurns turns(system_clock());
    for (std::optional after = Seq(); after; turns.next()) {
      const auto slice = erase_slice(*database, filter, *after, who_, session_.deadline());
      if (!slice) return slice.error();
      erased_ += slice->erased;
      const auto discarded = discard(slice->dead_letters);
      if (!discarded) return discarded.error();
      if (*discarded) continue;  // More of this slice is finished now.
      unfinished_ += slice->unfinished;
      dead_letters_ += std::ssize(slice->dead_letters);
      after = slice->last;
      console_.progress(counted(erased_, "event"));
    }
    return {};
  }

  /// Whether any was discarded.
  Result<bool> discard(const std::vector<DeliveryId>& letters) {
    if (!who_ || !options_.discard_dead || letters.empty()) return false;
    DeadFilter filter;
    filter.ids = letters;
    const auto discarded = session_.backend().operations()->dead_discard(
        filter, *who_, std::nullopt, session_.deadline());
    if (!discarded) return discarded.error();
    return !discarded->empty();
  }

  [[nodiscard]] std::string summary() const {
    auto text = fmt::format("{} {}erased.\n", counted(erased_, "event"), who_ ? "" : "would be ");
    if (options_.saga || sagas_.erased > 0)
      text +=
          fmt::format("{} {}erased.\n", counted(sagas_.erased, "saga"), who_ ? "" : "would be ");
    if (sagas_.unfinished > 0)
      text += fmt::format("{} not finished.\n", counted(sagas_.unfinished, "saga"));
    if (unfinished_ == 0) return text;
    return text + fmt::format("{} not finished, with {}.\n", counted(unfinished_, "event"),
                              counted(dead_letters_, "dead letter"));
  }

  const EraseOptions& options_;
  const Session& session_;
  Console& console_;
  std::optional<Operator> who_;  // nothing: a dry run
  SagaErasure sagas_;
  std::int64_t erased_ = 0;
  std::int64_t unfinished_ = 0;
  std::int64_t dead_letters_ = 0;
};

}  // namespace

ExitCode run_erase(const Call<EraseOptions>& options, Console& console) {
  const auto filter = erasure_filter(options.flags);
  if (!filter || (!filter->aggregate && !filter->older_than && !options.flags.saga)) {
    console.complain("erase", filter
                                  ? "no events are selected. Specify --aggregate or --older-than."
                                  : filter.error().message);
    return ExitCode::usage;
  }
  if (!confirm_age(options.flags.older_than.value_or(""), options.flags.yes, console)) {
    return ExitCode::ok;
  }
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  return EraseRun(options.flags, session, console).run(*filter);
}

}  // namespace postrider::cli
