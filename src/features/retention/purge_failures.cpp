#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "core/housekeeping/purge_plan.hpp"
#include "features/retention/purger.hpp"
#include "observe/service_failures.hpp"

namespace postrider::cli {
namespace {

constexpr const char* retention_service = "retention";

class ReportingPurger final : public Purger {
 public:
  explicit ReportingPurger(std::unique_ptr<Purger> inner) : inner_(std::move(inner)) {}
  ~ReportingPurger() override { observe::service_failures().clear(retention_service); }

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice) {
      failing_.insert(request.kept);
      // The report expires, because another relay may take over the purging.
      observe::service_failures().report(retention_service, slice.error(),
                                         3 * core::PurgePlan::sweep_interval);
    } else if (failing_.erase(request.kept) > 0 && failing_.empty()) {
      observe::service_failures().clear(retention_service);
    }
    return slice;
  }

 private:
  const std::unique_ptr<Purger> inner_;
  std::set<Kept> failing_;
};

}  // namespace

std::unique_ptr<Purger> reporting_failures(std::unique_ptr<Purger> purger) {
  return std::make_unique<ReportingPurger>(std::move(purger));
}

}  // namespace postrider::cli
