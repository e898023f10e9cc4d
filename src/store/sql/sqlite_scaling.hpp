#pragma once
/// \file
/// What SQLite offers a relay beyond polling alone.

#include <memory>

#include <postrider/store/sqlite.hpp>
#include <postrider/waker.hpp>

namespace postrider {

/// Wakes a relay within about a millisecond of any commit to the file, by any process. Writers need
/// no trigger, and it takes no lock that they wait for.
///
/// Cost: a thread, a read-only connection and an inotify instance. Where the kernel grants none it
/// tells `wakeup_failed`, and the relay only polls.
[[nodiscard]] std::shared_ptr<Waker> make_sqlite_waker(SqliteOptions options);

}  // namespace postrider
