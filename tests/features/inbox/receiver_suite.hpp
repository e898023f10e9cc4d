#pragma once
/// \file
/// What a receiver does on every database. The test of a database supplies a harness.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <postrider/inbox_store.hpp>

#include "store/sql/inbox/inbox_operations.hpp"

namespace postrider::testing {

/// A migrated database with a table `effects (n, payload)`, where `n` counts up.
class ReceiverDatabase {
 public:
  using Verdict = std::function<Result<void>(const ReceivedEvent&)>;

  enum class Server : bool { shared, own };

  virtual ~ReceiverDatabase() = default;

  /// Its handler inserts the payload into `effects`, and then returns what `verdict` says.
  [[nodiscard]] virtual InboxStoreFactory stores(Verdict verdict) = 0;
  [[nodiscard]] virtual std::unique_ptr<InboxOperations> operations() = 0;
  /// Runs a statement of at most one column.
  virtual std::vector<std::string> column(const std::string& sql) = 0;
  /// Crashes the server, or starts it again. Requires: `Server::own`.
  virtual void set_down(bool down) = 0;
};

/// Defined by the test program. Null, and the test skipped or failed, when there is no server.
[[nodiscard]] std::unique_ptr<ReceiverDatabase> make_receiver_database(
    ReceiverDatabase::Server server);

}  // namespace postrider::testing
