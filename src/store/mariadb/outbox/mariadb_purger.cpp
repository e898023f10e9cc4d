// Purges as the other stores do, and keeps outbox_aggregates at about as many rows as there are
// events.
//
// A row there is only something to lock, and the next writer of its aggregate inserts it again. So
// any row that is not locked may go. Writers that meet on a missing row can conflict, however, so
// only a surplus is deleted, and never the rows of the newest events.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <postrider/store/mariadb.hpp>

#include "base/try.hpp"
#include "store/common/trimming_purger.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

class MariadbPurger final : public TrimmingPurger {
 public:
  explicit MariadbPurger(const MariadbOptions& options)
      : connection_(std::make_shared<MariadbConnection>(options)),
        rows_(make_purger(connection_, connection_)) {}

  Result<PurgeSlice> purge(const PurgeRequest& request, const std::optional<Operator>& who,
                           Deadline deadline) override {
    auto slice = rows_->purge(request, who, deadline);
    if (slice && request.kept == Kept::events && !request.dry_run)
      trim_after(request, *slice, deadline);
    return slice;
  }

  void trim_after(const PurgeRequest& request, const PurgeSlice& slice,
                  Deadline deadline) override {
    if (slice.rows == 0) return;
    // The events are purged already, and the next slice tries again.
    static_cast<void>(connection_->write(deadline, [&] {
      return purge_aggregates(slice, static_cast<std::int64_t>(request.rows));
    }));
  }

 private:
  struct Sample {
    std::vector<std::string> hashes;  ///< in hexadecimal digits
    std::int64_t table_rows = 0;
  };

  /// Hashes are spread evenly, so the stretch that a sample covers tells the size of the table.
  Result<Sample> take_sample(std::int64_t limit) {
    const auto start = static_cast<std::uint32_t>(random_->next());
    auto rows = connection_->query(sql::store_mariadb::aggregates_sample);
    rows.bind(":start", fmt::format("{:08x}{:024}", start, 0)).bind(":limit", limit);
    Sample sample;
    std::uint32_t stretch = 0;  // It wraps around, as the sample does.
    while (rows.next()) {
      sample.hashes.push_back(rows.text(0));
      stretch = static_cast<std::uint32_t>(rows.integer(1)) - start;
    }
    POSTRIDER_TRY(rows.result());
    const auto count = std::ssize(sample.hashes);
    sample.table_rows = count < limit ? count : count * UINT32_MAX / std::max(stretch, 1U);
    return sample;
  }

  Result<void> purge_aggregates(const PurgeSlice& slice, std::int64_t batch) {
    auto sample = POSTRIDER_TRY(take_sample(std::max(2 * slice.rows, batch)));
    std::set<std::string> recent;
    std::int64_t later_events = 0;
    auto newest = connection_->query(sql::store_mariadb::aggregates_recent);
    newest.bind(":limit", batch);
    while (newest.next()) {
      recent.insert(newest.text(0));
      later_events = std::max(later_events, newest.integer(1) - slice.last.value());
    }
    POSTRIDER_TRY(newest.result());
    std::erase_if(sample.hashes, [&](const auto& hash) { return recent.contains(hash); });
    const auto surplus = std::min(sample.table_rows - later_events, std::ssize(sample.hashes));
    if (surplus <= 0) return {};
    sample.hashes.resize(static_cast<std::size_t>(surplus));

    auto unlocked = connection_->query(sql::store_mariadb::aggregates_unlocked);
    unlocked.bind_sql(":hashes", fmt::format("x'{}'", fmt::join(sample.hashes, "',x'")));
    const auto hashes = POSTRIDER_TRY(texts_of(unlocked));
    return connection_->run_each(
        "aggregates_delete", hashes.size(),
        [&](Query& row, std::size_t index) { row.bind(":hash", hashes[index]); },
        [](Query& row, std::size_t /*index*/) { return row.run(); });
  }

  const std::shared_ptr<MariadbConnection> connection_;
  const std::unique_ptr<Purger> rows_;
  const std::unique_ptr<Random> random_ = system_random();
};

}  // namespace
}  // namespace store::mariadb

std::unique_ptr<Purger> make_mariadb_purger(const MariadbOptions& options) {
  return std::make_unique<store::mariadb::MariadbPurger>(options);
}

}  // namespace postrider
