#include <postrider/saga/retention.hpp>

#include <algorithm>
#include <utility>

#include <postrider/saga/operations.hpp>

namespace postrider {
namespace {

/// Each takes four statements.
constexpr std::size_t most_sagas_per_slice = 100;

class SagaPurger final : public Purger {
 public:
  SagaPurger(std::unique_ptr<Purger> inner, std::function<std::unique_ptr<SagaStore>()> connect,
             const Clock& clock)
      : inner_(std::move(inner)), connect_(std::move(connect)), operations_(clock) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice || slice->more || request.kept != Kept::receipts || request.dry_run) return slice;
    const auto deleted = purge_sagas(request, deadline);
    if (!deleted && deleted.error().code == ErrorCode::permission_denied) return slice;
    if (!deleted) return deleted.error();
    slice->rows += *deleted;
    slice->more = *deleted > 0;  // even after a short slice: a deleted parent frees its children
    return slice;
  }

 private:
  Result<std::int64_t> purge_sagas(const PurgeRequest& request, Deadline deadline) {
    const auto limit = static_cast<std::int64_t>(std::min(request.rows, most_sagas_per_slice));
    Result<std::int64_t> deleted = 0;
    const auto done = connect_()->transact(deadline, [&](const SagaTransaction& transaction) {
      deleted = operations_.purge(transaction, request.older_than, limit);
      return deleted ? Result<void>() : deleted.error();
    });
    if (!done) return done.error();
    return deleted;
  }

  std::unique_ptr<Purger> inner_;
  std::function<std::unique_ptr<SagaStore>()> connect_;
  SagaOperations operations_;
};

}  // namespace

std::unique_ptr<Purger> with_saga_retention(std::unique_ptr<Purger> purger,
                                            std::function<std::unique_ptr<SagaStore>()> connect,
                                            const Clock& clock) {
  return std::make_unique<SagaPurger>(std::move(purger), std::move(connect), clock);
}

}  // namespace postrider
