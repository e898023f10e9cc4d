#include "config/key_builders.hpp"
#include "config/stores.hpp"

namespace postrider::config::builders {

std::vector<Key> scaling_keys() {
  using enum EventSource;
  return {
      key({"relay", "share",
           "Whether all relays share the partitions. Otherwise one relay is active and the others "
           "stand by. SQLite does not support this."},
          K::boolean, 0, 1, MEMBER(settings->relay.share)),
      choice({"relay", "source",
              "How the relay finds new events. notify needs PostgreSQL or SQLite, and wal needs "
              "PostgreSQL, MySQL or MariaDB. If you set sleep, the default is poll."},
             std::vector{automatic, poll, adaptive, notify, wal}, parse_event_source,
             MEMBER(settings->read.source)),
      choice({"relay", "mark",
              "How the relay records that an event is routed. delete and cursor need PostgreSQL."},
             std::vector{Mark::row, Mark::delete_row, Mark::cursor}, parse_mark,
             MEMBER(settings->read.mark)),
      key({"relay", "wal_sweep",
           "In WAL mode on PostgreSQL, how often the table is polled as well."},
          K::duration, 10 * ms, hour, MEMBER(settings->read.wal_sweep)),
      key({"relay", "wal_timeout",
           "In WAL mode, how long the replication connection may be silent before it counts as "
           "lost."},
          K::duration, second, hour, MEMBER(settings->read.wal_timeout)),
      key({"pool", "max_connections",
           "The maximum number of connections of this process to a database server. Unless it is "
           "set, each database of [stores] may have this many."},
          K::integer, 3, 1000, MEMBER(settings->pool.max_connections)),
      key({"pool", "idle_timeout",
           "After this time, a connection that is hardly used is closed, unless it is the last "
           "one."},
          K::duration, 100 * ms, hour, MEMBER(settings->pool.idle_timeout)),
      key({"pool", "server_check_interval",
           "How often a daemon opens one short connection to check whether the store's URL leads "
           "to another server. 0s turns the check off."},
          K::duration, 0, hour, MEMBER(settings->pool.server_check_interval)),
      key({"stores", "names", "The names of the stores. Each replaces {store} in the other keys."},
          K::texts, 1, max_stores, MEMBER(settings->stores.names)),
      secret(key({"stores", "urls", "Stores that have a URL of their own, each as \"NAME=URL\"."},
                 K::texts, 1, max_stores, MEMBER(settings->stores.urls))),
      key({"stores", "query", "A SELECT whose only column has the names of stores."}, K::text, 1,
          1 << 14, MEMBER(settings->stores.query)),
      expanding(key({"stores", "query_url",
                     "The database of that query. The default is `store`, unless it has {store}."},
                    K::text, 1, 4096, MEMBER(settings->stores.query_url))),
      key({"stores", "query_interval", "How often a daemon repeats the query."}, K::duration,
          100 * ms, day, MEMBER(settings->stores.query_interval)),
      key({"stores", "allow_empty",
           "Whether `check` and `doctor` pass when the query finds no store."},
          K::boolean, 0, 0, MEMBER(settings->stores.allow_empty)),
  };
}

}  // namespace postrider::config::builders
