#pragma once
/// \file
/// The reads of `OpenRowReader` on MySQL and MariaDB.

#include "store/common/finders/open_rows.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/sql/outbox/settling.hpp"

namespace postrider::store::mariadb {

/// Requires: the connection is ready.
class MariadbOpenRows final : public OpenRowReader {
 public:
  explicit MariadbOpenRows(MariadbConnection& connection) : connection_(connection) {}

  Result<std::vector<OpenRows>> by_time(std::span<const TimeRange> ranges) override;
  Result<OpenRows> of_keys(const std::string& route, std::span<const std::string> keys,
                           std::size_t per_key) override;
  Result<OpenRows> of_ids(std::span<const std::string> ids) override;
  Result<OpenRows> after_key(const std::string& route, const std::string& key,
                             std::size_t limit) override;
  Result<OpenRows> without_key(const std::string& route, std::int64_t after_seq,
                               std::size_t limit) override;

  /// Of `keys`, the pairs with a blocking delivery. It takes one statement if nothing blocks.
  Result<std::vector<OpenHead>> open_heads(const HeadKeys& keys);
  /// The same for a caller that has queued `blocked_route_after("")`. It needs no further round
  /// trip if nothing is blocked.
  Result<std::vector<OpenHead>> open_heads(const HeadKeys& keys, MariadbQuery next_route);
  /// Returns the query for the next route that has a blocking delivery.
  [[nodiscard]] MariadbQuery blocked_route_after(const std::string& route);

 private:
  [[nodiscard]] OpenRow open_row(const Query& row) const;
  Result<OpenRows> all_of(Query& rows) const;
  Result<void> add_dispatched(std::span<const TimeRange> ranges, std::vector<OpenRows>& found);
  /// The rows of `lines_at_place` for the first `places` places, from one snapshot.
  MariadbQuery first_places(std::size_t places, const std::string& route,
                            std::span<const std::string> keys);

  MariadbConnection& connection_;
};

}  // namespace postrider::store::mariadb
