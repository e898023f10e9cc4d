#pragma once
/// \file
/// The receiving side on each database, defined in the library of that database.
///
/// These bind a handler to the application's own connections, for a `Receiver`. Both
/// functions are called by as many threads at once as its `concurrency` says. A connection needs
/// the settings that the inbox of its database asks for, and time-outs: nothing interrupts it.

#include <postrider/inbox_store.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/sqlite.hpp>

struct pg_conn;
struct sqlite3;
struct st_mysql;

namespace postrider {

[[nodiscard]] InboxStoreFactory sqlite_inbox_store(Connect<sqlite3> connect,
                                                   EventHandler<sqlite3> handler,
                                                   SchemaNames names = {});
[[nodiscard]] InboxStoreFactory postgres_inbox_store(Connect<pg_conn> connect,
                                                     EventHandler<pg_conn> handler,
                                                     SchemaNames names = {});
[[nodiscard]] InboxStoreFactory mariadb_inbox_store(Connect<st_mysql> connect,
                                                    EventHandler<st_mysql> handler,
                                                    SchemaNames names = {});

}  // namespace postrider
