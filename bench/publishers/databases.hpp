#pragma once
/// \file
/// Feeds that are a whole relay in front of a database.

#include <map>
#include <string>

#include <postrider/store/postgres_scaling.hpp>

#include "bench/publishers/race.hpp"
#include "servers/mariadb_server.hpp"

namespace postrider::bench {

/// Ownership: must outlive its feeds.
class Databases {
 public:
  /// `conninfo` leads to an empty database of PostgreSQL; the others are its own.
  explicit Databases(std::string conninfo) : conninfo_(std::move(conninfo)) {}

  /// PostgreSQL with `Mark::cursor`. It changes no event, so each heat drains the same backlog.
  [[nodiscard]] Feed cursor_feed();
  /// The other marks and databases, by name. Each heat drains events that were just written.
  [[nodiscard]] std::map<std::string, Feed> other_feeds();

 private:
  [[nodiscard]] std::function<RelayStore()> postgres(Mark mark) const;

  const std::string conninfo_;
  const testing::TemporaryFolder folder_{"bench-sqlite"};
  testing::MariadbServer mariadb_{{"innodb-buffer-pool-size=1G"}};
};

}  // namespace postrider::bench
