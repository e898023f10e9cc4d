#include "store/mariadb/outbox/mariadb_sweep.hpp"

#include <utility>

#include "base/try.hpp"
#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/outbox/mariadb_claim.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {

Result<void> MariadbSweptTable::queue_tail() {
  settled_ = POSTRIDER_TRY(decode_earliest(scope_.settled));
  if (settled_.seq == 0) return {};
  numbering_.emplace(connection_.query(sql::store_mariadb::events_numbering)).queue_read();
  tail_.emplace(slice_query(Sweep::tail_of(settled_.seq))).queue_read();
  return {};
}

Result<Numbering> MariadbSweptTable::numbering() {
  settled_ = POSTRIDER_TRY(decode_earliest(scope_.settled));
  if (settled_.seq == 0) return Numbering{};
  auto row = numbering_ ? *std::exchange(numbering_, std::nullopt)
                        : connection_.query(sql::store_mariadb::events_numbering);
  if (row.next()) return Numbering{settled_.seq, row.integer(0), row.integer(1)};
  if (auto read = row.result(); !read) return read.error();
  return Numbering{};
}

MariadbQuery MariadbSweptTable::slice_query(const SweepSlice& slice) {
  auto row = connection_.query(sql::store_mariadb::events_sweep);
  row.bind(":above", slice.above).bind(":up_to", slice.up_to).bind(":limit", slice.limit);
  row.bind_list(":partitions", numbers_of(scope_.partitions));
  row.bind(":partition_count", std::int64_t{connection_.options().partitions});
  row.bind_sql(":missing", missing_condition(settled_));
  return row;
}

Result<SweptRows> MariadbSweptTable::examine(const SweepSlice& slice) {
  const bool is_queued = tail_ && slice == Sweep::tail_of(settled_.seq);
  auto row = is_queued ? *std::exchange(tail_, std::nullopt) : slice_query(slice);
  if (row.next()) return SweptRows{row.integer(0), row.integer(1), row.integer(2), row.integer(3)};
  if (auto read = row.result(); !read) return read.error();
  return SweptRows{};
}

ReadMark MariadbSweptTable::mark_at(std::int64_t seq) const {
  return encode_mark(earlier(settled_, {seq, {}}));
}

}  // namespace postrider::store::mariadb
