#include "store/postgres/outbox/postgres_open_rows.hpp"

#include <optional>

namespace postrider::store::postgres {

OpenRow PostgresOpenRows::open_row(const Rows& rows, int row) const {
  return {std::string(rows.text(row, 0)),
          rows.integer(row, 1),
          std::string(rows.text(row, 2)),
          Partition(rows.smallest_integer(row, 6) % connection_.options().partitions),
          parse_delivery_status(rows.text(row, 3)).value_or(DeliveryStatus::failed),
          rows.time(row, 4),
          rows.small_integer(row, 5) > 0};
}

Result<OpenRows> PostgresOpenRows::read(const Call& call) {
  const auto results = connection_.read({&call, 1}, deadline_);
  if (!results) return results.error();
  OpenRows found;
  for (int row = 0; row < results->front().size(); ++row)
    found.push_back(open_row(results->front(), row));
  return found;
}

Result<std::vector<OpenRows>> PostgresOpenRows::by_time(std::span<const TimeRange> ranges) {
  std::vector<std::string> routes;
  std::vector<std::optional<Timestamp>> after_times;
  std::vector<std::int64_t> after_seqs;
  std::vector<std::optional<Timestamp>> untils;
  std::vector<std::int64_t> limits;
  for (const auto& range : ranges) {
    routes.push_back(range.route);
    after_times.push_back(range.after.is_front() ? std::nullopt : std::optional(range.after.at));
    after_seqs.push_back(range.after.seq);
    untils.emplace_back(range.until);
    limits.push_back(static_cast<std::int64_t>(range.limit));
  }
  Call call{"lines_by_time"};
  call.parameters.texts(routes).optional_times(after_times).integers(after_seqs);
  call.parameters.optional_times(untils).integers(limits);
  const auto results = connection_.read({&call, 1}, deadline_);
  if (!results) return results.error();
  const auto& rows = results->front();
  std::vector<OpenRows> found(ranges.size());
  for (int row = 0; row < rows.size(); ++row)
    found.at(static_cast<std::size_t>(rows.integer(row, 7) - 1)).push_back(open_row(rows, row));
  return found;
}

Result<OpenRows> PostgresOpenRows::of_keys(const std::string& route,
                                           std::span<const std::string> keys, std::size_t per_key) {
  Call call{"lines_of_keys"};
  call.parameters.text(route).texts(keys).integer(static_cast<std::int64_t>(per_key));
  return read(call);
}

Result<OpenRows> PostgresOpenRows::of_ids(std::span<const std::string> ids) {
  Call call{"lines_of_ids"};
  call.parameters.texts(ids);
  return read(call);
}

Result<OpenRows> PostgresOpenRows::after_key(const std::string& route, const std::string& key,
                                             std::size_t limit) {
  Call call{"lines_after_key"};
  call.parameters.text(route).text(key).integer(static_cast<std::int64_t>(limit));
  return read(call);
}

Result<OpenRows> PostgresOpenRows::without_key(const std::string& route, std::int64_t after_seq,
                                               std::size_t limit) {
  Call call{"lines_without_key"};
  call.parameters.text(route).integer(after_seq).integer(static_cast<std::int64_t>(limit));
  return read(call);
}

}  // namespace postrider::store::postgres
