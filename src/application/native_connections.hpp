#pragma once
/// \file
/// Connections of the databases' C libraries, for handlers. Each database has its own archive,
/// which is found as registry/linked.hpp describes.

#include <functional>
#include <memory>
#include <optional>
#include <postrider/app/driver.hpp>
#include <postrider/connection_pool.hpp>
#include <string>
#include "registry/rds_login.hpp"

namespace postrider::app_parts {

/// A connection that knows what a handler has done after the end of its transaction.
class WatchedConnection : public AppConnection {
 public:
  /// Whether a later statement may have been committed. It is empty if that cannot be known.
  /// Requires: the work of `transact` calls it. The answer counts if that transaction has ended.
  [[nodiscard]] virtual std::optional<bool> has_committed_later() = 0;
  /// Whether a commit would fail now because of a deferred foreign key, as far as it can tell.
  [[nodiscard]] virtual bool has_deferred_violations() { return false; }
};

/// A connection on which `store::Session::send_together` saves round trips.
class PipelinedConnection : public WatchedConnection {
 public:
  /// Like `transact`, but without a commit ticket. `work` must send a statement through its
  /// `Transaction` before anybody uses the handle. `check` is called before the transaction ends,
  /// and may throw.
  virtual void transact_pipelined(const Work& work, const std::function<void()>& check) = 0;
  /// Whether the last of those transactions has failed in its first round trip.
  [[nodiscard]] virtual bool has_failed_at_start() const = 0;
};

/// What it takes to borrow one of the store's own connections.
struct StoreAccess {
  const registry::StoreLogin& login;
  const SchemaNames& names;
  std::shared_ptr<ConnectionPool> pool;
  Deadline deadline;
};

struct NativeDriver {
  decltype(AppConnector::connect) connect = nullptr;
  /// Returns what `connect` and other drivers get instead of the URL. It may be null.
  std::string (*address_of)(const std::string& url, const StoreAccess& store) = nullptr;
  /// Makes a `PipelinedConnection` of one that allows it. It may be null.
  std::unique_ptr<AppConnection> (*add_pipeline)(std::unique_ptr<AppConnection> connection,
                                                 const SchemaNames& names) = nullptr;
};

/// Requires: the program links this database.
[[nodiscard]] NativeDriver native_driver(SqlDialect dialect);

[[noreturn]] void throw_unreachable(const char* origin, const std::string& cause);

template <class OwnTransaction, class Handle>
void transact_natively(Handle* handle, const SchemaNames& names, const AppConnection::Work& work) {
  auto open = OwnTransaction::begin(handle).value();
  const bool commits = work(handle, Transaction(handle, OutboxOptions{names}));
  if (commits) open.commit().value();
}

template <class Connection>
std::unique_ptr<AppConnection> connect_as(const std::string& address, const SchemaNames& names) {
  return std::make_unique<Connection>(address, names);
}

extern "C" {
[[gnu::weak]] void postrider_link_application_sqlite(NativeDriver& driver);
[[gnu::weak]] void postrider_link_application_postgres(NativeDriver& driver);
[[gnu::weak]] void postrider_link_application_mariadb(NativeDriver& driver);
}

}  // namespace postrider::app_parts
