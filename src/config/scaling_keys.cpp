#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> scaling_keys() {
  using enum EventSource;
  return {
      key({"relay", "share", "PostgreSQL: relays share the partitions instead of standing by."},
          K::boolean, 0, 1, MEMBER(settings->relay.share)),
      choice({"relay", "source",
              "How a loop finds new events; notify needs PostgreSQL or SQLite, wal PostgreSQL."},
             std::vector{poll, adaptive, notify, wal}, parse_event_source,
             MEMBER(settings->read.source)),
      choice(
          {"relay", "mark", "How a routed event is recorded; delete and cursor need PostgreSQL."},
          std::vector{Mark::row, Mark::delete_row, Mark::cursor}, parse_mark,
          MEMBER(settings->read.mark)),
      key({"relay", "wal_sweep", "WAL mode: how often the table is read as well."}, K::duration,
          10 * ms, hour, MEMBER(settings->read.wal_sweep)),
      key({"relay", "wal_timeout", "WAL mode: how long the replication connection may be silent."},
          K::duration, second, hour, MEMBER(settings->read.wal_timeout)),
  };
}

}  // namespace postrider::config::builders
