#include "store/mariadb/outbox/mariadb_sweep.hpp"

#include "store/mariadb/connection/mariadb_rows.hpp"
#include "store/mariadb/outbox/mariadb_claim.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider::store::mariadb {

Result<Numbering> MariadbSweptTable::numbering() {
  const auto settled = decode_earliest(scope_.settled);
  if (!settled) return settled.error();
  settled_ = *settled;
  if (settled_.seq == 0) return Numbering{};
  auto row = connection_.query(sql::store_mariadb::events_numbering);
  if (row.next()) return Numbering{settled_.seq, row.integer(0), row.integer(1)};
  if (auto read = row.result(); !read) return read.error();
  return Numbering{};
}

Result<SweptRows> MariadbSweptTable::examine(const SweepSlice& slice) {
  auto row = connection_.query(sql::store_mariadb::events_sweep);
  row.bind(":above", slice.above).bind(":up_to", slice.up_to).bind(":limit", slice.limit);
  row.bind_list(":partitions", numbers_of(scope_.partitions));
  row.bind(":partition_count", std::int64_t{connection_.options().partitions});
  row.bind_sql(":missing", missing_condition(settled_));
  if (row.next()) return SweptRows{row.integer(0), row.integer(1), row.integer(2), row.integer(3)};
  if (auto read = row.result(); !read) return read.error();
  return SweptRows{};
}

ReadMark MariadbSweptTable::mark_at(std::int64_t seq) const {
  return encode_mark(earlier(settled_, {seq, {}}));
}

}  // namespace postrider::store::mariadb
