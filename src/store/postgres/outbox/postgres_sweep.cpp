#include "store/postgres/outbox/postgres_sweep.hpp"

#include <utility>
#include <vector>

#include "store/postgres/connection/postgres_rows.hpp"

namespace postrider::store::postgres {

Result<Numbering> PostgresSweptTable::numbering() {
  auto settled = decode_earliest(scope_.settled);
  if (!settled) return settled.error();
  settled_ = std::move(settled).value();
  if (settled_.seq == 0) return Numbering{};
  Call call{"events_numbering"};
  call.parameters.integer(settled_.seq);
  const auto results = connection_.read({&call, 1}, deadline_);
  if (!results) return results.error();
  const auto& row = results->front();
  return Numbering{settled_.seq, row.integer(0, 0), row.integer(0, 1)};
}

Result<SweptRows> PostgresSweptTable::examine(const SweepSlice& slice) {
  std::vector<std::uint64_t> first_xids;
  std::vector<std::uint64_t> last_xids;
  for (const auto& range : settled_.in_flight) {
    first_xids.push_back(range.first);
    last_xids.push_back(range.last);
  }
  const int partitions = connection_.options().partitions;
  const std::vector<Partition> asked(scope_.partitions.begin(), scope_.partitions.end());
  Call call{"events_sweep"};
  call.parameters.integer(slice.above).integer(slice.up_to).integer(slice.limit);
  call.parameters.bytes(partition_bits(asked, partitions)).small_integer(partitions);
  call.parameters.xids(first_xids).xids(last_xids);
  const auto results = connection_.read({&call, 1}, deadline_);
  if (!results) return results.error();
  const auto& row = results->front();
  return SweptRows{row.integer(0, 0), row.integer(0, 1), row.integer(0, 2), row.integer(0, 3)};
}

ReadMark PostgresSweptTable::mark_at(std::int64_t seq) const {
  return encode_mark(moved_back(settled_, seq));
}

}  // namespace postrider::store::postgres
