#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>
#include <vector>

#include "store/sql/audit.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/inbox/receipt_purge.hpp"
#include "store/sql/outbox/owed_listing.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

/// The two statements for rows that are deleted by their age alone.
struct ByAge {
  std::string_view purgeable;
  std::string_view purge;
};

ByAge by_age(Kept kept) {
  if (kept == Kept::keys) return {"keys_purgeable", "keys_purge"};
  if (kept == Kept::workers) return {"workers_purgeable", "workers_purge"};
  return {"inbox_purgeable", {}};  // `delete_receipts` has several statements.
}

/// What one call works on.
struct PurgedRange {
  const PurgeRequest& request;
  Timestamp now = {};
  std::int64_t last = 0;                ///< events only: where the slice ends
  std::vector<std::int64_t> seqs = {};  ///< events only: those that could go at the first look
  std::int64_t renewed = 0;             ///< receipts only: those that are still needed

  [[nodiscard]] Timestamp before() const { return now - request.older_than; }
  [[nodiscard]] std::int64_t rows() const { return static_cast<std::int64_t>(request.rows); }
};

Result<std::vector<std::int64_t>> purgeable_events(Session& session, const PurgedRange& slice) {
  auto rows = session.named("events_purgeable");
  rows.bind(":after", slice.request.after.value()).bind(":last", slice.last);
  return integers_of(rows.bind(":before", slice.before()));
}

/// Looks without a lock. Only if there is something to delete does it lock and look again.
class SqlPurger final : public Purger {
 public:
  SqlPurger(SharedConnection reader, SharedConnection writer)
      : reader_(std::move(reader)), writer_(std::move(writer)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    if (auto checked = check(request); !checked) return checked.error();
    PurgedRange slice{request};
    auto found = reader_->read_at(request.now, deadline, [&](Timestamp now) {
      slice.now = now;
      return request.kept == Kept::events ? look_at_events(slice) : look_by_age(slice);
    });
    if (!found || request.dry_run || found->rows == 0) return found;
    const auto deleted = writer_->write(deadline, [&] { return apply(slice, who); });
    if (!deleted) return deleted.error();
    // Rows that another purge has locked are skipped, and are no reason to go on.
    if (request.kept != Kept::events && *deleted + slice.renewed < found->rows) found->more = false;
    found->rows = *deleted;
    return found;
  }

 private:
  Result<PurgeSlice> look_at_events(PurgedRange& slice) {
    auto reach = reader_->named("events_slice");
    reach.bind(":after", slice.request.after.value()).bind(":limit", slice.rows());
    if (!reach.bind(":before", slice.before()).next()) return reach.result().error();
    slice.last = reach.integer(0);
    const bool more = reach.integer(1) == slice.rows() && reach.integer(2) != 0;

    auto seqs = purgeable_events(*reader_, slice);
    if (!seqs) return seqs.error();
    if (!seqs->empty()) {
      // An event is owed from the moment at which it is routed, so one check is enough.
      const auto owed = owed_in_slice(*reader_, slice.request);
      if (!owed) return owed.error();
      std::ranges::set_difference(*seqs, *owed, std::back_inserter(slice.seqs));
    }
    return PurgeSlice{std::ssize(slice.seqs), Seq(slice.last), more};
  }

  Result<PurgeSlice> look_by_age(const PurgedRange& slice) {
    const bool all = slice.request.dry_run;
    auto count = reader_->named(by_age(slice.request.kept).purgeable);
    count.bind(":before", slice.before());
    count.bind(":limit", all ? std::numeric_limits<std::int64_t>::max() : slice.rows());
    if (!count.next()) return count.result().error();
    return PurgeSlice{count.integer(0), {}, !all && count.integer(0) == slice.rows()};
  }

  Result<std::int64_t> apply(PurgedRange& slice, const std::optional<Operator>& who) {
    auto deleted = slice.request.kept == Kept::events ? delete_events(slice) : delete_by_age(slice);
    if (!deleted || !who || *deleted == 0) return deleted;
    const std::string kept(to_string(slice.request.kept));
    const AuditLine line{*who, "purge", kept, fmt::format("{} {}", *deleted, kept)};
    if (auto written = write_audit(*writer_, line, slice.now); !written) return written.error();
    return deleted;
  }

  /// Once an event is locked nobody can give it a delivery, because the foreign key of that row
  /// would need a lock on the event. So the second look is final.
  Result<std::int64_t> delete_events(const PurgedRange& slice) {
    const auto locked = integers_of(writer_->named("events_lock").bind_list(":seqs", slice.seqs));
    if (!locked) return locked.error();
    const auto seen_again = purgeable_events(*writer_, slice);
    if (!seen_again) return seen_again.error();
    std::vector<std::int64_t> seqs;
    std::ranges::set_intersection(*locked, *seen_again, std::back_inserter(seqs));
    if (!seqs.empty() && writer_->dialect() != Dialect::sqlite) {
      const auto busy =
          integers_of(writer_->named("deliveries_locked_jobs").bind_list(":seqs", seqs));
      if (!busy) return busy.error();
      for (const auto seq : *busy)
        std::erase(seqs, seq);
    }
    if (seqs.empty()) return std::int64_t{0};
    for (const auto* statement : {"deliveries_delete", "events_delete"}) {
      auto done = writer_->named(statement).bind_list(":seqs", seqs).run();
      if (!done) return done.error();
    }
    return writer_->changes();
  }

  Result<std::int64_t> delete_receipts(PurgedRange& slice) {
    const auto purged = inbox::purge_receipts(*writer_, slice.before(), slice.now, slice.rows());
    if (!purged) return purged.error();
    slice.renewed = purged->renewed;
    return purged->deleted;
  }

  Result<std::int64_t> delete_by_age(PurgedRange& slice) {
    if (slice.request.kept == Kept::receipts) return delete_receipts(slice);
    auto rows = writer_->named(by_age(slice.request.kept).purge);
    rows.bind(":before", slice.before()).bind(":limit", slice.rows());
    if (auto done = rows.run(); !done) return done.error();
    return writer_->changes();
  }

  SharedConnection reader_;
  SharedConnection writer_;
};

}  // namespace

std::unique_ptr<Purger> make_purger(SharedConnection reader, SharedConnection writer) {
  return std::make_unique<SqlPurger>(std::move(reader), std::move(writer));
}

}  // namespace postrider::store
