#include <postrider/saga/retention.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/try.hpp"
#include "saga/code_journal.hpp"
#include "saga/saga_tables.hpp"

namespace postrider {
namespace {

/// Each takes four statements.
constexpr std::size_t most_sagas_per_slice = 100;
/// No index finds the signals of sagas that never started. So a purger reads `saga_barrier` once,
/// and from then on one page of it in each sweep.
constexpr std::int64_t barrier_page_rows = 2000;

class SagaPurger final : public Purger {
 public:
  SagaPurger(std::unique_ptr<Purger> inner, std::function<std::shared_ptr<Database>()> connect,
             const Clock& clock)
      : inner_(std::move(inner)), connect_(std::move(connect)), clock_(clock) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice || slice->more || request.kept != Kept::receipts || request.dry_run) return slice;
    const auto deleted = purge_sagas(request, deadline);
    if (!deleted && deleted.error().code == ErrorCode::permission_denied) return slice;
    if (!deleted) return deleted.error();
    slice->rows += *deleted;
    // Even a short slice is followed by another, because a deleted parent frees its children.
    slice->more = *deleted > 0 || !has_seen_barrier_;
    return slice;
  }

 private:
  Result<std::int64_t> purge_sagas(const PurgeRequest& request, Deadline deadline) {
    const auto limit = static_cast<std::int64_t>(std::min(request.rows, most_sagas_per_slice));
    std::int64_t deleted = 0;
    std::optional<std::string> next;
    const auto work = [&](const SagaTransaction& transaction) -> Result<void> {
      saga_sql::SagaTables tables(transaction, clock_);
      const auto now = POSTRIDER_TRY(tables.current_time());
      const auto before = now - request.older_than;
      const auto expired =
          POSTRIDER_TRY(tables.instances("saga_expired", {{":before", before}, {":limit", limit}}));
      deleted = POSTRIDER_TRY(tables.remove(expired));
      if (deleted > 0) return {};
      next = POSTRIDER_TRY(
          saga_sql::CodeJournal(tables).delete_orphans(before, orphans_after_, barrier_page_rows));
      return {};
    };
    POSTRIDER_TRY(connect_()->transact(deadline, work));
    if (deleted > 0) return deleted;
    orphans_after_ = next.value_or("");
    has_seen_barrier_ |= !next;
    return deleted;
  }

  std::unique_ptr<Purger> inner_;
  std::function<std::shared_ptr<Database>()> connect_;
  const Clock& clock_;
  std::string orphans_after_;
  bool has_seen_barrier_ = false;
};

}  // namespace

std::unique_ptr<Purger> with_saga_retention(std::unique_ptr<Purger> purger,
                                            std::function<std::shared_ptr<Database>()> connect,
                                            const Clock& clock) {
  return std::make_unique<SagaPurger>(std::move(purger), std::move(connect), clock);
}

}  // namespace postrider
