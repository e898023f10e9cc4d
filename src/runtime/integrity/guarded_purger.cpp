#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "runtime/integrity/event_scan.hpp"
#include "runtime/integrity/parts.hpp"
#include "runtime/integrity/witnesses.hpp"

namespace postrider::integrity {
namespace {

/// The slices of a sweep share what they know of the store for this long.
constexpr std::chrono::seconds evidence_lifetime{5};

constexpr std::string_view kept_advice =
    "Some old events are kept, because their jobs or deliveries are missing. `postrider verify` "
    "names the repair. If that work had finished, run `postrider verify --accept-loss`.";

class GuardedPurger final : public Purger {
 public:
  GuardedPurger(std::unique_ptr<Purger> inner, const runtime::Session& session, OnKept on_kept)
      : inner_(std::move(inner)), session_(session), on_kept_(std::move(on_kept)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    if (request.kept != Kept::events || !check(request))
      return inner_->purge(request, who, deadline);
    Tables tables(session_.backend().database(), deadline.remaining());
    const auto after = request.after.value();
    const auto rows = static_cast<std::int64_t>(request.rows);
    const auto slices = POSTRIDER_TRY(unless_unavailable(
        tables.select<std::int64_t, std::int64_t, Timestamp, Timestamp, std::int64_t>(
            "integrity_slice", {{":after", after}, {":rows", rows}})));
    if (slices.empty()) return inner_->purge(request, who, deadline);
    const auto [count, last, oldest, now, checksum] = slices.front();
    const bool has_expired = count > 0 && oldest <= request.now.value_or(now) - request.older_than;
    const auto kept =
        POSTRIDER_TRY(has_expired ? find_kept(after, last, checksum) : std::optional<Range>());
    if (!kept) return inner_->purge(request, who, deadline);
    if (const auto report = std::exchange(on_kept_, nullptr)) report(kept_advice);

    const auto pages = POSTRIDER_TRY(tables.select<std::int64_t, std::int64_t>(
        "integrity_page", {{":after", after}, {":last", kept->first - 1}, {":rows", rows}}));
    auto before = request;
    before.rows = static_cast<std::size_t>(std::get<0>(pages.at(0)));
    PurgeSlice slice;
    if (before.rows > 0) {
      slice = POSTRIDER_TRY(inner_->purge(before, who, deadline));
      if (slice.last.value() < std::get<1>(pages.at(0))) return slice;
    }
    return PurgeSlice{slice.rows, Seq(kept->last), kept->last < last || count == rows};
  }

 private:
  struct Range {
    std::int64_t first;
    std::int64_t last;
  };

  /// Returns the part of a slice that covers all its events that have to stay.
  Result<std::optional<Range>> find_kept(std::int64_t after, std::int64_t last,
                                         std::int64_t checksum) {
    if (const auto now = system_clock().steady(); !scan_ || now >= expires_at_) {
      scan_.reset();
      evidence_ = POSTRIDER_TRY(read_evidence(session_, session_.settings().relay.store_timeout));
      witnessed_ = POSTRIDER_TRY(judge_witnesses(session_, *evidence_, false));
      scan_.emplace(*evidence_);
      expires_at_ = now + evidence_lifetime;
    }
    Range kept{last + 1, after};
    const auto keep = [&](std::int64_t from, std::int64_t to) {
      if (to <= after || from > last) return;
      kept = {std::min(kept.first, from), std::max(kept.last, std::min(to, last))};
    };
    for (const auto& loss : witnessed_)
      keep(loss.first_seq, loss.last_seq);
    const auto jobs = POSTRIDER_TRY(choose_jobs_to_examine(after, last, checksum));
    const auto lost = POSTRIDER_TRY(scan_->examine(after, last, jobs));
    for (const auto& job : lost)
      keep(job.seq, job.seq);
    return kept.last > after ? std::optional(kept) : std::nullopt;
  }

  /// `checksum` is that of the events that look like those of enqueued jobs.
  Result<EventScan::Jobs> choose_jobs_to_examine(std::int64_t after, std::int64_t last,
                                                 std::int64_t checksum) {
    if (checksum == 0) return EventScan::Jobs::of_routes;
    const auto stored = POSTRIDER_TRY(unless_unavailable(evidence_->tables.select<std::int64_t>(
        "integrity_enqueued_checksum", {{":after", after}, {":last", last}})));
    const bool agree = !stored.empty() && std::get<0>(stored.front()) == checksum;
    return agree ? EventScan::Jobs::of_routes : EventScan::Jobs::all;
  }

  const std::unique_ptr<Purger> inner_;
  const runtime::Session& session_;
  OnKept on_kept_;
  std::optional<Evidence> evidence_;
  std::optional<EventScan> scan_;
  Losses witnessed_;
  Instant expires_at_;
};

}  // namespace

std::unique_ptr<Purger> keeping_evidence(std::unique_ptr<Purger> purger,
                                         const runtime::Session& session, OnKept on_kept) {
  return std::make_unique<GuardedPurger>(std::move(purger), session, std::move(on_kept));
}

}  // namespace postrider::integrity
