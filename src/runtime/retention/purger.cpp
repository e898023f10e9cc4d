#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include <filesystem>
#include "base/try.hpp"
#include "core/housekeeping/purge_plan.hpp"
#include "observe/service_failures.hpp"
#include "runtime/excerpts/excerpts.hpp"
#include "runtime/integrity/parts.hpp"
#include "runtime/retention/archive.hpp"
#include "runtime/retention/purger.hpp"

namespace postrider::runtime {
namespace {

constexpr const char* retention_service = "retention";

class ReportingPurger final : public Purger {
 public:
  ReportingPurger(std::unique_ptr<Purger> inner, observe::ServiceFailures& failures)
      : inner_(std::move(inner)), failures_(failures) {}
  ~ReportingPurger() override { failures_.clear(retention_service); }

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = inner_->purge(request, who, deadline);
    if (!slice) {
      failing_.insert(request.kept);
      // The report expires, because another relay may take over the purging.
      failures_.report(retention_service, slice.error(), 3 * core::PurgePlan::sweep_interval);
    } else if (failing_.erase(request.kept) > 0 && failing_.empty()) {
      failures_.clear(retention_service);
    }
    return slice;
  }

 private:
  const std::unique_ptr<Purger> inner_;
  observe::ServiceFailures& failures_;
  std::set<Kept> failing_;
};

/// Shortens a slice of events, so that its transaction is bounded by their deliveries too.
class RowBoundedPurger final : public Purger {
 public:
  RowBoundedPurger(std::unique_ptr<Purger> inner, const Session& session)
      : inner_(std::move(inner)), session_(session) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto bounded = request;
    if (request.kept == Kept::events && !request.dry_run && check(request))
      bounded.rows = static_cast<std::size_t>(POSTRIDER_TRY(events_that_fit(request, deadline)));
    return inner_->purge(bounded, who, deadline);
  }

 private:
  static constexpr std::int64_t max_rows = 5000;

  /// An event is deleted with all its deliveries, so one always fits.
  Result<std::int64_t> events_that_fit(const PurgeRequest& request, Deadline deadline) const {
    Tables tables(session_.backend().database(), deadline.remaining());
    const auto after = request.after.value();
    const auto wanted = static_cast<std::int64_t>(request.rows);
    const auto found = POSTRIDER_TRY(tables.select<std::int64_t, std::int64_t>(
        "purge_deliveries_of_slice",
        {{":after", after}, {":events", wanted}, {":rows", max_rows}}));
    const auto [deliveries, last] = found.at(0);
    if (wanted + deliveries <= max_rows) return wanted;
    auto events = wanted;
    if (deliveries == max_rows) {
      const auto before = POSTRIDER_TRY(
          tables.first<std::int64_t>("purge_events_before", {{":after", after}, {":last", last}}));
      events = before.value_or(0);
    }
    // If the deliveries are spread evenly, this leaves room for the events' own rows.
    return std::max<std::int64_t>(events * max_rows / (events + deliveries), 1);
  }

  const std::unique_ptr<Purger> inner_;
  const Session& session_;
};

std::unique_ptr<Purger> unguarded_purger_of(const Session& session) {
  const auto& backend = session.backend();
  const std::filesystem::path path = session.settings().archive_file;
  if (path.empty()) return maintenance::with_excerpt_retention(backend.purger(), backend.database);
  // Every normal path is a valid URL of a file.
  const auto archive = registry::find_destination("file:" + path.lexically_normal().string(), {});
  return maintenance::with_excerpt_retention(
      maintenance::make_archiving_purger(backend.purger(), backend.database(),
                                         archive.value().publisher()),
      backend.database);
}

}  // namespace

std::unique_ptr<Purger> purger_of(const Session& session, integrity::OnKept on_kept) {
  return std::make_unique<RowBoundedPurger>(
      integrity::keeping_evidence(unguarded_purger_of(session), session, std::move(on_kept)),
      session);
}

std::unique_ptr<Purger> purger_of(const Session& session, observe::Log& log) {
  return purger_of(session, [&log](std::string_view advice) {
    log.write(Severity::warning, "purge_keeps_events", {{"detail", std::string(advice)}});
  });
}

std::unique_ptr<Purger> reporting_failures(std::unique_ptr<Purger> purger,
                                           observe::ServiceFailures& failures) {
  return std::make_unique<ReportingPurger>(std::move(purger), failures);
}

}  // namespace postrider::runtime
